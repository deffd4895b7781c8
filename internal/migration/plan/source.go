package plan

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/internal/migration/plan/action"
	"github.com/zkensemble/zookeeper-operator/internal/migration/state"
)

const stepRecreate = "recreate-source"

func deleteSourcePods(snap *state.Snapshot) []action.Write {
	return action.RemoveAll("Pods", snap.Source.Pods)
}

// orphanSource deletes the source's StatefulSet, but neither its Pods nor its PVCs.
func orphanSource(snap *state.Snapshot) []action.Write {
	if snap.Source.Set == nil {
		return nil
	}
	return []action.Write{{
		Done:   "deleted statefulset/" + snap.SourceName + " without its Pods and PVCs",
		Change: action.OrphanSet{Set: snap.Source.Set},
	}}
}

// unsavedSetProblems reports a StatefulSet that was deleted without the step that saves it.
func unsavedSetProblems(snap *state.Snapshot) []string {
	if snap.Source.Set != nil || snap.Saved.Set != nil {
		return nil
	}
	return []string{fmt.Sprintf("configmap/%s%s has no copy of statefulset/%s.", snap.Name, state.SavedSuffix, snap.SourceName)}
}

func recreateSource(snap *state.Snapshot) []Step {
	if snap.Source.Set == nil && sourceLostData(snap) {
		return []Step{Manual(onlyCopyProblem(snap))}
	}
	if len(unsavedSetProblems(snap)) > 0 {
		return []Step{Manual(fmt.Sprintf("Recreate the source's StatefulSet from its chart, or from %s-statefulset.yaml if you saved it.", snap.SourceName))}
	}
	return actionStep(snap, "Recreate the source's StatefulSet, which adopts its Pods:", action.Action{
		Name:   stepRecreate,
		Writes: createSet(snap),
	})
}

func createSet(snap *state.Snapshot) []action.Write {
	saved := snap.Saved.Set
	if snap.Source.Set != nil || saved == nil {
		return nil
	}
	set := &appsv1.StatefulSet{Spec: saved.Spec, ObjectMeta: metav1.ObjectMeta{
		Namespace: snap.Namespace, Name: snap.SourceName, Labels: saved.Labels, Annotations: saved.Annotations, OwnerReferences: saved.OwnerReferences,
	}}
	return []action.Write{{Done: "recreated statefulset/" + snap.SourceName, Change: action.RecreateSet{Set: set}}}
}

// stopSource also deletes the Pods, because a StatefulSet does not scale down past Pods that are not ready,
// which they may be without a quorum.
func stopSource(snap *state.Snapshot) []action.Write {
	return append(scaleSource(snap, 0), deleteSourcePods(snap)...)
}

// discardSource stops a source that may have writes of its own, and records that they are not needed. Both are one request,
// so the record cannot cover a later start.
func discardSource(snap *state.Snapshot) []action.Write {
	if snap.Source.Replicas() == 0 && !snap.SourceMayBeAhead() {
		return deleteSourcePods(snap)
	}
	revision, done := state.Revision(snap.Source.Set), "marked the data of statefulset/%s as outdated"
	if snap.Source.Replicas() > 0 {
		revision, done = state.RevisionAfter(snap.Source.Set, 1), "scaled statefulset/%s to 0, and marked its data as outdated"
	}
	return append([]action.Write{{
		Done: fmt.Sprintf(done, snap.SourceName),
		Change: action.Edit(snap.Source.Set, func(set *appsv1.StatefulSet) {
			set.Spec.Replicas = new(int32(0))
			metav1.SetMetaDataAnnotation(&set.ObjectMeta, state.AnnotationDiscarded, revision)
		}),
	}}, deleteSourcePods(snap)...)
}

func scaleSource(snap *state.Snapshot, replicas int32) []action.Write {
	if snap.Source.Replicas() == replicas {
		return nil
	}
	return []action.Write{{
		Done:   fmt.Sprintf("scaled statefulset/%s to %d", snap.SourceName, replicas),
		Change: action.Edit(snap.Source.Set, func(set *appsv1.StatefulSet) { set.Spec.Replicas = &replicas }),
	}}
}

func startSource(snap *state.Snapshot) []Step {
	if snap.Source.Set == nil || snap.Source.Replicas() > 0 {
		return nil
	}
	return actionStep(snap, "Start the source:", action.Action{
		Name:   "start-source",
		Check:  []action.Task{action.AwaitNamesAtSource},
		Writes: append(action.RemoveAll("Pods", snap.CopyPods), scaleSource(snap, snap.Record.Replicas)...),
	})
}

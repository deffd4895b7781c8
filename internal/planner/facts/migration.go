package facts

import (
	"context"
	"errors"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// SourceObjects is the state of the source's StatefulSet and Pods.
type SourceObjects struct {
	SetExists bool
	Managed   bool     // they belong to a ZooKeeperEnsemble
	Pods      []string // those that exist
	NotReady  []string // those that are missing, terminating or not ready
	Recreated []string // those created after the members record, which may not know of the cutover
	Usable    int      // how many are neither terminating nor recreated
}

// ReadSource reads the source's objects from the API server. They are not in the cache. membersRecord may be nil.
func ReadSource(ctx context.Context, live client.Reader, namespace string, source *workload.Source, membersRecord *corev1.ConfigMap) (o SourceObjects, err error) {
	get := func(name string, into client.Object) (bool, error) {
		err := live.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, into)
		o.Managed = o.Managed || into.GetLabels()[v1alpha1.LabelEnsemble] != ""
		return err == nil, client.IgnoreNotFound(err)
	}
	if o.SetExists, err = get(source.StatefulSet, &appsv1.StatefulSet{}); err != nil {
		return o, err
	}
	for _, name := range source.Pods {
		pod := &corev1.Pod{}
		exists, err := get(name, pod)
		if err != nil {
			return o, err
		}
		if exists {
			o.Pods = append(o.Pods, name)
			if membersRecord != nil && membersRecord.CreationTimestamp.Before(&pod.CreationTimestamp) {
				o.Recreated = append(o.Recreated, name)
			} else if pod.DeletionTimestamp == nil {
				o.Usable++
			}
		}
		if !slices.ContainsFunc(pod.Status.Conditions, isReady) || pod.DeletionTimestamp != nil {
			o.NotReady = append(o.NotReady, name)
		}
	}
	return o, nil
}

func isReady(c corev1.PodCondition) bool {
	return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
}

// stages maps the stages of the API to those of the planner.
var stages = map[v1alpha1.MigrationStage]plan.Stage{
	v1alpha1.MigrationFollow:   plan.StageFollow,
	v1alpha1.MigrationCutover:  plan.StageCutover,
	v1alpha1.MigrationRollback: plan.StageRollback,
}

// Migration returns the facts that follow from the spec and the source's objects.
func Migration(e *v1alpha1.ZooKeeperEnsemble, source *workload.Source, o SourceObjects) plan.Migration {
	servers := len(source.Pods)
	return plan.Migration{
		Servers: servers, Stage: stages[e.Spec.Bootstrap.Stage()],
		SourceSet: o.SetExists, SourcePods: len(o.Pods), SourceReady: servers - len(o.NotReady), SourceUsable: o.Usable,
	}
}

// CheckMigrationStart returns why a new ensemble must not begin to migrate from a source.
func CheckMigrationStart(e *v1alpha1.ZooKeeperEnsemble, source *workload.Source, o SourceObjects) error {
	switch {
	case e.Spec.Bootstrap.Stage() != v1alpha1.MigrationFollow:
		return errors.New("spec.bootstrap.ensemble.stage: a new ensemble must start at Follow; " +
			"delete the ensemble, and create it with stage: Follow or, if the source is gone, restore a backup")
	case o.Managed:
		return fmt.Errorf("spec.bootstrap.ensemble.servers: StatefulSet %s belongs to a ZooKeeperEnsemble; "+
			"copy its data with kubectl zk backup and kubectl zk restore instead", source.StatefulSet)
	}
	return nil
}

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// plannedChange is a routine operation that must not disrupt clients.
type plannedChange struct {
	what string
	make func(context.Context) error
	// exclusive changes must not overlap with other changes.
	exclusive bool
}

// planner generates random changes. The sequence depends only on the seed.
type planner struct {
	zk     *Ensemble
	chance *rand.Rand
	drawn  int
}

// next returns a random change, which is not exclusive if another is in progress.
func (p *planner) next(following bool) plannedChange {
	for {
		p.drawn++
		change, ok := p.draw()
		if ok && (!following || !change.exclusive) {
			return change
		}
	}
}

// draw returns a random change and whether it is possible. Restarting a single voter causes an outage, so it only gets
// changes that keep its Pod.
func (p *planner) draw() (plannedChange, bool) {
	single := p.zk.spec.Replicas == 1
	switch p.chance.IntN(16) {
	case 0, 1:
		return p.size()
	case 2:
		return p.observers(), true
	case 3:
		return p.handover(), true
	case 4:
		return p.restartOperator(), true
	case 5:
		return p.change("a property of zoo.cfg", Config(map[string]string{"maxClientCnxns": strconv.Itoa(60 + p.drawn)})), !single
	case 6:
		return p.change("a label of the Pods", PodLabel("example.com/turn", strconv.Itoa(p.drawn))), !single
	case 7:
		return p.change("an annotation of the Pods", PodAnnotation("example.com/turn", strconv.Itoa(p.drawn))), !single
	case 8:
		return p.change("the resources", p.cpu()), !single
	case 9:
		return p.restart(), !single
	case 10:
		return p.version(), !single
	case 11:
		return p.eviction(), !single
	case 12:
		return p.canary(), !single
	case 13:
		return p.revert(), !single
	case 14:
		return p.paused("mode: Pause", InMode(v1alpha1.ModePause), InMode(v1alpha1.ModeRun)), !single
	default:
		return p.paused("update.paused", UpdatesPaused(true), UpdatesPaused(false)), !single
	}
}

func (p *planner) change(what string, changes ...Change) plannedChange {
	return plannedChange{what: what, make: func(ctx context.Context) error { return p.zk.Change(ctx, changes...) }}
}

// cpu sets a CPU request that has not been used before.
func (p *planner) cpu() Change { return CPU(fmt.Sprintf("%dm", 20+p.drawn)) }

func (p *planner) size() (plannedChange, bool) {
	from, to := p.zk.spec.Replicas, []int32{1, 3, 5}[p.chance.IntN(3)]
	change := plannedChange{what: fmt.Sprintf("scale from %d to %d", from, to), exclusive: to == 1}
	change.make = func(ctx context.Context) error { return p.zk.Scale(ctx, to) }
	return change, from != to
}

func (p *planner) observers() plannedChange {
	from := p.zk.spec.Observers.Replicas
	to := (from + 1 + p.chance.Int32N(2)) % 3
	return p.change(fmt.Sprintf("observers from %d to %d", from, to), Observing(to))
}

func (p *planner) handover() plannedChange {
	to := v1alpha1.LeaderHandoverQuorumPort
	if p.zk.spec.Update.LeaderHandover == to {
		to = v1alpha1.LeaderHandoverNone
	}
	return p.change(fmt.Sprintf("leaderHandover: %s", to), func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Update.LeaderHandover = to })
}

func (p *planner) restart() plannedChange {
	return plannedChange{what: "kubectl rollout restart", make: func(ctx context.Context) error {
		return p.zk.rolloutRestart(ctx, time.Now().Format(time.RFC3339Nano))
	}}
}

// version goes up to the newest minor version, or back from it.
func (p *planner) version() plannedChange {
	to := zookeeperVersion
	if p.zk.spec.Version == to {
		to = between
	}
	return p.change("version "+to, Version(to))
}

func (p *planner) eviction() plannedChange {
	members := p.zk.Members()
	name := members[p.chance.IntN(len(members))]
	return plannedChange{what: "evict " + name, make: func(ctx context.Context) error {
		pod, err := p.zk.podNamed(ctx, name)
		if err == nil {
			err = p.zk.evict(ctx, pod)
		}
		switch {
		case apierrors.IsTooManyRequests(err):
			logf("the budget refused the eviction of %s", name)
			return nil
		case apierrors.IsNotFound(err), apierrors.IsConflict(err):
			logf("%s was being replaced already", name)
			return nil
		}
		return err
	}}
}

func (p *planner) restartOperator() plannedChange {
	return plannedChange{what: "restart the operator", make: func(ctx context.Context) error {
		over := p.zk.DisturbOperator("restart the operator")
		old, err := p.zk.cluster.Operator(ctx)
		if err != nil {
			return err
		}
		if err := p.zk.cluster.Client.Delete(ctx, old); err != nil {
			return err
		}
		p.zk.cluster.AwaitOperator(ctx, old.Name)
		over()
		return nil
	}}
}

func (p *planner) canary() plannedChange {
	cpu := p.cpu()
	return plannedChange{what: "the resources, with a canary", exclusive: true, make: func(ctx context.Context) error {
		if err := p.zk.Change(ctx, canaries(1), cpu); err != nil {
			return err
		}
		Await(ctx, 2*time.Minute, "the canary waits for approval", p.zk.awaitsApproval)
		live, err := p.zk.Get(ctx)
		if err != nil {
			return err
		}
		if err := p.zk.Approve(ctx, live.Status.UpdateRevision); err != nil {
			return err
		}
		Await(ctx, rollTimeout, "the others follow", p.zk.upToDate)
		return p.zk.Change(ctx, canaries(0))
	}}
}

func canaries(n int32) Change {
	return func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Update.Canary = n }
}

// revert makes a change and reverts it once it reaches the first member.
func (p *planner) revert() plannedChange {
	before, cpu := p.zk.spec.DeepCopy().Pod.Resources, p.cpu()
	return plannedChange{what: "the resources, reverted midway", exclusive: true, make: func(ctx context.Context) error {
		from := time.Now()
		if err := p.zk.Change(ctx, cpu); err != nil {
			return err
		}
		Await(ctx, 2*time.Minute, "the first member goes", p.zk.wentAway(from, 1))
		return p.zk.Change(ctx, func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Pod.Resources = *before.DeepCopy() })
	}}
}

// paused makes a change during a pause, and then resumes.
func (p *planner) paused(what string, hold, release Change) plannedChange {
	cpu := p.cpu()
	return plannedChange{what: "the resources, under " + what, exclusive: true, make: func(ctx context.Context) error {
		if err := p.zk.Change(ctx, hold); err != nil {
			return err
		}
		before := p.zk.pods(ctx)
		if err := p.zk.Change(ctx, cpu); err != nil {
			return err
		}
		Hold(ctx, 8*time.Second, "no member is replaced under "+what, p.zk.allUntouched(before))
		return p.zk.Change(ctx, release)
	}}
}

// UpdatesPaused pauses or resumes rolling updates.
func UpdatesPaused(paused bool) Change {
	return func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Update.Paused = paused }
}

// PodLabel sets a label of all Pods.
func PodLabel(name, value string) Change {
	return func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Pod.Labels = with(s.Pod.Labels, name, value) }
}

// PodAnnotation sets an annotation of all Pods.
func PodAnnotation(name, value string) Change {
	return func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Pod.Annotations = with(s.Pod.Annotations, name, value) }
}

func with(all map[string]string, name, value string) map[string]string {
	out := map[string]string{name: value}
	for key, old := range all {
		if key != name {
			out[key] = old
		}
	}
	return out
}

// upToDate returns nil if the operator has seen the current spec and every Pod has its StatefulSet's newest
// revision. That is also true before an update starts, if a conflict delays the write of the StatefulSet.
func (e *Ensemble) upToDate(ctx context.Context) error {
	live, err := e.Get(ctx)
	if err != nil {
		return err
	}
	if live.Status.ObservedGeneration != live.Generation {
		return fmt.Errorf("the status is about generation %d, not %d", live.Status.ObservedGeneration, live.Generation)
	}
	var sets appsv1.StatefulSetList
	if err := e.list(ctx, &sets); err != nil {
		return err
	}
	newest := map[string]bool{}
	for i := range sets.Items {
		set := &sets.Items[i]
		if set.Status.ObservedGeneration != set.Generation {
			return fmt.Errorf("StatefulSet %s has an outdated status", set.Name)
		}
		newest[set.Status.UpdateRevision] = true
	}
	var pods corev1.PodList
	if err := e.list(ctx, &pods); err != nil {
		return err
	}
	old := slices.DeleteFunc(pods.Items, func(pod corev1.Pod) bool {
		return newest[pod.Labels[appsv1.ControllerRevisionHashLabelKey]]
	})
	if len(old) > 0 {
		return fmt.Errorf("%s is not of the newest revision", old[0].Name)
	}
	return nil
}

//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/zkensemble/zookeeper-operator/e2e/chaos"
	"github.com/zkensemble/zookeeper-operator/e2e/history"
)

// chaosFault is one injection of a fault.
type chaosFault struct {
	// begin injects the fault. observe returns an error if a cluster-wide fault has no effect.
	begin, observe func(context.Context) error
	// end undoes what does not end by itself. It also runs after begin has failed.
	end func(context.Context) error
	// afterRecovery checks the effect on the member's volume, and removes what the fault left.
	afterRecovery func(context.Context) error
	// victims are the voters that must be seen to stop serving. target names what else is affected.
	victims map[*chaosTrial]chaosVictim
	target  string
}

type chaosVictim struct {
	hostedMember
	ordinal int
	state   history.State
}

func newChaosFault(c chaos.Case, targets []*chaosTrial) *chaosFault {
	nothing := func(context.Context) error { return nil }
	f := &chaosFault{begin: nothing, observe: nothing, end: nothing, afterRecovery: nothing, victims: map[*chaosTrial]chaosVictim{}}
	t := targets[0]
	switch c.Fault {
	case chaos.CorruptLog:
		f.corrupt(t, c, "corrupt-log")
	case chaos.CorruptSnapshot:
		f.corrupt(t, c, "corrupt-snapshots")
	case chaos.EmptiedLog:
		f.corrupt(t, c, "empty-log")
	case chaos.WrongEpoch:
		f.corrupt(t, c, "raise-epoch")
	case chaos.KilledJVM:
		f.onMember(t, c, memberAction("kill"), nil)
	case chaos.FrozenJVM:
		f.onMember(t, c, memberAction("freeze"), memberAction("thaw"))
	case chaos.UnwritableVolume:
		f.onMember(t, c, memberCrash("give-to-root"), memberAction("give-to-user"))
	case chaos.FullDisk:
		f.onMember(t, c, memberCrash("fill"), memberAction("free"))
	case chaos.LostVolume:
		f.loseVolume(t, c)
	case chaos.Partition:
		f.onMember(t, c, memberTraffic("isolate"), memberTraffic("reconnect"))
	case chaos.LostNode:
		f.loseNode(targets, c)
	case chaos.NoDNS:
		f.blockDNS(t)
	case chaos.NoAPIServer:
		f.freezeAPIServer(t)
	case chaos.KilledOperator:
		f.killOperator()
	default:
		f.begin = func(context.Context) error { return fmt.Errorf("%s is not implemented", c.Fault) }
	}
	return f
}

func (f *chaosFault) describe(t *chaosTrial) string {
	if v, ok := f.victims[t]; ok {
		return fmt.Sprintf("%d, %s", v.ordinal, v.state)
	}
	return f.target
}

// awaitRecovery returns the time from the end of the fault until the victim votes again and a
// write is acknowledged.
func (f *chaosFault) awaitRecovery(ctx context.Context, t *chaosTrial, injected, ended time.Time) (time.Duration, error) {
	v, hasVictim := f.victims[t]
	if hasVictim {
		if err := t.zk.awaitOutage(ctx, v.ordinal, injected, ended); err != nil {
			return 0, err
		}
	}
	err := waitFor(ctx, chaosRecovery, t.zk.Name+" acknowledges a write", func(context.Context) error {
		if last, _ := t.zk.Log.Last(history.Acked); !last.At.After(ended) {
			return errors.New("not yet")
		}
		return nil
	})
	if err != nil {
		return 0, err
	}
	recovered := time.Since(ended)
	return recovered, f.afterRecovery(ctx)
}

// awaitOutage waits until the watcher has seen a voter out of service, and then in service after a later time.
func (e *Ensemble) awaitOutage(ctx context.Context, ordinal int, from, ended time.Time) error {
	name := e.Member(ordinal)
	var down time.Time
	seen := func(after time.Time, votes bool) func(context.Context) error {
		return func(context.Context) error {
			for _, entry := range e.Log.Entries() {
				if entry.Kind == history.Saw && entry.At.After(after) && isVoting(entry.View[name].State) == votes {
					down = entry.At
					return nil
				}
			}
			return fmt.Errorf("it is %s", e.View()[name].State)
		}
	}
	if err := waitFor(ctx, history.BlindLimit, name+" stops serving", seen(from, false)); err != nil {
		return fmt.Errorf("%w: %w", errMissed, err)
	}
	return waitFor(ctx, chaosRecovery, name+" votes again", seen(slices.MaxFunc([]time.Time{down, ended}, time.Time.Compare), true))
}

func isVoting(state history.State) bool {
	return state == history.Leading || state == history.Following
}

// candidates returns the serving voters that the round neither adds nor removes, with the one that the case selects first.
func (t *chaosTrial) candidates(ctx context.Context, c chaos.Case) []chaosVictim {
	var preferred, others []chaosVictim
	view, voters := t.zk.View(), int(min(t.round.Before.Voters, t.round.After.Voters))
	for i := range voters {
		ordinal := (c.Pick + i) % voters
		state := view[t.zk.Member(ordinal)].State
		member, err := t.zk.hosted(ctx, ordinal)
		if err != nil || !isVoting(state) {
			continue
		}
		if v := (chaosVictim{hostedMember: member, ordinal: ordinal, state: state}); c.Leader == (state == history.Leading) {
			preferred = append(preferred, v)
		} else {
			others = append(others, v)
		}
	}
	return append(preferred, others...)
}

type victimAction func(context.Context, chaosVictim) error

func memberAction(action string) victimAction {
	return func(ctx context.Context, v chaosVictim) error {
		_, err := v.run(ctx, action)
		return err
	}
}

func memberCrash(action string) victimAction {
	return func(ctx context.Context, v chaosVictim) error {
		_, err := v.crash(ctx, action)
		return err
	}
}

func memberTraffic(action string) victimAction {
	return func(ctx context.Context, v chaosVictim) error {
		return onNode(ctx, action, v.pod.Spec.NodeName, v.pod.Status.PodIP)
	}
}

// onMember makes f a fault of one voter. undo may be nil.
func (f *chaosFault) onMember(t *chaosTrial, c chaos.Case, inject, undo victimAction) {
	f.begin = func(ctx context.Context) error {
		err := waitFor(ctx, 30*time.Second, "a voter serves", func(ctx context.Context) error {
			found := t.candidates(ctx, c)
			if len(found) == 0 {
				return errors.New("none does")
			}
			f.victims[t] = found[0]
			return nil
		})
		if err != nil {
			return err
		}
		return inject(ctx, f.victims[t])
	}
	f.end = func(ctx context.Context) error {
		if v, chosen := f.victims[t]; chosen && undo != nil {
			return undo(ctx, v)
		}
		return nil
	}
}

// corrupt changes a member's files. It has had an effect if the member moves them aside, or if
// an election adopts the wrong epoch.
func (f *chaosFault) corrupt(t *chaosTrial, c chaos.Case, action string) {
	var output string
	f.onMember(t, c, func(ctx context.Context, v chaosVictim) (err error) {
		output, err = v.crash(ctx, action)
		return err
	}, nil)
	f.afterRecovery = func(ctx context.Context) error {
		v := f.victims[t]
		moved, err := v.run(ctx, "moved-files")
		if err != nil {
			return err
		}
		if moved != "" {
			// Otherwise the next case on this volume would be a repeat, which needs manual action.
			return memberAction("forget-repairs")(ctx, v)
		}
		current, err := v.run(ctx, "epoch")
		if err != nil {
			return err
		}
		adopted, _ := strconv.Atoi(current)
		if written, _ := strconv.Atoi(output); written == 0 || adopted < written {
			return fmt.Errorf("%w: %s needed no repair", errMissed, v.pod.Name)
		}
		return nil
	}
}

func (f *chaosFault) loseVolume(t *chaosTrial, c chaos.Case) {
	var lost types.UID
	f.onMember(t, c, func(ctx context.Context, v chaosVictim) (err error) {
		if lost, err = t.zk.ClaimUID(ctx, v.ordinal, DataVolume); err != nil {
			return err
		}
		return t.zk.LoseVolumes(ctx, v.ordinal, DataVolume)
	}, nil)
	f.afterRecovery = func(ctx context.Context) error {
		now, err := t.zk.ClaimUID(ctx, f.victims[t].ordinal, DataVolume)
		if err == nil && now == lost {
			err = fmt.Errorf("%w: the member still has its PVC", errMissed)
		}
		return err
	}
}

// loseNode powers off a worker that runs a voter of every ensemble.
func (f *chaosFault) loseNode(targets []*chaosTrial, c chaos.Case) {
	var node string
	choose := func(ctx context.Context) error {
		var all [][]chaosVictim
		for _, t := range targets {
			all = append(all, t.candidates(ctx, c))
		}
		for _, first := range all[0] {
			clear(f.victims)
			for i, found := range all {
				if at := slices.IndexFunc(found, func(v chaosVictim) bool { return v.pod.Spec.NodeName == first.pod.Spec.NodeName }); at >= 0 {
					f.victims[targets[i]] = found[at]
				}
			}
			if len(f.victims) == len(targets) {
				node = first.pod.Spec.NodeName
				return nil
			}
		}
		return errors.New("there is none")
	}
	f.begin = func(ctx context.Context) error {
		if err := waitFor(ctx, 30*time.Second, "a node runs a serving voter of every ensemble", choose); err != nil {
			return err
		}
		return onNode(ctx, "stop", node)
	}
	f.end = func(ctx context.Context) error {
		if node == "" {
			return nil
		}
		return onNode(ctx, "start", node)
	}
}

// onControlPlane makes f a pair of actions of hack/lib/node.sh on the control plane node.
func (f *chaosFault) onControlPlane(t *chaosTrial, inject, undo string, args ...string) {
	node := t.zk.watch.auditLog.node
	f.begin = func(ctx context.Context) error { return onNode(ctx, inject, node, args...) }
	f.end = func(ctx context.Context) error { return onNode(ctx, undo, node, args...) }
}

func (f *chaosFault) blockDNS(t *chaosTrial) {
	f.target = "cluster"
	f.onControlPlane(t, "block-dns", "unblock-dns")
	f.observe = func(ctx context.Context) error {
		const timedOut = "124"
		out, err := cluster.Exec(ctx, t.zk.Namespace, probePod, probePod, nil,
			"sh", "-c", `timeout 2 getent hosts "$0"; echo $?`, "kubernetes.default.svc."+clusterDomain+".")
		if answer := strings.TrimSpace(string(out)); err == nil && answer != timedOut {
			err = fmt.Errorf("DNS still responds: %s", answer)
		}
		return err
	}
}

func (f *chaosFault) freezeAPIServer(t *chaosTrial) {
	f.target = "cluster"
	f.onControlPlane(t, "freeze", "thaw", "kube-apiserver")
	f.observe = func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
		defer cancel()
		if _, err := t.zk.Get(ctx); err == nil {
			return errors.New("the API server still responds")
		}
		return nil
	}
}

func (f *chaosFault) killOperator() {
	f.target = "operator"
	var killed *corev1.Pod
	f.begin = func(ctx context.Context) error {
		err := waitFor(ctx, operatorTimeout, "the operator runs", func(ctx context.Context) (err error) {
			killed, err = cluster.Operator(ctx)
			return err
		})
		if err != nil {
			return err
		}
		return cluster.killOperatorPod(ctx, killed)
	}
	f.afterRecovery = func(ctx context.Context) error {
		return waitFor(ctx, chaosRecovery, "a new operator runs", func(ctx context.Context) error {
			pod, err := cluster.Operator(ctx)
			if err == nil && pod.UID == killed.UID {
				err = errors.New("it is still the old one")
			}
			return err
		})
	}
}

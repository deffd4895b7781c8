package ensemble

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/zkclienttest"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// writes counts the write requests of an operator, and can make one fail.
type writes struct {
	count  atomic.Int64
	failAt int64 // the write that fails, 0 for none
}

func (w *writes) next() error {
	if w.count.Add(1) == w.failAt {
		return errWrite
	}
	return nil
}

// unwatched is a client that cannot watch, which the operator's own never does.
type unwatched struct{ client.Client }

func (unwatched) Watch(context.Context, client.ObjectList, ...client.ListOption) (watch.Interface, error) {
	return nil, errors.ErrUnsupported
}

// counting wraps a client so that all its writes are counted.
func (w *writes) counting(c client.Client) client.Client {
	return interceptor.NewClient(unwatched{c}, interceptor.Funcs{
		Create: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.CreateOption) error {
			if err := w.next(); err != nil {
				return err
			}
			return c.Create(ctx, o, opts...)
		},
		Delete: func(ctx context.Context, c client.WithWatch, o client.Object, opts ...client.DeleteOption) error {
			if err := w.next(); err != nil {
				return err
			}
			return c.Delete(ctx, o, opts...)
		},
		Patch: func(ctx context.Context, c client.WithWatch, o client.Object, p client.Patch, opts ...client.PatchOption) error {
			if err := w.next(); err != nil {
				return err
			}
			return c.Patch(ctx, o, p, opts...)
		},
		Apply: func(ctx context.Context, c client.WithWatch, o runtime.ApplyConfiguration, opts ...client.ApplyOption) error {
			if err := w.next(); err != nil {
				return err
			}
			return c.Apply(ctx, o, opts...)
		},
		SubResourcePatch: func(ctx context.Context, c client.Client, name string, o client.Object, p client.Patch, opts ...client.SubResourcePatchOption) error {
			if err := w.next(); err != nil {
				return err
			}
			return c.SubResource(name).Patch(ctx, o, p, opts...)
		},
		SubResourceCreate: func(ctx context.Context, c client.Client, name string, o, sub client.Object, opts ...client.SubResourceCreateOption) error {
			if err := w.next(); err != nil {
				return err
			}
			return c.SubResource(name).Create(ctx, o, sub, opts...)
		},
	})
}

// A pass over a settled ensemble sends no write request, and opens no
// session.
func TestASettledEnsembleIsSilent(t *testing.T) {
	t.Parallel()
	h := newHarness(t)
	var counted writes
	h.operator(counted.counting)
	e := h.ensemble(3)
	h.untilReady(e)
	h.settles(&counted)
	before, sessions := counted.count.Load(), h.servers.Sessions()
	// Whatever touches an object of the ensemble makes a pass; so many of them
	// have been made when the last touch is seen.
	var set appsv1.StatefulSet
	for i := range 5 {
		h.get("zk", &set)
		set.Annotations["touched"] = string(rune('a' + i))
		if err := h.Update(h.Context(), &set); err != nil {
			t.Fatal(err)
		}
		h.settles(&counted)
	}
	if after := counted.count.Load(); after != before {
		t.Errorf("a settled ensemble was written to %d times", after-before)
	}
	if now := h.servers.Sessions(); now != sessions {
		t.Errorf("%d sessions were opened on a settled ensemble", now-sessions)
	}
}

// settles waits until no write has been seen for a while that is many passes long.
func (h *harness) settles(counted *writes) {
	h.Helper()
	last, since := counted.count.Load(), time.Now()
	h.eventually("the operator is quiet", func() bool {
		if now := counted.count.Load(); now != last {
			last, since = now, time.Now()
		}
		return time.Since(since) > 2*time.Second
	})
}

// Settled ensembles with observers are left alone as well, and observers never
// count for the quorum.
func TestASettledEnsembleWithObserversIsSilent(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Observers.Replicas = 2 })
	h.awaitSettled(e)
	writes, sessions := h.writes(), h.servers.Sessions()
	for range 20 {
		h.turn()
	}
	if now := h.writes(); now != writes {
		t.Errorf("a settled ensemble was written to %d times", now-writes)
	}
	if now := h.servers.Sessions(); now != sessions {
		t.Errorf("%d sessions were opened on a settled ensemble", now-sessions)
	}
	h.drop("zk-observers-0", &corev1.Pod{})
	h.drop("zk-observers-1", &corev1.Pod{})
	h.servers.become(1, zkclienttest.Electing)
	h.untilWaits(e, v1alpha1.ReasonMembersNotServing)
	if got := h.reason(e, v1alpha1.ConditionAvailable, metav1.ConditionTrue); got != v1alpha1.ReasonQuorumServes {
		t.Errorf("two of three voters serve, whatever becomes of observers; got %q", got)
	}
	h.servers.become(1, zkclienttest.Up)
	h.awaitSettled(e)
	if m := h.servers.Membership(); len(m.Observers()) != 2 || m.Observers()[0].Role != zkconfig.Observer {
		t.Errorf("the membership is %s", m.String())
	}
}

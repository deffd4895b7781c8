package owner

import (
	"context"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// CheckSpec verifies with an uncached read that the spec has not changed. Querying the members takes
// seconds, and a change that was reverted in the meantime must not be carried out.
func (r *Guard) CheckSpec(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble) error {
	now := &v1alpha1.ZooKeeperEnsemble{}
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(e), now); err != nil {
		return err
	}
	if now.UID != e.UID || now.Generation != e.Generation || now.DeletionTimestamp != nil {
		return fmt.Errorf("ZooKeeperEnsemble %s: %w", e.Name, state.ErrChanged)
	}
	return nil
}

// CheckSpecAndOwner returns an error if the ensemble was deleted, its spec changed, or another operator now owns it.
func (r *Guard) CheckSpecAndOwner(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble) error {
	if err := r.CheckSpec(ctx, e); err != nil {
		return err
	}
	return r.CheckOwner(ctx, e)
}

// CheckOwner verifies with an uncached read that no other operator has taken over. Querying the members
// takes seconds, and the ensemble may have been handed over in the meantime. This also applies if the
// StatefulSet is missing: recreating it with this operator's name would undo the handover.
func (r *Guard) CheckOwner(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble) error {
	set := &appsv1.StatefulSet{}
	exists, err := r.FindLive(ctx, client.ObjectKeyFromObject(e), set)
	if err != nil {
		return err
	}
	by := client.Object(set)
	if !exists || operatorOf(set) == "" || !metav1.IsControlledBy(set, e) {
		namers, err := objectsWithOwnerAnnotation(ctx, e, r.FindLive)
		if err != nil {
			return err
		}
		by = firstAnnotated(namers)
	}
	if by != nil && operatorOf(by) != r.Name {
		return fmt.Errorf("%s %s: %w", kube.KindOf(by), by.GetName(), state.ErrChanged)
	}
	return nil
}

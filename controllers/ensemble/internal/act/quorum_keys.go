package act

import (
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/keyring"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// stageKeys performs the next step of key rotation. It returns an error while there is no key that a Pod can
// start with.
func (r *Executor) stageKeys(ctx context.Context, snap *state.Snapshot) error {
	e := &snap.QuorumTLS
	switch {
	case !e.Enabled:
		return nil
	case e.Staged != nil && kube.IsTerminating(e.Staged):
		return state.ErrKeyLost
	case e.Staged != nil && !metav1.IsControlledBy(e.Staged, snap.Ensemble):
		return fmt.Errorf("%s %s is not the ensemble's own, and whoever made it has the key: delete it, and it is made anew",
			kube.KindOf(e.Staged), e.Staged.Name)
	}
	holders := e.KeyHolders
	if !e.InUse() || e.Forming {
		holders = nil // no need to wait for members until one uses TLS or has served with it
	}
	next, turned, err := e.Ring.Turn(holders, e.DesiredKey, time.Now(), keyring.NewKey)
	switch {
	case err != nil:
		return err
	case turned && e.Staged == nil:
		secret := workload.StagedTLSSecret(snap.Ensemble, next.Data(nil))
		err = kube.Refused(kube.KindOf(secret), secret.Name, r.Create(ctx, secret))
	case turned:
		changed := e.Staged.DeepCopy()
		changed.Data = next.Data(e.Staged.Data)
		err = r.Change(ctx, e.Staged, changed)
	}
	if err == nil && next.Shown == nil && snap.VoterSet != nil {
		return state.ErrKeyLost // a missing StatefulSet is still recreated for its Pods
	}
	return err
}

package ensemble

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// mostRecalls is the number of consecutive steady-state reconciles that may reuse the superuser Secret, so
// that it is read at least once a minute. The informer cache cannot hold it, because the operator may not
// watch Secrets.
const mostRecalls = 5

// superuserReading is a copy of the superuser Secret from a steady-state reconcile.
type superuserReading struct {
	version string
	data    map[string][]byte
	recalls int // number of reconciles that have reused it
}

// findSuperuser reads the superuser Secret, unless the previous reconcile was in steady state and has a
// recent copy.
func (r *observerT) findSuperuser(ctx context.Context, seen *observed) (err error) {
	name := workload.SuperuserName(seen.ensemble.Name)
	if last, known := r.comparisons.recall(seen.ensemble.UID); known && last.superuser.recalls < mostRecalls {
		seen.superuser = &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name, ResourceVersion: last.superuser.version}, Data: last.superuser.data}
		seen.recalls = last.superuser.recalls + 1
		return nil
	}
	seen.superuser, err = find(ctx, r, seen, name, &corev1.Secret{})
	return err
}

// superuserOutdated reports whether the reconcile must start over because the ensemble has left steady state
// and the reused Secret has changed. This ensures that no step or object is based on a stale Secret.
func (r *observerT) superuserOutdated(ctx context.Context, seen *observed) (bool, error) {
	if seen.recalls == 0 || seen.unchanged != nil {
		return false, nil
	}
	r.comparisons.forget(seen.ensemble.UID)
	now := &corev1.Secret{}
	_, err := r.FindLive(ctx, client.ObjectKey{Namespace: seen.ensemble.Namespace, Name: seen.superuser.Name}, now)
	return err == nil && now.ResourceVersion != seen.superuser.ResourceVersion, err
}

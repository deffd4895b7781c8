package ensemble

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// mostRecalls is how many settled passes in a row do without reading the super user's Secret. So it is read
// at least once a minute. No cache can hold it: the operator may not watch Secrets.
const mostRecalls = 5

// superuserReading is the super user's Secret as a settled pass has read it.
type superuserReading struct {
	version string
	data    map[string][]byte
	recalls int // how many passes have used it since
}

// findSuperuser reads the super user's Secret, unless the last pass found all as specified with a recent reading.
func (r *Reconciler) findSuperuser(ctx context.Context, seen *observed) (err error) {
	name := workload.SuperuserName(seen.ensemble.Name)
	if last, known := r.comparisons.recall(seen.ensemble.UID); known && last.superuser.recalls < mostRecalls {
		seen.superuser = &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: name, ResourceVersion: last.superuser.version}, Data: last.superuser.data}
		seen.recalls = last.superuser.recalls + 1
		return nil
	}
	seen.superuser, err = find(ctx, r, seen, name, &corev1.Secret{})
	return err
}

// superuserOutdated reports whether a pass has to begin again, since it is no longer the settled one and the Secret
// is not what it recalled. So no step and no object rests on an old reading.
func (r *Reconciler) superuserOutdated(ctx context.Context, seen *observed) (bool, error) {
	if seen.recalls == 0 || seen.unchanged != nil {
		return false, nil
	}
	r.comparisons.forget(seen.ensemble.UID)
	now := &corev1.Secret{}
	_, err := r.FindLive(ctx, client.ObjectKey{Namespace: seen.ensemble.Namespace, Name: seen.superuser.Name}, now)
	return err == nil && now.ResourceVersion != seen.superuser.ResourceVersion, err
}

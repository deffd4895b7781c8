package ensemble

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// observed is the snapshot of an ensemble taken by one reconcile. The decision, actions, conditions and
// events are all based on it. It is not modified after the decision is made; see [outcome]. Its objects are
// shared with the cache and must never be modified.
type observed struct {
	ensemble     *v1alpha1.ZooKeeperEnsemble
	config       *workload.Config // the desired zoo.cfg
	claimRefused error            // why the API server rejected this operator's annotation

	statefulSet    *appsv1.StatefulSet                     // voter StatefulSet, or nil
	observers      *appsv1.StatefulSet                     // observer StatefulSet, or nil
	runningConfigs []*corev1.ConfigMap                     // ConfigMaps that members use or may start with
	lostConfigs    []*corev1ac.ConfigMapApplyConfiguration // such ConfigMaps that were deleted
	formation      *corev1.ConfigMap                       // formation record, or nil
	clientsCame    bool                                    // client Service exists; set if a restore lost its record
	record         *corev1.ConfigMap                       // members record, or nil
	earlierRecord  *corev1.ConfigMap                       // members record of an earlier incarnation, or nil
	life           agentapi.Life                           // current incarnation
	restore        *v1alpha1.ZooKeeperRestore              // pending in-place restore, or nil
	superuser      *corev1.Secret                          // superuser Secret, or nil
	recalls        int                                     // reconciles since that Secret was read
	encryption     encryption                              // TLS between members
	certificate    certificate                             // serving certificates for clients
	access         plan.Access                             // client access settings
	credentials    credentials                             // SASL credentials
	claims         claims                                  // PVCs of all current and former members
	borrowed       claims                                  // foreign PVCs that members mount
	members        []observedMember                        // voters by ordinal, then observers
	asked          time.Time                               // when the members were queried

	platformDefaults   workload.DefaultSet      // defaults for new ensembles on this platform only
	input              workload.Input           // input for building the objects
	wanted             workload.Objects         // desired objects; empty if the spec is invalid or nothing changed
	managed            []managed                // desired and live objects, except the StatefulSets
	versions           []objectVersion          // resource versions of the objects that were looked up
	unchanged          *comparison              // the previous comparison, if it is reused
	extraServices      []managed                // additional and per-member Services
	endpoints          endpoints                // state of the client Service
	addresses          []v1alpha1.ServiceStatus // Service addresses for the status
	invalid            error                    // why the spec cannot be applied
	warnings           []string                 // warnings for the status
	nameConflict       error                    // objects that belong to something else
	orphans            []client.Object          // objects to adopt; see [isOrphan]
	terminatingObjects []client.Object          // the ensemble's objects that are being deleted
	claimConflict      error                    // foreign PVCs that block a member from starting
	foreignBudgets     [2]string                // by group, a foreign PDB that selects its Pods
	disruptedPods      map[string]metav1.Time   // evictions that our PDB allowed but has not observed yet

	recorded            zkconfig.Membership // membership in the members record
	formationUnreadable error               // why the formation record cannot be read
	recordUnreadable    error               // why the members record cannot be read
	committed           zkconfig.Membership // committed membership, if read in this reconcile
	foreignServers      []zkconfig.Server   // non-members in the committed membership
	sessionCommitted    bool                // a write check succeeded although no leader can be queried

	dns   dnsCheck
	facts plan.Observation
}

// observe builds a snapshot by reading the Kubernetes objects and querying the members.
func (r *observerT) observe(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble) (*observed, error) {
	seen := &observed{ensemble: e, config: r.composed.configOf(e)}
	for _, look := range []func(context.Context, *observed) error{
		r.observeObjects, r.observeRecords, r.observePods, r.observeConfigs, r.askMembers, r.observeNodes, r.judgeMembers,
		r.observeLife, r.observeEncryption, r.observeAccess, r.observeCredentials,
		r.observeOpenShift, r.observeWanted, r.observeServices, r.observeVolumes, r.observeZones, r.observeUpdate, r.explain,
		r.observeEndpoints,
	} {
		if err := look(ctx, seen); err != nil {
			return nil, err
		}
	}
	r.askQuorum(ctx, seen)
	if err := r.observeRestore(ctx, seen); err != nil { // depends on which members are serving
		return nil, err
	}
	return seen, nil
}

// observeObjects reads the ensemble's objects. A cache miss falls back to the API server, because the
// formation record and objects with other owners must never be missed.
func (r *observerT) observeObjects(ctx context.Context, seen *observed) error {
	e, f := seen.ensemble, &seen.facts
	var err error
	if seen.statefulSet, err = find(ctx, r, seen, e.Name, &appsv1.StatefulSet{}); err != nil {
		return err
	}
	if seen.observers, err = r.findObservers(ctx, seen); err != nil {
		return err
	}
	if seen.formation, err = find(ctx, r, seen, workload.FormationName(e.Name), &corev1.ConfigMap{}); err != nil {
		return err
	}
	if seen.record, err = find(ctx, r, seen, workload.MembersName(e.Name), &corev1.ConfigMap{}); err != nil {
		return err
	}
	if err = r.findSuperuser(ctx, seen); err != nil {
		return err
	}
	f.Paused = e.Spec.Mode == v1alpha1.ModePause
	f.Stop = e.Spec.Mode == v1alpha1.ModeStop
	f.Groups[plan.Voters].Desired, f.Groups[plan.Observers].Desired = e.Spec.Replicas, e.Spec.Observers.Replicas
	if seen.statefulSet != nil {
		f.Groups[plan.Voters].Live = *seen.statefulSet.Spec.Replicas
	}
	if seen.observers != nil {
		f.Groups[plan.Observers].Live = *seen.observers.Spec.Replicas
	}
	return nil
}

// findObservers finds the observer StatefulSet. An ensemble without observers ignores a foreign object of
// that name.
func (r *observerT) findObservers(ctx context.Context, seen *observed) (*appsv1.StatefulSet, error) {
	name := workload.ObserversName(seen.ensemble.Name)
	if seen.ensemble.Spec.Observers.Replicas > 0 {
		return find(ctx, r, seen, name, &appsv1.StatefulSet{})
	}
	set := &appsv1.StatefulSet{}
	err := r.Get(ctx, client.ObjectKey{Namespace: seen.ensemble.Namespace, Name: name}, set)
	if err != nil || !isOurs(seen.ensemble, set) {
		return nil, client.IgnoreNotFound(err)
	}
	return find(ctx, r, seen, name, &appsv1.StatefulSet{})
}

// find reads an object from the cache, falling back to the API server. It returns nil if the object does not
// exist or belongs to something else, and records the latter as a name conflict.
func find[T client.Object](ctx context.Context, r *observerT, seen *observed, name string, into T) (T, error) {
	var none T
	key := client.ObjectKey{Namespace: seen.ensemble.Namespace, Name: name}
	exists, err := r.Find(ctx, key, into)
	switch {
	case err != nil || !exists:
		return none, err
	case kube.IsTerminating(into) && isOurs(seen.ensemble, into):
		seen.terminatingObjects = append(seen.terminatingObjects, into)
	case isOrphan(seen.ensemble, into):
		why, err := r.noteOrphan(ctx, seen, into)
		if why != nil || err != nil {
			seen.nameConflict = errors.Join(seen.nameConflict, why)
			return none, err
		}
	case !metav1.IsControlledBy(into, seen.ensemble):
		seen.nameConflict = errors.Join(seen.nameConflict, conflictWith(seen.ensemble, into))
		return none, nil
	}
	return into, nil
}

// conflictWith returns an error that explains a name conflict with a foreign object.
func conflictWith(e *v1alpha1.ZooKeeperEnsemble, o client.Object) error {
	if kube.IsTerminating(o) {
		return fmt.Errorf("%s %s exists and is not this ensemble's; it is being deleted and waited for to be gone", kube.KindOf(o), o.GetName())
	}
	if ref := metav1.GetControllerOf(o); ref != nil && ref.Kind == v1alpha1.Kind && ref.Name == e.Name {
		return fmt.Errorf("%s %s is owned by an earlier ensemble of this name, with which Kubernetes deletes it: it is waited for to be gone "+
			"and then made anew; what is restored from a backup must have no metadata.ownerReferences", kube.KindOf(o), o.GetName())
	}
	return fmt.Errorf("%s %s exists and is not this ensemble's: remove or rename it, or give the ensemble another name", kube.KindOf(o), o.GetName())
}

// observeRecords reads the formation record and the members record. If there is no formation record, it looks
// for objects left by an earlier ensemble.
func (r *observerT) observeRecords(ctx context.Context, seen *observed) error {
	f := &seen.facts
	if err := r.findClaims(ctx, seen); err != nil {
		return err
	}
	if seen.findLife(); seen.record != nil {
		seen.readMembers()
	}
	f.VolumeSpan = seen.claims.span()
	if seen.formation == nil {
		f.Formation, f.FromBackup = plan.Missing, seen.ensemble.Spec.Bootstrap.Restores()
		remain, err := r.remain(ctx, seen)
		if err != nil {
			return err
		}
		f.EarlierEnsemble = remain || seen.statefulSet != nil || seen.record != nil || seen.life > 0
	} else {
		seen.readFormation()
	}
	if !seen.ensemble.Spec.Bootstrap.Restores() || seen.formation != nil && seen.formationUnreadable == nil {
		return nil
	}
	service := &corev1.Service{}
	err := r.Get(ctx, client.ObjectKeyFromObject(seen.ensemble), service)
	seen.clientsCame = err == nil && isOurs(seen.ensemble, service)
	return client.IgnoreNotFound(err)
}

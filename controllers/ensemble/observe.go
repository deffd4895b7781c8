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

// observed is everything that one pass saw. Decision, actions, conditions and
// events all rest on this one observation. Once it is decided nothing is changed in
// it, see [outcome]. Its objects share memory with the cache, and are never changed at all.
type observed struct {
	ensemble     *v1alpha1.ZooKeeperEnsemble
	config       *workload.Config // the zoo.cfg that is specified
	claimRefused error            // why the API server refuses to have its objects name this operator

	statefulSet    *appsv1.StatefulSet                     // nil when there is none
	observers      *appsv1.StatefulSet                     // that of the observers, nil when there is none
	runningConfigs []*corev1.ConfigMap                     // those that members run with or can be given
	lostConfigs    []*corev1ac.ConfigMapApplyConfiguration // those of them that somebody deleted
	formation      *corev1.ConfigMap                       // nil when there is none
	clientsCame    bool                                    // the client Service is there, looked for where a backup's record is lost
	record         *corev1.ConfigMap                       // members record, nil when there is none
	earlierRecord  *corev1.ConfigMap                       // stands in its place, and is of an earlier life
	life           agentapi.Life                           // of the ensemble
	restore        *v1alpha1.ZooKeeperRestore              // that asks to end it, nil when none does
	superuser      *corev1.Secret                          // nil when there is none
	recalls        int                                     // how many passes ago it was read
	encryption     encryption                              // of what the members say to one another
	certificate    certificate                             // that they show to clients
	access         plan.Access                             // of clients
	credentials    credentials                             // of those that log in
	claims         claims                                  // volume claims of all members there ever were
	borrowed       claims                                  // those that members mount although they are not the ensemble's
	members        []observedMember                        // the servers by ordinal, then the observers
	asked          time.Time                               // when they were asked

	platformDefaults   workload.DefaultSet      // those that a new ensemble gets only on this platform
	input              workload.Input           // what the objects are built from
	wanted             workload.Objects         // what the objects should be, empty while the specification is invalid or all is unchanged
	managed            []managed                // all of them but the StatefulSets, beside what they are
	versions           []objectVersion          // of all that was looked for among them
	unchanged          *comparison              // that of the last pass, where it stands in for them
	extraServices      []managed                // additional ones and those of single members
	endpoints          endpoints                // of the client Service
	addresses          []v1alpha1.ServiceStatus // of the Services that the status tells of
	invalid            error                    // why the specification cannot be carried out
	warnings           []string                 // what is unwise in the specification
	nameConflict       error                    // which object belongs to something else
	orphans            []client.Object          // what is to be adopted, see [isOrphan]
	terminatingObjects []client.Object          // what is being deleted of the ensemble's objects
	claimConflict      error                    // which volume claim of a member that is to start does
	foreignBudgets     [2]string                // by group, a disruption budget over its Pods that is not ours
	disruptedPods      map[string]metav1.Time   // Pods whose eviction our budget has allowed and not seen yet

	recorded            zkconfig.Membership // of the members record
	formationUnreadable error               // why the formation record cannot be read
	recordUnreadable    error               // why the members record cannot be read
	committed           zkconfig.Membership // as read in this pass, if it was
	foreignServers      []zkconfig.Server   // of them those that are none of the ensemble's
	sessionCommitted    bool                // a session was committed although no member that leads can be asked

	dns   dnsCheck
	facts plan.Observation
}

// observe looks at the Kubernetes objects, then asks the members.
func (r *Reconciler) observe(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble) (*observed, error) {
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
	if err := r.observeRestore(ctx, seen); err != nil { // what it needs depends on who serves
		return nil, err
	}
	return seen, nil
}

// observeObjects reads the objects of the ensemble. Where the cache knows none,
// the API server itself is asked, because the formation record and objects of
// other owners must never be overlooked.
func (r *Reconciler) observeObjects(ctx context.Context, seen *observed) error {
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

// findObservers finds the StatefulSet of the observers. An ensemble that wants
// none ignores a foreign object of that name.
func (r *Reconciler) findObservers(ctx context.Context, seen *observed) (*appsv1.StatefulSet, error) {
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

// find reads an object, from the cache or else live. It returns nil when there
// is none or when it belongs to something else, which it notes.
func find[T client.Object](ctx context.Context, r *Reconciler, seen *observed, name string, into T) (T, error) {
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

// conflictWith tells a person whose object stands in the way.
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

// observeRecords reads the formation record and the members record, and what
// remains of an earlier ensemble where there is no formation record.
func (r *Reconciler) observeRecords(ctx context.Context, seen *observed) error {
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

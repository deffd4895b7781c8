package plugin

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// clusterView holds an ensemble's objects from the API server. They are enough to derive what the operator
// would observe if all members were healthy.
type clusterView struct {
	current, next *v1alpha1.ZooKeeperEnsemble // current is empty for a new ensemble
	config        *workload.Config            // of next
	sets          [2]*appsv1.StatefulSet      // by group; nil if it does not exist
	configs       []*corev1.ConfigMap         // those of the current and the pinned revision
	pvcs          []memberPVC
	portsListed   bool // the members ConfigMap lists client ports; read only if that may change
	// otherVersion is true if the operator builds other Pod templates than this program: the ensemble is up to
	// date, but its template differs from the one built here.
	otherVersion bool
}

// memberPVC is a PVC of a member.
type memberPVC struct {
	*corev1.PersistentVolumeClaim
	workload.ClaimName
	notExpandable bool // its StorageClass does not allow expansion
}

func (c *cluster) readClusterView(ctx context.Context, current, next *v1alpha1.ZooKeeperEnsemble) (*clusterView, error) {
	s := &clusterView{current: current, next: next, config: workload.ConfigOf(next)}
	if current == nil {
		s.current = &v1alpha1.ZooKeeperEnsemble{}
	}
	for g := range s.sets {
		set := &appsv1.StatefulSet{}
		switch exists, err := c.getIfExists(ctx, next.Namespace, statefulSetName(next, plan.Group(g)), set); {
		case err != nil:
			return nil, err
		case exists && metav1.IsControlledBy(set, s.current):
			s.sets[g] = set
		}
	}
	set := s.sets[plan.Voters]
	for _, name := range []string{workload.ConfigMapOf(set), workload.HeldConfigMapOf(set)} {
		if name == "" {
			continue
		}
		config := &corev1.ConfigMap{}
		exists, err := c.getIfExists(ctx, next.Namespace, name, config)
		if err != nil {
			return nil, err
		}
		if exists {
			s.configs = append(s.configs, config)
		}
	}
	if workload.WantedAccess(next).TLSOnly || next.Spec.ServerLines != "" {
		record := &corev1.ConfigMap{}
		if _, err := c.getIfExists(ctx, next.Namespace, workload.MembersName(next.Name), record); err != nil {
			return nil, err
		}
		listed, _ := zkconfig.ParseMembership(record.Data[agentapi.MembershipKey]) // the status reports a parse error
		s.portsListed = listed.ListsClientPorts()
	}
	return s, c.readPVCs(ctx, s)
}

// getIfExists reads an object that may not exist.
func (c *cluster) getIfExists(ctx context.Context, namespace, name string, into client.Object) (exists bool, err error) {
	err = c.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, into)
	return err == nil, client.IgnoreNotFound(err)
}

func statefulSetName(e *v1alpha1.ZooKeeperEnsemble, g plan.Group) string {
	if g == plan.Observers {
		return workload.ObserversName(e.Name)
	}
	return e.Name
}

func podName(e *v1alpha1.ZooKeeperEnsemble, g plan.Group, ordinal int32) string {
	return fmt.Sprintf("%s-%d", statefulSetName(e, g), ordinal)
}

func (c *cluster) readPVCs(ctx context.Context, s *clusterView) error {
	var list corev1.PersistentVolumeClaimList
	if err := c.List(ctx, &list, client.InNamespace(s.next.Namespace), client.MatchingLabels{v1alpha1.LabelEnsemble: s.next.Name}); err != nil {
		return err
	}
	notExpandable := map[string]bool{} // by class
	for i := range list.Items {
		name, known := workload.ParseClaimName(s.next.Name, list.Items[i].Name)
		if !known {
			continue
		}
		found := memberPVC{PersistentVolumeClaim: &list.Items[i], ClaimName: name}
		if class := found.Spec.StorageClassName; class != nil && s.tooSmall(&found) {
			if _, cached := notExpandable[*class]; !cached {
				var err error
				if notExpandable[*class], err = c.cannotExpand(ctx, *class); err != nil {
					return err
				}
			}
			found.notExpandable = notExpandable[*class]
		}
		s.pvcs = append(s.pvcs, found)
	}
	return nil
}

// cannotExpand reports whether a StorageClass forbids volume expansion. Without permission to read it,
// expansion is assumed to work.
func (c *cluster) cannotExpand(ctx context.Context, name string) (bool, error) {
	class := &storagev1.StorageClass{}
	exists, err := c.getIfExists(ctx, "", name, class)
	if err != nil && !apierrors.IsForbidden(err) {
		return false, err
	}
	return exists && (class.AllowVolumeExpansion == nil || !*class.AllowVolumeExpansion), nil
}

func (c *memberPVC) group() plan.Group {
	if c.Observer {
		return plan.Observers
	}
	return plan.Voters
}

func (c *memberPVC) departed() bool { return c.Labels[v1alpha1.LabelDeparted] != "" }

func (s *clusterView) tooSmall(c *memberPVC) bool {
	if c.Volume == workload.LogVolume && s.next.Spec.Storage.Log == nil {
		return false
	}
	requested := c.Spec.Resources.Requests[corev1.ResourceStorage]
	return !c.departed() && requested.Cmp(workload.ClaimSize(s.next, c.Volume)) < 0
}

// rejection returns why the operator would reject the next spec, or "" if it would accept it.
func (s *clusterView) rejection() string {
	err := s.config.Check()
	if s.membership() != nil { // an ensemble that never served accepts any change
		running := []string{s.current.Status.Version, workload.HeldVersionOf(s.sets[plan.Voters])}
		err = errors.Join(err, workload.CheckVersion(running, s.next.Spec.Version))
		for _, config := range s.configs {
			err = errors.Join(err, s.config.CheckChange(config))
		}
		if err == nil {
			err = s.checkBufferLimits()
		}
	}
	if err == nil {
		return ""
	}
	return err.Error()
}

// membership returns the current members, or nil before bootstrap.
func (s *clusterView) membership() *plan.Membership {
	record := &plan.Membership{Version: 1}
	for i := range s.current.Status.Members {
		switch m := &s.current.Status.Members[i]; m.Role {
		case v1alpha1.MemberRoleVoter:
			record.Voters = record.Voters.With(m.Ordinal)
		case v1alpha1.MemberRoleObserver:
			record.Observers = record.Observers.With(m.Ordinal)
		case v1alpha1.MemberRoleNonVoter:
		}
	}
	if record.Voters == 0 {
		return nil
	}
	return record
}

// observation returns the planner's input, assuming that all members are healthy.
func (s *clusterView) observation() (*plan.Observation, error) {
	spec, update := &s.next.Spec, &s.next.Spec.Update
	o := &plan.Observation{
		Paused: spec.Mode == v1alpha1.ModePause, Stop: spec.Mode == v1alpha1.ModeStop,
		Update: plan.Update{
			Paused: update.Paused, Canary: int(update.Canary), Handover: update.LeaderHandover == v1alpha1.LeaderHandoverQuorumPort,
		},
	}
	o.Groups[plan.Voters].Desired, o.Groups[plan.Observers].Desired = spec.Replicas, spec.Observers.Replicas
	for i := range s.pvcs {
		c := &s.pvcs[i]
		switch {
		case !c.departed() && !c.Observer && c.Volume == workload.DataVolume:
			o.VolumeSpan = max(o.VolumeSpan, c.Ordinal+1)
		case c.departed() && spec.Storage.Retention == v1alpha1.RetentionDelete:
			o.Groups[c.group()].ToDelete = o.Groups[c.group()].ToDelete.With(c.Ordinal)
		}
	}
	record := s.membership()
	if record == nil {
		o.FromBackup = spec.Bootstrap.Restores()
		if set := s.sets[plan.Voters]; set != nil { // bootstrap is in progress
			o.Formation, o.Founders = plan.Open, *set.Spec.Replicas
			if o.FromBackup {
				o.Formation, o.BackupAwaited = plan.Closed, true
			}
			return o, nil
		}
		o.Formation, o.EarlierEnsemble = plan.Missing, len(s.pvcs) > 0
		return o, nil
	}
	o.Record, o.Committed, o.Founders = record, record, record.Voters.Span()
	if set := s.sets[plan.Voters]; set != nil {
		approved := s.next.Annotations[v1alpha1.AnnotationApprove]
		o.Update.Approved = approved != "" && approved == set.Status.UpdateRevision
		if o.Commits = *set.Spec.Replicas > 0; o.Commits {
			o.Synced, o.QuorumSize = record.Voters.Len(), record.Voters.Len()
		}
	}
	s.observeServerLines(o)
	templates, err := s.templates()
	if err != nil {
		return nil, err
	}
	for g := range s.sets {
		s.observeGroup(o, plan.Group(g), templates[g])
	}
	s.keepApproval(o)
	return o, nil
}

// keepApproval disables the canary if the voters keep an approved revision. An approval names the voters'
// revision, so it stays valid when only the observers change.
func (s *clusterView) keepApproval(o *plan.Observation) {
	if o.Update.Approved && !o.Groups[plan.Voters].Hold.Changes && s.rolloutCount() == 1 {
		o.Update.Canary = 0
	}
}

// templateChange describes how the Pod template of a group changes.
type templateChange struct {
	changes  bool // it differs from the StatefulSet's template
	rollback bool // it is the template that all members ran before
}

// templates compares the Pod templates of the next spec with the current ones.
func (s *clusterView) templates() (byGroup [2]templateChange, err error) {
	next, err := s.build(s.next, s.config)
	if err != nil {
		return byGroup, err
	}
	if voters := s.sets[plan.Voters]; voters != nil && conditionOf(s.current, v1alpha1.ConditionReady).Reason == v1alpha1.ReasonAsSpecified {
		current, err := s.build(s.current, workload.ConfigOf(s.current))
		if err != nil {
			return byGroup, err
		}
		if _, s.otherVersion = workload.NewTemplate(current[plan.Voters], voters); s.otherVersion {
			for g := range current {
				before, _ := workload.NewTemplate(current[g], nil)
				after, _ := workload.NewTemplate(next[g], nil)
				byGroup[g].changes = before != after && before != ""
			}
			return byGroup, nil
		}
	}
	for g, set := range s.sets {
		if set != nil && next[g] != nil {
			_, byGroup[g].changes = workload.NewTemplate(next[g], set)
			byGroup[g].rollback = byGroup[g].changes && workload.IsHeld(next[g], set)
		}
	}
	return byGroup, nil
}

// build returns the desired StatefulSets of a spec, given the live ones.
func (s *clusterView) build(e *v1alpha1.ZooKeeperEnsemble, config *workload.Config) (byGroup [2]*appsv1ac.StatefulSetApplyConfiguration, err error) {
	set, next := s.sets[plan.Voters], s.stages(e)[0]
	in := workload.Input{
		Ensemble: e, Config: config, ClusterDomain: workload.DomainOfSet(e, set), Live: set, LiveObservers: s.sets[plan.Observers],
		Replicas: e.Spec.Replicas, ObserverReplicas: e.Spec.Observers.Replicas, QuorumTLS: next.quorum, Access: next.clients,
		RequestCap: s.requestCap(config),
	}
	if set != nil {
		in.Life = workload.LifeOf(&set.Spec.Template.Spec)
		in.SuperuserHash = set.Spec.Template.Annotations[workload.SuperuserHashAnnotation]
		in.CredentialsHash = set.Spec.Template.Annotations[workload.CredentialsHashAnnotation]
	}
	if in.Defaults = workload.AllDefaults(); set != nil {
		in.Defaults = workload.NextDefaults(in, workload.NoRestart)
	}
	objects, err := workload.Build(in)
	return [2]*appsv1ac.StatefulSetApplyConfiguration{plan.Voters: objects.StatefulSet, plan.Observers: objects.Observers}, err
}

// stage is the quorum TLS mode and the client access of one Pod template.
type stage struct {
	quorum  zkconfig.QuorumTLS
	clients zkconfig.ClientAccess
}

// stages returns the stage of each rolling update that is needed to reach the spec.
func (s *clusterView) stages(e *v1alpha1.ZooKeeperEnsemble) (all []stage) {
	set, desired := s.sets[plan.Voters], stage{workload.WantedQuorumTLS(e), workload.WantedAccess(e)}
	if set == nil {
		return []stage{desired}
	}
	at := stage{workload.QuorumTLSOf(&set.Spec.Template.Spec), workload.AccessOf(&set.Spec.Template.Spec)}
	clients := plan.Access{
		Wanted: desired.clients, Certificates: workload.WantsCertificates(e), PortsListed: s.portsListed,
		Stopped: *set.Spec.Replicas == 0, Settled: true,
	}
	for all == nil || at != desired {
		clients.Present = []zkconfig.ClientAccess{at.clients}
		quorum := plan.Encryption{Wanted: desired.quorum, Settled: !clients.UnlistsPorts()}
		quorum.Pods[at.quorum] = 1
		at = stage{quorum.Next(), clients.Next()}
		all, clients.PortsListed, clients.Stopped = append(all, at), false, false // client ports are unlisted before the second stage
	}
	return all
}

// observeGroup adds the members and the rollout state of a group.
func (s *clusterView) observeGroup(o *plan.Observation, g plan.Group, t templateChange) {
	set := s.sets[g]
	if set == nil {
		return
	}
	rolledOut := set.Status.CurrentRevision == set.Status.UpdateRevision
	newest := set.Status.UpdateRevision
	switch {
	case o.Update.Paused:
		o.Update.Withheld, t = o.Update.Withheld || t.changes, templateChange{}
	case t.rollback:
		rolledOut, newest, t.changes = true, set.Status.CurrentRevision, false
	}
	if g == plan.Voters && rolledOut && !t.changes {
		o.Update.Approved = true // the revision that all ran last needs no approval
	}
	o.Groups[g].Live = *set.Spec.Replicas
	o.Groups[g].Hold = plan.Hold{Exists: true, Changes: t.changes, RolledOut: rolledOut}
	for i := range s.current.Status.Members {
		m := &s.current.Status.Members[i]
		if m.Pod != podName(s.current, g, m.Ordinal) {
			continue
		}
		o.Members = append(o.Members, s.healthyMember(g, m, newest, rolledOut))
	}
}

// healthyMember returns a member's state, assuming that it is healthy. A member without a Pod returns with
// the last fully rolled out revision.
func (s *clusterView) healthyMember(g plan.Group, m *v1alpha1.MemberStatus, newest string, rolledOut bool) plan.Member {
	podMissing := m.Revision == ""
	member := plan.Member{
		Group: g, Ordinal: m.Ordinal, Pod: plan.Present, Health: plan.Following, Revision: plan.Outdated,
		Ran: !rolledOut && (podMissing || m.Revision == s.sets[g].Status.CurrentRevision), Volumes: s.volumes(g, m.Ordinal),
	}
	if m.Revision == newest || podMissing && rolledOut {
		member.Revision = plan.Current
	}
	switch {
	case podMissing:
		member.Pod, member.Health = plan.NoPod, plan.Down
	case g == plan.Observers:
		member.Health = plan.Observing
	case m.Pod == s.current.Status.Leader:
		member.Health = plan.Leading
	}
	return member
}

// volumes returns whether a member's volumes need to be expanded, and can be.
func (s *clusterView) volumes(g plan.Group, ordinal int32) plan.Volumes {
	volumes := plan.VolumesFit
	for i := range s.pvcs {
		switch c := &s.pvcs[i]; {
		case c.group() != g || c.Ordinal != ordinal || !s.tooSmall(c):
		case c.notExpandable:
			return plan.VolumesFixed
		default:
			volumes = plan.VolumesTooSmall
		}
	}
	return volumes
}

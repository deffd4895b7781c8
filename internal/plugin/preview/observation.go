package preview

import (
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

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
	if voters := s.sets[plan.Voters]; voters != nil && kube.ConditionOf(s.current, v1alpha1.ConditionReady).Reason == v1alpha1.ReasonAsSpecified {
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

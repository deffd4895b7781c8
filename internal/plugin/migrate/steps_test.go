package migrate

import (
	"errors"
	"regexp"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// verbs abbreviates the commands of steps. The first matching pattern names a command.
func verbs(steps []step) string {
	var names []string
	for _, s := range steps {
		for command := range strings.SplitSeq(chain(s.commands...), " && ") {
			if command == "" {
				continue
			}
			name := command
			for _, known := range [][2]string{
				{`patch service .*zkensemble.dev/ensemble`, "move"},
				{`--check-discard`, "guard"},
				{`Migrated=false`, "unfinished"},
				{`publishNotReadyAddresses","value":(\w+)`, "move-back-publish-$1"},
				{`patch service .*/spec/selector`, "move-back"},
				{`publishNotReady`, "publish"},
				{`ownerReferences`, "release"},
				{`"stage":"(\w+)"`, "$1"},
				{`(?:reason}|condition)=(\w+)`, "wait-$1"},
				{`observedGeneration`, "wait-observed"},
				{`--replicas=(\d)`, "scale-$1"},
				{`--cascade=orphan`, "orphan"},
				{`--dry-run`, "dry-run"},
				{`--copy`, "copy"},
				{`^kubectl zk (\w+)`, "$1"},
				{`^kubectl delete (\w+)`, "delete-$1"},
				{`^kubectl (\w+)`, "$1"},
			} {
				pattern := regexp.MustCompile(known[0])
				if match := pattern.FindStringSubmatchIndex(command); match != nil {
					name = string(pattern.ExpandString(nil, known[1], command, match))
					break
				}
			}
			names = append(names, name)
		}
	}
	return strings.Join(names, " ")
}

type progressCase struct {
	changes        []change
	next, rollback string
	safe           bool
}

func (tt progressCase) run(t *testing.T, f *facts) {
	t.Helper()
	apply(f, tt.changes...)
	if !f.needsInspection() {
		f.servers = nil
	}
	r := f.progress()
	text, safe := printed(r, true)
	if next, rollback := verbs(r.next), verbs(r.rollback); next != tt.next || rollback != tt.rollback || safe != tt.safe {
		t.Errorf("next %q, rollback %q, safe %t\nwant %q, rollback %q, safe %t\n%s", next, rollback, safe, tt.next, tt.rollback, tt.safe, text)
	}
	for line := range strings.Lines(text) {
		if before, _, deletes := strings.Cut(line, "delete pvc"); deletes && !strings.Contains(before, "--check-discard") && !strings.Contains(before, "zk backup") {
			t.Errorf("deletes data unconditionally: %s", line)
		}
	}
	// Saved commands must work in exactly the states in which they are printed.
	if verdict, passes := printed(f.discardReport(), true); passes != strings.Contains(text, "--check-discard") {
		t.Errorf("--check-discard: %s\nin the state: %s", verdict, text)
	}
}

const (
	deleted   = "delete-zookeeperensemble delete-pvc"
	discarded = "guard " + deleted
)

func TestLiveProgress(t *testing.T) {
	t.Parallel()
	const (
		follow, cutover, rollback = v1alpha1.MigrationFollow, v1alpha1.MigrationCutover, v1alpha1.MigrationRollback
		cutOver                   = "Cutover wait-SourceRunning migrate"
		rollBack                  = "Rollback wait-RolledBack migrate"
	)
	following, running := at(follow, v1alpha1.ReasonFollowing), at(cutover, v1alpha1.ReasonSourceRunning)
	done := condition(v1alpha1.ConditionMigrated, metav1.ConditionTrue, v1alpha1.ReasonMigrationCompleted)
	stalled := condition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "Reason")
	serverDown := func(f *facts) { f.servers[1].err = errors.New("down") }
	respecified := func(f *facts) { f.ensemble.Generation++ }
	unpublished := func(f *facts) { f.services[1].Spec.PublishNotReadyAddresses = false }
	drained := func(f *facts) { f.pods = f.pods[:1] }
	joined := func(f *facts) {
		f.services = append(f.services, corev1.Service{ObjectMeta: metav1.ObjectMeta{Name: "zk"}})
	}
	formed := func(f *facts) { f.formed = true }
	cutOverNow := func(f *facts) { f.formedAt = metav1.Now() }
	podRecreated := func(f *facts) { f.pods[1].CreationTimestamp = metav1.NewTime(f.formedAt.Add(time.Minute)) }
	movedAhead := func(f *facts) { f.services[0].Spec.PublishNotReadyAddresses = true }
	owned := func(f *facts) { f.services[0].OwnerReferences = []metav1.OwnerReference{{Name: "old"}} }
	for name, tt := range map[string]progressCase{
		"not observed":        {nil, "wait-Following migrate", "Rollback migrate", false},
		"joining":             {[]change{at(follow, v1alpha1.ReasonJoining)}, "wait-Following migrate", "Rollback migrate", false},
		"reconfig disabled":   {[]change{at(follow, v1alpha1.ReasonReconfigDisabled), stalled}, "why migrate", "Rollback migrate", false},
		"applied again":       {[]change{at(follow, v1alpha1.ReasonRecordRestored), setDeleted, podsDeleted}, "wait-Following migrate", "", false},
		"unrelated PVCs":      {[]change{at(follow, v1alpha1.ReasonRecordRestored), formed}, "migrate", "", false},
		"never joined":        {[]change{at(rollback, v1alpha1.ReasonJoining)}, discarded, "", true},
		"join unobserved":     {[]change{at(rollback, v1alpha1.ReasonJoining), respecified}, "wait-observed migrate", "", false},
		"joined earlier":      {[]change{at(rollback, v1alpha1.ReasonJoining), joined}, "wait-RolledBack migrate", "", false},
		"voted earlier":       {[]change{at(rollback, v1alpha1.ReasonQuorumLost), formed}, "wait-RolledBack migrate", "", false},
		"source drained":      {[]change{at(cutover, v1alpha1.ReasonJoining), setDeleted, drained}, "create migrate", "", false},
		"drained, blocked":    {[]change{at(cutover, v1alpha1.ReasonCutoverBlocked), setDeleted, drained}, "create migrate", "", false},
		"drained in cutover":  {[]change{at(cutover, v1alpha1.ReasonCuttingOver), setDeleted, drained}, "wait-SourceRunning migrate", rollBack, false},
		"applied much later":  {[]change{setDeleted, podsDeleted}, "wait-Following migrate", "", false},
		"following":           {[]change{following}, "move migrate", "unfinished move-back " + rollBack, true},
		"clients moved":       {[]change{following, clientsMoved}, "get orphan " + cutOver, "unfinished move-back " + rollBack, true},
		"Service deleted":     {[]change{following, func(f *facts) { f.services = f.services[1:] }}, "get orphan " + cutOver, rollBack, true},
		"addresses hidden":    {[]change{following, clientsMoved, unpublished}, "publish get orphan " + cutOver, "unfinished move-back " + rollBack, true},
		"source unhealthy":    {[]change{following, clientsMoved, serverDown}, "migrate", "unfinished move-back " + rollBack, false},
		"source changed":      {[]change{following, clientsMoved, configure("localSessionsEnabled=true")}, "migrate", "unfinished move-back " + rollBack, false},
		"source lines differ": {[]change{following, clientsMoved, listServers(fullHost+":2887:3888", 1, 3)}, "migrate", "unfinished move-back " + rollBack, false},
		"ACLs were accepted":  {[]change{following, configure("skipACL=yes")}, "move migrate", "unfinished move-back " + rollBack, true},
		"set deleted":         {[]change{following, clientsMoved, setDeleted}, cutOver, "unfinished move-back " + rollBack, true},
		"orphan lost": {
			[]change{following, clientsMoved, setDeleted, func(f *facts) { f.servers = f.servers[1:] }}, "create migrate", "unfinished move-back " + rollBack, false,
		},
		"cutover too early":  {[]change{at(cutover, v1alpha1.ReasonSourceCanRestart), clientsMoved}, "get orphan " + cutOver, "unfinished move-back " + rollBack, true},
		"cutover unobserved": {[]change{at(cutover, v1alpha1.ReasonFollowing), respecified}, "wait-SourceRunning migrate", rollBack, false},
		"cutting over":       {[]change{at(cutover, v1alpha1.ReasonCuttingOver), setDeleted}, "wait-SourceRunning migrate", rollBack, false},
		"clients not moved":  {[]change{running, setDeleted}, "move migrate", rollBack, true},
		"source running":     {[]change{running, setDeleted, clientsMoved}, "delete-pod wait-Migrated migrate", rollBack, true},
		"set is back":        {[]change{running, clientsMoved}, "orphan migrate", rollBack, false},
		"completing":         {[]change{running, setDeleted, clientsMoved, podsDeleted}, "wait-Migrated migrate", "", false},
		"clients return first": {
			[]change{running, setDeleted, clientsMoved, cutOverNow}, "delete-pod wait-Migrated migrate", "wait-SourceRunning move-back-publish-true " + rollBack, true,
		},
		"source Pod is new": {[]change{running, setDeleted, clientsMoved, cutOverNow, podRecreated}, "delete-pod wait-Migrated migrate", rollBack, true},
		"source Pods lost":  {[]change{running, setDeleted, clientsMoved, cutOverNow, drained}, "delete-pod wait-Migrated migrate", rollBack, true},
		"clients returned first": {
			[]change{at(rollback, v1alpha1.ReasonRolledBack), setDeleted, movedAhead}, "create wait-Ready guard move-back-publish-false " + discarded, "", true,
		},
		"rollback unobserved": {
			[]change{at(rollback, v1alpha1.ReasonSourceRunning), setDeleted, clientsMoved, respecified, formed}, "wait-RolledBack migrate", "", false,
		},
		"rolled back":          {[]change{at(rollback, v1alpha1.ReasonRolledBack), setDeleted, clientsMoved}, "create wait-Ready guard move-back " + discarded, "", true},
		"cutover requested":    {[]change{at(cutover, v1alpha1.ReasonRolledBack), respecified}, "wait-SourceRunning migrate", rollBack, false},
		"complete":             {[]change{done, setDeleted, podsDeleted, clientsMoved}, "wait-Ready status", "", true},
		"complete with owner":  {[]change{done, setDeleted, podsDeleted, clientsMoved, owned}, "release wait-Ready status", "", true},
		"Service reset":        {[]change{done, setDeleted, podsDeleted}, "move wait-Ready status", "", false},
		"reinstalled":          {[]change{done}, "move orphan delete-pod migrate", "", false},
		"bootstrap removed":    {[]change{following, func(f *facts) { f.ensemble.Spec.Bootstrap = v1alpha1.Bootstrap{} }}, "migrate", "", false},
		"ensemble terminating": {[]change{func(f *facts) { f.ensemble.DeletionTimestamp = new(metav1.Now()) }}, "wait", "", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tt.run(t, apply(bitnami(3), applied))
		})
	}
}

var awaiting = condition(v1alpha1.ConditionReady, metav1.ConditionFalse, v1alpha1.ReasonBackupAwaited)

func copied(f *facts) {
	scaledDown(f)
	podsDeleted(f)
	f.ensemble.Annotations[annotationCopied], f.formed = revision(f.set), true
}

func TestOfflineProgress(t *testing.T) {
	t.Parallel()
	const restart, backedUp = "scale-3 wait ", "backup " + deleted
	available := condition(v1alpha1.ConditionAvailable, metav1.ConditionTrue, v1alpha1.ReasonQuorumServes)
	scaledUp := func(f *facts) { f.set.Spec.Replicas, f.set.Generation = new(int32(3)), 2 }
	addClaim := func(age time.Duration) change {
		return func(f *facts) {
			f.ensemble.CreationTimestamp = metav1.Now()
			f.claims = append(f.claims, corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: "data-old-3", CreationTimestamp: metav1.NewTime(time.Now().Add(-age))}})
		}
	}
	for name, tt := range map[string]progressCase{
		"starting":         {nil, "wait-BackupAwaited migrate", discarded, false},
		"awaiting":         {[]change{awaiting}, "dry-run scale-0 delete-pod copy", discarded, true},
		"source unhealthy": {[]change{awaiting, func(f *facts) { f.servers[0].err = errors.New("down") }}, "migrate", discarded, false},
		"voters changed":   {[]change{awaiting, listServers(fullHost+":2888:3888", 1, 2)}, "migrate", discarded, false},
		"stopping":         {[]change{awaiting, scaledDown}, "delete-pod copy", "guard " + restart + discarded, true},
		"stopped":          {[]change{awaiting, scaledDown, podsDeleted}, "copy", "guard " + restart + discarded, true},
		"set deleted":      {[]change{awaiting, setDeleted, podsDeleted}, "copy", discarded, true},
		"claim lost":       {[]change{awaiting, scaledDown, podsDeleted, func(f *facts) { f.claims = f.claims[1:] }}, "migrate", "guard " + restart + discarded, false},
		"old claim":        {[]change{awaiting, scaledDown, podsDeleted, addClaim(time.Hour)}, "copy", "guard " + restart + discarded, true},
		"new claim":        {[]change{awaiting, scaledDown, podsDeleted, addClaim(-time.Hour)}, "migrate", "guard " + restart + discarded, false},
		"interrupted": {
			[]change{awaiting, copied, func(f *facts) { f.formed, f.copyPods = false, make([]corev1.Pod, 1) }}, "copy", "guard delete-pod " + restart + discarded, true,
		},
		"loading":               {[]change{copied, func(f *facts) { f.formed = false }}, "wait-Available migrate", "guard " + restart + discarded, false},
		"spreading":             {[]change{copied}, "wait-Available migrate", restart + "move-back " + backedUp, false},
		"available":             {[]change{copied, available}, "move migrate", restart + "move-back " + backedUp, true},
		"source started":        {[]change{copied, available, scaledUp}, "top scale-0 move migrate", backedUp, false},
		"source ran in between": {[]change{copied, available, scaledUp, scaledDown}, "top move migrate", restart + backedUp, false},
		"complete":              {[]change{copied, available, clientsMoved}, "wait-Ready status", "", true},
		"uninstalled":           {[]change{copied, available, clientsMoved, setDeleted}, "wait-Ready status", "", true},
		"reinstalled":           {[]change{copied, available, clientsMoved, scaledUp}, "scale-0 migrate", "move-back " + backedUp, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			tt.run(t, apply(bitnami(3), offline, applied))
		})
	}
}

func TestCheckDiscard_KeepsPVCsOfAnEarlierEnsemble(t *testing.T) {
	t.Parallel()
	f := apply(bitnami(3), offline, applied)
	f.ensemble.CreationTimestamp = metav1.Now()
	f.claims = append(f.claims, corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{v1alpha1.LabelEnsemble: "zk"}}})
	expectOne(t, "applied again", f.discardReport().problems, "earlier ensemble")
	f.ensemble = nil
	expectOne(t, "deleted", f.discardReport().problems, "does not exist")
}

func TestOfflineRollback_StartsTheSourceBesidePVCsOfAnEarlierEnsemble(t *testing.T) {
	t.Parallel()
	f := apply(bitnami(3), offline, applied, awaiting, scaledDown, podsDeleted)
	f.ensemble.CreationTimestamp = metav1.Now()
	f.claims = append(f.claims, corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{v1alpha1.LabelEnsemble: "zk"}}})
	if got := verbs(f.progress().rollback); got != "scale-3 wait "+discarded {
		t.Errorf("the rollback is %q", got)
	}
}

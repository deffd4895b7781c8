package migrate

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	networkingv1 "k8s.io/api/networking/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// plan is the decision for a migration that has not begun.
type plan struct {
	problems  []string // if there are any, the other fields may be incomplete
	obstacles []string // why the path is not live
	notes     []string
	// prerequisites are steps that need the user's credentials, and so have no command.
	prerequisites []string

	record   record
	ensemble *v1alpha1.ZooKeeperEnsemble
	policies []networkingv1.NetworkPolicy
}

// plan chooses the path and builds the manifest.
func (f *facts) plan() *plan {
	p := &plan{problems: f.sourceProblems()}
	if len(p.problems) > 0 {
		return p
	}
	if err := p.carrySettings(f); err != nil {
		p.problems = []string{fmt.Sprintf("The configuration of %s cannot be converted: %v. Correct it, or %s.", f.pods[0].Name, err, manualCopy)}
		return p
	}
	p.problems = slices.Concat(f.dataProblems(p.ensemble.Spec.Version), f.nameConflicts(), f.selectorConflicts())
	if f.enablingReconfig() {
		p.problems = append(p.problems, "The step enable-reconfig was interrupted. Run it again.")
	}
	p.record = record{Source: f.source, Replicas: f.replicas(), Services: f.findClientServices()}
	if p.obstacles = f.liveObstacles(); len(p.obstacles) == 0 && !f.offline && !f.copy {
		p.migrateLive(f)
	} else {
		p.migrateOffline(f)
	}
	p.ensemble.Spec.Network.Clients = f.admittedClients()
	p.policies = f.extraPolicies(p.record.Path)
	p.notes = slices.Concat(p.notes, f.clientEgressNotes(), helmNotes(f.keptServices(state{Headless: f.pods[0].Spec.Subdomain})))
	text, _ := json.Marshal(p.record) // cannot fail for this type
	p.ensemble.Annotations = map[string]string{annotationRecord: string(text)}
	if err := workload.ConfigOf(p.ensemble).Check(); err != nil {
		p.problems = append(p.problems, fmt.Sprintf("The operator would reject the source's settings: %v. Change them in the source, or %s.", err, manualCopy))
	}
	return p
}

func (p *plan) migrateLive(f *facts) {
	p.record.Path = livePath
	p.ensemble.Spec.Bootstrap = v1alpha1.Bootstrap{
		From:     v1alpha1.BootstrapEnsemble,
		Ensemble: &v1alpha1.EnsembleSource{Servers: strings.Fields(f.servers[0].membership().Lines())},
	}
	// Bitnami's and Pravega's start scripts are known to keep the server list. The latter's is in the data directory.
	if s := &f.servers[0]; !s.isBitnami() && !strings.HasPrefix(s.configFile, s.settings.DataDir+"/") {
		p.notes = append(p.notes, fmt.Sprintf("If the source's start script overwrites %s when a container restarts, restarted servers could form "+
			"a second ensemble after the cutover. In that case, add --offline.", s.configFile))
	}
}

func (p *plan) migrateOffline(f *facts) {
	s := &f.servers[0]
	p.record.Path, p.record.Voters, p.record.User = offlinePath, f.voters(), s.user
	p.record.Weighted = s.weighted()
	if pod := s.pod.Spec.SecurityContext; pod != nil {
		p.record.User.SELinux = pod.SELinuxOptions
	}
	if container := s.container.SecurityContext; container != nil && container.SELinuxOptions != nil {
		p.record.User.SELinux = container.SELinuxOptions
	}
	p.ensemble.Spec.Bootstrap = v1alpha1.Bootstrap{From: v1alpha1.BootstrapBackup}
	p.problems = append(p.problems, f.offlineProblems()...)
}

// writeManifest writes the policies first, so that they exist when the members start.
func (p *plan) writeManifest(out io.Writer) error {
	objects := make([]client.Object, 0, len(p.policies)+1)
	for i := range p.policies {
		objects = append(objects, &p.policies[i])
	}
	return writeObjects(out, append(objects, p.ensemble))
}

// checkedPlan returns a plan that the API server and, if necessary, the source's files have confirmed.
func (f *facts) checkedPlan(ctx context.Context, s cli.Streams, c *kube.Cluster) (*plan, error) {
	p := f.plan()
	if err := p.validate(ctx, c); err != nil {
		return nil, err
	}
	return p, copier{facts: f, streams: s, cluster: c}.checkFiles(ctx, p)
}

// beginning is [facts.planReport] for a runner, which needs no manifest.
func (f *facts) beginning(p *plan) report {
	r := f.planReport(p)
	switch {
	case len(r.instead) > 0 && (len(r.problems) == 0 || f.enablingReconfig() || f.step != ""):
		return report{status: "The source does not allow a live migration yet.", next: r.instead}
	case len(r.problems) > 0:
		r.waiting = f.enablingReconfig()
		return r
	}
	var writes []write
	for i := range p.policies {
		if policy := &p.policies[i]; named(f.policies, policy.Name) == nil {
			writes = append(writes, write{"created networkpolicy/" + policy.Name, create(policy)})
		}
	}
	r.notes = slices.Concat([]string{r.status}, r.notes, p.prerequisites, []string{f.suspend().text})
	r.next = f.act("Create the ensemble:", action{name: "create", writes: append(writes, write{"created " + f.object(), create(p.ensemble)})})
	return r
}

// planReport describes a plan and its first steps.
func (f *facts) planReport(p *plan) report {
	if len(p.problems) > 0 {
		r := report{status: fmt.Sprintf("statefulset/%s cannot be migrated yet. Nothing was changed.", f.source), problems: p.problems}
		if p.record.Path == offlinePath {
			r.notes = obstacleNotes(p.obstacles)
		}
		r.instead = f.enableReconfig()
		r.next = []step{manual("Resolve the errors, and inspect the source again:", f.generate())}
		return r
	}
	r := report{status: f.describe(p), notes: slices.Concat(obstacleNotes(p.obstacles), p.notes, f.clientNotes())}
	for _, text := range p.prerequisites {
		r.next = append(r.next, step{text: text})
	}
	if f.check || f.copy {
		r.next = append(r.next, manual("Write the manifest:", f.generate()))
		return r
	}
	apply := f.kubectl("apply", "-f", f.name+".yaml")
	if p.record.Path == offlinePath {
		r.instead = f.enableReconfig()
		r.next = append(r.next, manual(
			fmt.Sprintf("Review the manifest, saved as %s.yaml, and create the ensemble. The source keeps running:", f.name),
			apply, f.waitForReason(v1alpha1.ConditionReady, v1alpha1.ReasonBackupAwaited),
		), f.again())
		return r
	}
	r.next = append(r.next, f.suspend(), manual(
		fmt.Sprintf("Review the manifest, saved as %s.yaml, and start the members as non-voting followers of the source:", f.name),
		apply, f.waitForReason(v1alpha1.ConditionMigrated, v1alpha1.ReasonFollowing),
	), f.again())
	return r
}

func (f *facts) describe(p *plan) string {
	s := &f.servers[0]
	version := "ZooKeeper"
	if s.mode != "" {
		version += " " + s.version.String()
	}
	source := fmt.Sprintf("statefulset/%s runs %s with %s.", f.source, version, cli.Plural(len(f.voters()), "voter"))
	if p.record.Path == livePath {
		return source + " The migration is live: clients keep their sessions, and writes pause for one leader election."
	}
	return source + " The migration is offline: ZooKeeper is unavailable while the data is copied, and all sessions expire."
}

func obstacleNotes(obstacles []string) []string {
	if len(obstacles) == 0 {
		return nil
	}
	return []string{"A live migration is not possible. " + strings.Join(obstacles, " ")}
}

// clientNotes returns what the owners of the clients have to check.
func (f *facts) clientNotes() []string {
	return []string{
		fmt.Sprintf("The host names of the source's Pods are kept if the operator has the chart value hostAliases.enabled=true. "+
			"Otherwise their clients need the new address, %s.", f.newAddress()),
		subchartNote,
		"Apache Curator before 5.6.0 drops the chroot from its connect string when the server list changes. Upgrade such clients, or disable their ensemble tracker.",
	}
}

package migrate

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"

	networkingv1 "k8s.io/api/networking/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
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
	p.record = record{Source: f.source, Replicas: f.replicas(), Services: f.findClientServices()}
	if p.obstacles = f.liveObstacles(); len(p.obstacles) == 0 && !f.offline && !f.copy {
		p.migrateLive(f)
	} else {
		p.migrateOffline(f)
	}
	p.ensemble.Spec.Network.Clients = f.admittedClients()
	p.policies = f.extraPolicies(p.record.Path)
	p.notes = slices.Concat(p.notes, f.clientEgressNotes(), f.ownerNotes(p.record.Services))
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
	documents := make([]string, 0, cap(objects))
	for _, object := range append(objects, p.ensemble) {
		text, err := yaml.Marshal(object)
		if err != nil {
			return fmt.Errorf("encode the manifest: %w", err)
		}
		documents = append(documents, string(text))
	}
	_, err := io.WriteString(out, strings.Join(documents, "---\n"))
	return err
}

// planReport describes a plan and its first steps.
func (f *facts) planReport(p *plan) report {
	if len(p.problems) > 0 {
		r := report{status: fmt.Sprintf("statefulset/%s cannot be migrated yet. Nothing was changed.", f.source), problems: p.problems}
		if p.record.Path == offlinePath {
			r.notes, r.instead = obstacleNotes(p.obstacles), f.enableReconfig(p.obstacles)
		}
		r.next = []step{{"Resolve the errors, and inspect the source again:", []string{f.generate()}}}
		return r
	}
	r := report{status: f.describe(p), notes: slices.Concat(obstacleNotes(p.obstacles), p.notes, f.clientNotes())}
	for _, text := range p.prerequisites {
		r.next = append(r.next, step{text: text})
	}
	if f.check || f.copy {
		r.next = append(r.next, step{"Write the manifest:", []string{f.generate()}})
		return r
	}
	apply := f.kubectl("apply", "-f", f.name+".yaml")
	if p.record.Path == offlinePath {
		r.instead = f.enableReconfig(p.obstacles)
		r.next = append(r.next, step{
			fmt.Sprintf("Review the manifest, saved as %s.yaml, and create the ensemble. The source keeps running:", f.name),
			[]string{apply, f.waitForReason(v1alpha1.ConditionReady, v1alpha1.ReasonBackupAwaited)},
		}, f.again())
		return r
	}
	r.next = slices.Concat(r.next, []step{f.suspend()}, f.publishAddresses(), []step{{
		fmt.Sprintf("Review the manifest, saved as %s.yaml, and start the members as non-voting followers of the source:", f.name),
		[]string{apply, f.waitForReason(v1alpha1.ConditionMigrated, v1alpha1.ReasonFollowing)},
	}, f.again()})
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
		fmt.Sprintf("Clients that use the host names of the source's Pods or its headless Service need the new address, %s.%s.svc:%d.", f.name, f.namespace, v1alpha1.ClientPort),
		"Apache Curator before 5.6.0 drops the chroot from its connect string when the server list changes. Upgrade such clients, or disable their ensemble tracker.",
	}
}

// enableReconfig returns the steps that make a live migration possible, if one variable is all that it lacks.
func (f *facts) enableReconfig(obstacles []string) []step {
	s := &f.servers[0]
	if f.offline || len(obstacles) != 1 || !strings.HasSuffix(obstacles[0], reconfigDisabled) || !s.isBitnami() {
		return nil
	}
	set := "statefulset/" + f.source
	return []step{f.suspend(), {
		"Enable reconfiguration. This restarts the source's Pods one by one, so their image must still be available:",
		[]string{f.kubectl("set", "env", set, "-c", s.container.Name, bitnamiReconfig+"=yes"), f.kubectl("rollout", "status", set, waitTimeout)},
	}, {"Inspect the source again:", []string{f.generate()}}}
}

package plugin

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

func newPlanCommand(s streams, connect connector) *cobra.Command {
	var file, output string
	var exitCode bool
	command := &cobra.Command{
		Use:   "plan -f FILE",
		Short: "Show what a changed specification would do, before it is applied",
		Long: "Show the steps that the operator would take for a specification, and what clients notice of them. Nothing is changed. " +
			"The API server checks the file; the steps are those of the operator's own planner, if every member comes up.",
		Example: "  kubectl zk plan -f zk.yaml\n  kubectl zk plan -f zk.yaml --exit-code     # in a pull request",
		Args:    cobra.NoArgs,
	}
	command.Flags().StringVarP(&file, "filename", "f", "", "manifest of a ZooKeeperEnsemble, - for standard input")
	command.Flags().StringVarP(&output, "output", "o", "", "json or yaml; for people when left out")
	command.Flags().BoolVar(&exitCode, "exit-code", false, "end with exit status 1 where a member would be restarted or taken out")
	requireFlag(command, "filename")
	return withCluster(command, connect, func(ctx context.Context, c *cluster, _ []string) error {
		text, _, err := readText(file, s.in)
		if err != nil {
			return err
		}
		manifests, err := parseManifests(text)
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		found := false
		for i, manifest := range manifests {
			if manifest.GetNamespace() == "" {
				manifest.SetNamespace(c.namespace)
			}
			f, err := c.buildForecast(ctx, manifest)
			if err != nil {
				return err
			}
			if err := s.printForecast(f, output, i > 0); err != nil {
				return err
			}
			found = found || f.Rejected != "" || exitCode && f.isDisruptive()
		}
		if found {
			return errFindings
		}
		return nil
	})
}

// printForecast prints one of several forecasts.
func (s streams) printForecast(f *forecast, output string, separate bool) error {
	if separate {
		fmt.Fprint(s.out, map[string]string{"": "\n", "yaml": "---\n"}[output])
	}
	if output == "" {
		_, err := io.WriteString(s.out, s.forecastText(f))
		return err
	}
	return encode(s.out, f, output)
}

// forecast is the predicted effect of applying a manifest.
type forecast struct {
	Namespace string        `json:"namespace"`
	Name      string        `json:"name"`
	New       bool          `json:"new,omitempty"`
	Changes   []fieldChange `json:"changes"`
	Warnings  []string      `json:"warnings,omitempty"`
	// Profile is what spec.profile sets.
	Profile []workload.ProfileSetting `json:"profile,omitempty"`
	// Rejected is why the operator would reject the spec.
	Rejected string `json:"refused,omitempty"`
	// NotReady is why the ensemble is not ready before the change.
	NotReady string `json:"now,omitempty"`
	// Starts is true if the change starts a stopped ensemble.
	Starts bool   `json:"starts,omitempty"`
	Steps  []step `json:"steps"`
	// Restarts is the estimated duration of all restarts, from the members' last start.
	Restarts string `json:"restarts,omitempty"`
	// FinalReason is the reason of the Ready condition after the last step.
	FinalReason string `json:"ends"`
}

// fieldChange is one changed field of a specification.
type fieldChange struct {
	Field string `json:"field"`
	Old   string `json:"was,omitempty"`
	New   string `json:"is,omitempty"`
}

// step is one step of the operator.
type step struct {
	Step    string   `json:"step"`
	Reason  string   `json:"reason"`
	Members []string `json:"members,omitempty"`
	Clients string   `json:"clients,omitempty"`
	// Voters is how many voters there are when the step is taken.
	Voters int `json:"voters"`
	group  plan.Group
}

// isDisruptive reports whether any step affects clients.
func (f *forecast) isDisruptive() bool {
	return slices.ContainsFunc(f.Steps, func(s step) bool { return s.Clients != "" })
}

// buildForecast applies a manifest as a dry run, and runs the planner on the result.
func (c *cluster) buildForecast(ctx context.Context, manifest *unstructured.Unstructured) (*forecast, error) {
	current, next, err := c.dryRunApply(ctx, manifest)
	if err != nil {
		return nil, err
	}
	f := &forecast{Namespace: next.Namespace, Name: next.Name, New: current == nil, Profile: workload.ProfileSettings(next)}
	if f.Changes, err = specDiff(current, next); err != nil {
		return nil, err
	}
	view, err := c.readClusterView(ctx, current, next)
	if err != nil {
		return nil, err
	}
	f.Warnings = append(view.config.Warnings(), accessWarnings(current, next)...)
	if f.Rejected = view.rejection(); f.Rejected != "" {
		return f, nil
	}
	if ready := conditionOf(view.current, v1alpha1.ConditionReady); current != nil && ready.Status != metav1.ConditionTrue {
		f.NotReady = ready.Reason + ": " + ready.Message
	}
	f.Starts = current != nil && current.Spec.Mode == v1alpha1.ModeStop && next.Spec.Mode == v1alpha1.ModeRun
	o, err := view.observation()
	if err != nil {
		return nil, err
	}
	if view.otherVersion {
		f.Warnings = append(f.Warnings, "The operator is of another version than this kubectl zk: whether members are restarted is told from the change of the specification alone")
	}
	steps, last := plan.Forecast(o, next.Spec.Storage.Retention == v1alpha1.RetentionDelete, view.rolloutCount()-1)
	for _, s := range steps {
		f.Steps = append(f.Steps, stepOf(next, s, o))
	}
	f.FinalReason, f.Warnings = string(last.Reason), append(f.Warnings, view.templateNotes(o)...)
	if current != nil {
		pods, _ := c.listPods(ctx, current) // without permission to list Pods there is no estimate
		f.Restarts = estimateRestartTime(f.Steps, pods)
	}
	return f, nil
}

// accessWarnings lists the clients that a change disconnects.
func accessWarnings(current, next *v1alpha1.ZooKeeperEnsemble) (warnings []string) {
	if current == nil {
		return nil
	}
	before, after := workload.WantedAccess(current), workload.WantedAccess(next)
	if before.TLS && !after.TLS {
		warnings = append(warnings, "Clients that speak TLS are cut off")
	}
	if after.TLSOnly && !before.TLSOnly {
		warnings = append(warnings, "Clients that speak plain text are cut off")
	}
	if after.Authenticated && !before.Authenticated {
		warnings = append(warnings, "Clients without credentials are cut off")
	}
	return warnings
}

// maxStartupTime is the longest plausible start of a member. A Pod that became ready later than that
// recovered from a quorum loss.
const maxStartupTime = time.Hour

// estimateRestartTime multiplies the number of restarts by the fastest start of the current Pods. It
// returns "" if there are no restarts or no known start.
func estimateRestartTime(steps []step, pods map[string]*corev1.Pod) string {
	var restarts int
	for _, s := range steps {
		if s.Step == plan.RestartMember.String() || s.Step == plan.ReplacePod.String() {
			restarts++
		}
	}
	fastest := maxStartupTime
	for _, pod := range pods {
		for _, c := range pod.Status.Conditions {
			if c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue {
				fastest = min(fastest, c.LastTransitionTime.Sub(pod.CreationTimestamp.Time))
			}
		}
	}
	if restarts == 0 || fastest == maxStartupTime {
		return ""
	}
	return duration.HumanDuration(time.Duration(restarts) * fastest)
}

// stepOf converts a planner step to its output form.
func stepOf(e *v1alpha1.ZooKeeperEnsemble, d plan.Step, o *plan.Observation) step {
	s := step{Step: d.Action.String(), Reason: string(d.Reason), Clients: clientImpact(d), Voters: d.Voters, group: d.Group}
	pod := func(ordinal int32) string { return podName(e, d.Group, ordinal) }
	switch d.Action {
	case plan.RestartMember, plan.ReplacePod, plan.HandOver, plan.MarkDeparted, plan.DeleteVolumes, plan.ExpandVolumes:
		s.Members = []string{pod(d.Ordinal)}
	case plan.AddMembers, plan.RemoveMembers:
		for ordinal := range d.Members.All() {
			s.Members = append(s.Members, pod(ordinal))
		}
	case plan.Grow:
		size := [2]int32{plan.Voters: d.Replicas, plan.Observers: d.ObserverReplicas}[d.Group]
		for ordinal := o.Groups[d.Group].Live; ordinal < size; ordinal++ {
			s.Members = append(s.Members, pod(ordinal))
		}
	case plan.Shrink:
		for ordinal := d.Size; ordinal < o.Groups[d.Group].Live; ordinal++ {
			s.Members = append(s.Members, pod(ordinal))
		}
	case plan.Wait, plan.Done, plan.Prove, plan.OpenFormation, plan.CloseFormation, plan.BeginLife, plan.RecordMembers, plan.UnlistClientPorts,
		plan.RewriteServerLines:
	}
	return s
}

// clientImpact describes how a step affects clients, or returns "" if it does not.
func clientImpact(s plan.Step) string {
	restarts := s.Action == plan.RestartMember || s.Action == plan.ReplacePod
	switch {
	case s.Action == plan.Shrink && s.Reason == plan.Stopping:
		return "they are cut off"
	case s.Action == plan.Shrink:
		return "sessions move"
	case restarts && s.Group == plan.Voters && s.Voters < 3:
		return "outage until back"
	case s.Leader, s.Action == plan.HandOver:
		return "writes pause ~1 s"
	case restarts:
		return "its sessions move"
	default:
		return ""
	}
}

// stepDescriptions are the descriptions of the steps. %s stands for the affected members.
var stepDescriptions = map[string]string{
	plan.OpenFormation.String(): "begin a new ensemble on blank volumes", plan.CloseFormation.String(): "let no further blank volume vote",
	plan.RecordMembers.String(): "write down who the members are", plan.ReplacePod.String(): "replace %s", plan.RestartMember.String(): "restart %s",
	plan.HandOver.String(): "have another voter lead instead of %s", plan.RemoveMembers.String(): "take %s out", plan.AddMembers.String(): "make members of %s",
	plan.MarkDeparted.String(): "label the volumes of %s", plan.DeleteVolumes.String(): "delete the volumes of %s",
	plan.ExpandVolumes.String(): "enlarge the volumes of %s", plan.Grow.String(): "start %s, not yet members", plan.Shrink.String(): "end %s",
	plan.UnlistClientPorts.String(): "take client ports off the list", plan.BeginLife.String(): "begin a new life with one voter",
	plan.RewriteServerLines.String(): "rewrite the server lines",
}

func (s streams) forecastText(f *forecast) string {
	p := painter(s.colour)
	var b strings.Builder
	name := p.paint(bold, f.Namespace+"/"+f.Name)
	switch {
	case f.New:
		fmt.Fprintf(&b, "%s: a new ensemble\n", name)
	case len(f.Changes) == 0:
		fmt.Fprintf(&b, "%s: the specification stays as it is\n", name)
	default:
		fmt.Fprintf(&b, "%s: %s of the specification\n", name, plural(len(f.Changes), "change"))
	}
	table := tabwriter.NewWriter(&b, 0, 8, 2, ' ', 0)
	for _, c := range f.Changes {
		fmt.Fprintf(table, "  %s\t%s → %s\n", c.Field, orAbsent(c.Old), orAbsent(c.New))
	}
	_ = table.Flush() // a strings.Builder cannot fail
	writeProfile(&b, f.Profile)
	for _, warning := range f.Warnings {
		fmt.Fprintf(&b, "%s\n", s.wrap("! "+warning, "  "))
	}
	if f.Rejected != "" {
		fmt.Fprintf(&b, "\n%s\n", s.wrap("The operator would not carry it out, and leave everything as it is: "+f.Rejected, ""))
		return b.String()
	}
	if f.NotReady != "" {
		fmt.Fprintf(&b, "\n%s\n", s.wrap("Not as specified now; the steps begin when every member is well. "+f.NotReady, ""))
	}
	if f.Starts {
		b.WriteString("\nThe members are started, on the volumes that they had.\n")
	}
	s.writeSteps(&b, f)
	return b.String()
}

func (s streams) writeSteps(b *strings.Builder, f *forecast) {
	if len(f.Steps) > 0 {
		b.WriteByte('\n')
		table := tabwriter.NewWriter(b, 0, 8, 2, ' ', 0)
		fmt.Fprintln(table, "STEP\tREASON\tWHAT\tCLIENTS NOTICE")
		for i, step := range f.Steps {
			action := strings.Replace(stepDescriptions[step.Step], "%s", strings.Join(step.Members, ", "), 1)
			clients := step.Clients
			if clients == "" {
				clients = "nothing"
			}
			fmt.Fprintf(table, "%d\t%s\t%s\t%s\n", i+1, step.Reason, action, clients)
		}
		_ = table.Flush() // a strings.Builder cannot fail
	}
	if voters := f.votersDuringRestart(); voters >= 3 {
		fmt.Fprintf(b, "While members are restarted, %d of %d voters serve; %d are needed.\n", voters-1, voters, zkconfig.Majority(voters))
	}
	if f.Restarts != "" {
		fmt.Fprintf(b, "The restarts take about %s, if members start as fast as they did last time.\n", f.Restarts)
	}
	switch f.FinalReason {
	case string(plan.AsSpecified):
		if len(f.Steps) == 0 && !f.Starts {
			fmt.Fprintf(b, "\nNo member is restarted, and %s.\n", f.networkImpact())
		} else {
			b.WriteString("Then everything is as specified.\n")
		}
	case string(plan.ApprovalNeeded):
		fmt.Fprintf(b, "Then it waits for you: kubectl zk approve %s\n", f.Name)
	default:
		fmt.Fprintf(b, "Then: %s.\nWhat that means: kubectl zk explain %s\n", f.FinalReason, f.FinalReason)
	}
}

// networkImpact describes how a change without restarts affects clients.
func (f *forecast) networkImpact() string {
	for _, c := range f.Changes {
		if strings.HasPrefix(c.Field, "spec.network.") || strings.HasPrefix(c.Field, "spec.services.") {
			return "clients that are no longer allowed to connect are cut off"
		}
	}
	return "clients notice nothing"
}

// votersDuringRestart returns the number of voters while voters restart, or 0 if none does.
func (f *forecast) votersDuringRestart() int {
	for _, s := range f.Steps {
		if s.Step == plan.RestartMember.String() && s.group == plan.Voters {
			return s.Voters
		}
	}
	return 0
}

func orAbsent(value string) string {
	if value == "" {
		return "(absent)"
	}
	return value
}

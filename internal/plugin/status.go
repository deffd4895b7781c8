package plugin

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// statusOptions are the flags of status.
type statusOptions struct {
	allNamespaces, verbose bool
	output                 string
}

// isTable reports whether the output is text with tables.
func (o statusOptions) isTable() bool { return o.output == "" || o.output == "wide" }

// row writes a table row, with extra columns for -o wide.
func (o statusOptions) row(table io.Writer, columns []string, wide ...string) {
	if o.output == "wide" {
		columns = append(columns, wide...)
	}
	fmt.Fprintln(table, strings.Join(columns, "\t"))
}

func newStatusCommand(s streams, connect connector) *cobra.Command {
	var o statusOptions
	var watch bool
	command := &cobra.Command{
		Use:   "status [NAME]",
		Short: "Show how ensembles are",
		Long: "Show how an ensemble is and what the operator does, or all ensembles, a line each. " +
			"With a name it ends with exit status 1 where the ensemble is not as specified.",
		Example: "  kubectl zk status\n  kubectl zk status -A\n  kubectl zk status zk",
		Args:    cobra.MaximumNArgs(1),
	}
	command.Flags().BoolVarP(&o.allNamespaces, "all-namespaces", "A", false, "the ensembles of all namespaces")
	command.Flags().StringVarP(&o.output, "output", "o", "", "json, yaml, name or wide")
	command.Flags().BoolVarP(&o.verbose, "verbose", "v", false, "also ask each member what it does, which needs no operator")
	command.Flags().BoolVarP(&watch, "watch", "w", false, "show it again whenever it changes, until you press Ctrl-C")
	return withCluster(command, connect, func(ctx context.Context, c *cluster, arguments []string) error {
		if len(arguments) == 1 && o.allNamespaces {
			return fmt.Errorf("name an ensemble, or ask for all with -A, not both")
		}
		if o.verbose && (len(arguments) == 0 || !o.isTable()) {
			return fmt.Errorf("-v asks the members of one ensemble: name it, and leave out -o")
		}
		if watch {
			return s.watch(ctx, watchInterval, func(s streams) error { return s.status(ctx, c, arguments, o) })
		}
		return s.status(ctx, c, arguments, o)
	})
}

// watchInterval is how often --watch polls the API server.
const watchInterval = 2 * time.Second

// status shows one ensemble, or all without a name.
func (s streams) status(ctx context.Context, c *cluster, arguments []string, o statusOptions) error {
	if len(arguments) == 0 {
		return s.statusOfAll(ctx, c, o)
	}
	e, err := c.getEnsemble(ctx, arguments[0])
	if err != nil {
		return err
	}
	if o.isTable() {
		pods, podsErr := c.listPods(ctx, e)
		err = s.writeStatus(e, pods, podsErr, o)
	} else {
		err = s.printObject(e, o.output)
	}
	if err == nil && o.verbose && len(e.Status.Members) > 0 {
		err = s.writeStates(queryMembers(ctx, c, e, v1alpha1.MetricsPort, scrape))
	}
	if err != nil {
		return err
	}
	if conditionOf(e, v1alpha1.ConditionReady).Status != metav1.ConditionTrue {
		return errFindings
	}
	return nil
}

// writeStates prints the state that each member reports.
func (s streams) writeStates(replies []reply[memberMetrics]) error {
	table := tabwriter.NewWriter(s.out, 0, 8, 2, ' ', 0)
	fmt.Fprintln(table, "\nMEMBER\tSAYS NOW\tDISK")
	for _, r := range replies {
		if m := r.value; r.err == nil {
			fmt.Fprintf(table, "%s\t%s\t%.0f%%\n", r.pod, m.state(), 100*m.diskUsage())
		} else {
			fmt.Fprintf(table, "%s\t-\t-\n", r.pod)
		}
	}
	if err := table.Flush(); err != nil {
		return err
	}
	return reportFailedMembers(s, replies)
}

// printObject prints an object as JSON, as YAML or by name.
func (s streams) printObject(o client.Object, output string) error {
	switch output {
	case "name":
		_, err := fmt.Fprintf(s.out, "zookeeperensemble.zkensemble.dev/%s\n", o.GetName())
		return err
	case "json", "yaml":
		o.SetManagedFields(nil)
		return encode(s.out, o, output)
	default:
		return fmt.Errorf("-o %s: write json, yaml, name or wide", output)
	}
}

// encode writes a value as JSON or YAML.
func encode(w io.Writer, value any, output string) error {
	text, err := json.MarshalIndent(value, "", "  ")
	if err == nil && output == "yaml" {
		text, err = yaml.JSONToYAML(text)
	}
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(w, strings.TrimRight(string(text), "\n"))
	return err
}

func (s streams) statusOfAll(ctx context.Context, c *cluster, o statusOptions) error {
	namespace := c.namespace
	if o.allNamespaces {
		namespace = metav1.NamespaceAll
	}
	var list v1alpha1.ZooKeeperEnsembleList
	if err := c.List(ctx, &list, client.InNamespace(namespace)); err != nil {
		return err
	}
	if o.output == "json" || o.output == "yaml" {
		list.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.Kind + "List"))
		for i := range list.Items {
			list.Items[i].SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))
			list.Items[i].SetManagedFields(nil)
		}
		return encode(s.out, list, o.output)
	}
	if len(list.Items) == 0 {
		where := "in the namespace " + namespace
		if o.allNamespaces {
			where = "in this cluster"
		}
		fmt.Fprintf(s.err, "There is no ZooKeeperEnsemble %s.\n", where)
		return nil
	}
	table := tabwriter.NewWriter(s.out, 0, 8, 2, ' ', 0)
	if o.isTable() {
		o.row(table, []string{"NAMESPACE", "NAME", "READY", "STATUS", "SINCE", "LEADER", "VERSION"}, "AVAILABLE", "ACTIVITY")
	}
	ready := 0
	for i := range list.Items {
		e := &list.Items[i]
		if !o.isTable() {
			if err := s.printObject(e, o.output); err != nil {
				return err
			}
			continue
		}
		c := conditionOf(e, v1alpha1.ConditionReady)
		if c.Status == metav1.ConditionTrue {
			ready++
		}
		o.row(table, []string{
			e.Namespace, e.Name, orDash(e.Status.ReadyVoters), orDash(c.Reason), s.age(c.LastTransitionTime),
			orDash(e.Status.Leader), orDash(cmp.Or(e.Status.Version, e.Spec.Version)),
		}, string(conditionOf(e, v1alpha1.ConditionAvailable).Status), orDash(e.Status.Activity))
	}
	if err := table.Flush(); err != nil || !o.isTable() {
		return err
	}
	_, err := fmt.Fprintf(s.out, "%s, %d as specified\n", plural(len(list.Items), "ensemble"), ready)
	return err
}

func orDash(text string) string { return cmp.Or(text, "-") }

// age formats the time since from, as kubectl does.
func (s streams) age(from metav1.Time) string {
	if from.IsZero() {
		return "-"
	}
	return duration.HumanDuration(s.now().Sub(from.Time))
}

// notObserved is the reason of a condition that the operator has not set yet.
const notObserved = "NotObserved"

// conditionOf returns a condition of an ensemble. A missing condition is Unknown, and so is Ready until the
// operator has observed the current generation.
func conditionOf(e *v1alpha1.ZooKeeperEnsemble, kind string) metav1.Condition {
	c := meta.FindStatusCondition(e.Status.Conditions, kind)
	switch {
	case c == nil:
		return metav1.Condition{Type: kind, Status: metav1.ConditionUnknown, Reason: notObserved, Message: "No operator has looked at the ensemble yet"}
	case kind == v1alpha1.ConditionReady && e.Status.ObservedGeneration < e.Generation:
		return metav1.Condition{Type: kind, Status: metav1.ConditionUnknown, Reason: notObserved, Message: "No operator has looked at the newest specification yet"}
	default:
		return *c
	}
}

// listPods returns the Pods of an ensemble by name.
func (c *cluster) listPods(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble) (map[string]*corev1.Pod, error) {
	var list corev1.PodList
	if err := c.List(ctx, &list, client.InNamespace(e.Namespace), client.MatchingLabels{v1alpha1.LabelEnsemble: e.Name}); err != nil {
		return nil, err
	}
	pods := map[string]*corev1.Pod{}
	for i := range list.Items {
		pods[list.Items[i].Name] = &list.Items[i]
	}
	return pods, nil
}

func (s streams) writeStatus(e *v1alpha1.ZooKeeperEnsemble, pods map[string]*corev1.Pod, podsErr error, o statusOptions) error {
	p := painter(s.colour)
	var b strings.Builder
	fmt.Fprintf(&b, "%s   ZooKeeper %s, %s", p.paint(bold, e.Namespace+"/"+e.Name), cmp.Or(e.Status.Version, e.Spec.Version), plural(int(e.Spec.Replicas), "voter"))
	if n := int(e.Spec.Observers.Replicas); n > 0 {
		fmt.Fprintf(&b, ", %s", plural(n, "observer"))
	}
	fmt.Fprintf(&b, ", age %s\n\n", s.age(e.CreationTimestamp))
	table := tabwriter.NewWriter(&b, 0, 8, 2, ' ', 0)
	kinds := []string{v1alpha1.ConditionAvailable, v1alpha1.ConditionReady, v1alpha1.ConditionFaultTolerant}
	for _, kind := range []string{v1alpha1.ConditionSecure, v1alpha1.ConditionBackedUp} {
		if meta.FindStatusCondition(e.Status.Conditions, kind) != nil {
			kinds = append(kinds, kind)
		}
	}
	for _, kind := range kinds {
		c := conditionOf(e, kind)
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\n", kind, c.Status, s.age(c.LastTransitionTime), c.Reason)
	}
	_ = table.Flush() // a strings.Builder cannot fail
	activity, ready := e.Status.Activity, conditionOf(e, v1alpha1.ConditionReady)
	if activity == "" || ready.Reason == notObserved {
		activity = ready.Message
	}
	fmt.Fprintf(&b, "\n%s\n", s.wrap(activity, ""))
	if len(e.Status.Members) > 0 {
		fmt.Fprintln(&b)
		s.writeMembers(&b, e, pods, o)
	}
	for _, warning := range warningsOf(e) {
		fmt.Fprintf(&b, "\n%s\n", s.wrap("! "+warning, "  "))
	}
	if apierrors.IsForbidden(podsErr) {
		fmt.Fprintf(&b, "\n%s\n", s.wrap("Nodes and restarts are left out: you are not allowed to list Pods in the namespace "+e.Namespace+".", ""))
	} else if podsErr != nil {
		fmt.Fprintf(&b, "\n%s\n", s.wrap("Nodes and restarts are left out: "+podsErr.Error(), ""))
	}
	if ready.Status != metav1.ConditionTrue && ready.Reason != notObserved {
		fmt.Fprintf(&b, "\nWhat that means: kubectl zk why %s\n", e.Name)
	}
	_, err := io.WriteString(s.out, b.String())
	return err
}

// warningsOf returns the backup failure, if any, followed by status.warnings.
func warningsOf(e *v1alpha1.ZooKeeperEnsemble) []string {
	if c := conditionOf(e, v1alpha1.ConditionBackedUp); c.Status == metav1.ConditionFalse {
		return append([]string{c.Message}, e.Status.Warnings...)
	}
	return e.Status.Warnings
}

// writeMembers writes a line for each member.
func (s streams) writeMembers(w *strings.Builder, e *v1alpha1.ZooKeeperEnsemble, pods map[string]*corev1.Pod, o statusOptions) {
	table := tabwriter.NewWriter(w, 0, 8, 2, ' ', 0)
	o.row(table, []string{"MEMBER", "ROLE", "HEALTH", "REVISION", "NODE", "AGE", "RESTARTS"}, "ID", "IP")
	for _, m := range e.Status.Members {
		role := string(m.Role)
		if m.Pod == e.Status.Leader {
			role = "Leader"
		}
		health := string(m.Health)
		if m.Reason != "" {
			health += " (" + m.Reason + ")"
		}
		revision := "newest"
		switch {
		case m.Revision == "":
			revision = "-"
		case m.Role != v1alpha1.MemberRoleObserver && m.Revision != e.Status.UpdateRevision:
			revision = "older"
		case m.Role == v1alpha1.MemberRoleObserver:
			revision = m.Revision[strings.LastIndex(m.Revision, "-")+1:]
		}
		node, age, restarts, ip := "-", "-", "-", "-"
		if pod := pods[m.Pod]; pod != nil {
			node, age, restarts, ip = orDash(pod.Spec.NodeName), s.age(pod.CreationTimestamp), fmt.Sprint(restartsOf(pod)), orDash(pod.Status.PodIP)
		}
		o.row(table, []string{m.Pod, orDash(role), health, revision, node, age, restarts}, fmt.Sprint(m.ID), ip)
	}
	_ = table.Flush() // a strings.Builder cannot fail
}

func restartsOf(pod *corev1.Pod) int32 {
	var n int32
	for i := range pod.Status.ContainerStatuses {
		n += pod.Status.ContainerStatuses[i].RestartCount
	}
	return n
}

// wrap breaks a text between words, so that no line is longer than the terminal. Every
// line after the first is indented.
func (s streams) wrap(text, indent string) string {
	width := cmp.Or(s.width, defaultWidth)
	var b strings.Builder
	at := 0
	for i, word := range strings.Fields(text) {
		columns := len([]rune(ansiEscape.ReplaceAllString(word, "")))
		switch {
		case i == 0:
		case at+1+columns > width:
			b.WriteString("\n" + indent)
			at = len(indent)
		default:
			b.WriteByte(' ')
			at++
		}
		b.WriteString(word)
		at += columns
	}
	return b.String()
}

// hangingIndent returns a label followed by a wrapped text whose lines all start in the same column.
func (s streams) hangingIndent(label, text string) string {
	s.width = max(1, cmp.Or(s.width, defaultWidth)-len(label))
	return label + strings.ReplaceAll(s.wrap(text, ""), "\n", "\n"+strings.Repeat(" ", len(label)))
}

// defaultWidth is the line width for a pipe, and for a terminal of unknown width.
const defaultWidth = 80

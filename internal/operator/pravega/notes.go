package pravega

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// maxMessage is the usual limit of a condition's message.
const maxMessage = 32 << 10

// fieldsCondition lists, one per line, the fields that the ensemble does not honour, and then other differences from Pravega.
func fieldsCondition(found *outcome) metav1.Condition {
	unapplied, others := slices.Clone(found.translation.applied.Skipped), defaultNotes(&found.ensemble.Spec)
	// The Services honour any client port, and the translation does not know the ensemble's version.
	port := slices.IndexFunc(found.spec.Ports, func(p corev1.ContainerPort) bool { return p.Name == "client" })
	for _, note := range found.translation.notes {
		switch {
		case note.Key == fmt.Sprintf("spec.ports[%d]", port), note.Key == "spec.image.tag":
		case note.NotHonoured:
			unapplied = append(unapplied, note.String())
		default:
			others = append(others, note.String())
		}
	}
	if tag, version := found.spec.Image.Tag, currentVersion(found); tag != "" && tag != version {
		unapplied = append(unapplied, "spec.image.tag: The ensemble has ZooKeeper "+version+". To change that, edit its spec.version.")
	}
	live, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(&found.ensemble.Spec) // cannot fail for this type
	for _, path := range differences("spec", live, found.translation.applied.Spec) {
		unapplied = append(unapplied, "The ensemble's "+path+" differs from this resource.")
	}
	message := kube.Truncated(strings.Join(slices.Concat(unapplied, others), "\n"), maxMessage)
	if len(unapplied) > 0 {
		return kube.Condition(conditionFieldsApplied, false, "FieldsNotApplied", message)
	}
	return kube.Condition(conditionFieldsApplied, true, v1alpha1.ReasonAsSpecified, message)
}

// defaultNotes returns differences from Pravega's defaults that the translation does not report.
func defaultNotes(spec *v1alpha1.ZooKeeperEnsembleSpec) []string {
	notes := []string{"spec.ports: The adapter does not publish the metrics port on the headless Service. Scrape the ensemble's Pods."}
	if r := &spec.Pod.Resources; spec.JVM.HeapMiB == 0 && r.Limits.Memory().IsZero() && !r.Requests.Memory().IsZero() {
		notes = append(notes, fmt.Sprintf("spec.pod.resources.requests.memory: The heap is 60 percent of %d MiB, not 1000 MiB as under Pravega. "+
			"To change it, set -Xmx in SERVER_JVMFLAGS.", r.Requests.Memory().Value()>>20))
	}
	return notes
}

// pravegaRelease matches the image tags that name no version of ZooKeeper.
var pravegaRelease = regexp.MustCompile(`^0\.2\.\d+$`)

// currentVersion returns the image tag, for which a hook of Pravega's chart waits, unless it could name another version.
func currentVersion(found *outcome) string {
	tag, version := found.spec.Image.Tag, found.ensemble.Spec.Version
	if pravegaRelease.MatchString(tag) || slices.Contains(strings.Split(tag, "-"), version) {
		return tag
	}
	return version
}

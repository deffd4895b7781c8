package convert

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/kubernetes/manifest"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
	"github.com/zkensemble/zookeeper-operator/zkconfig/catalogue"
)

// spec is short for the many functions that change one field of it.
type spec = v1alpha1.ZooKeeperEnsembleSpec

// translation builds an ensemble from the settings of another installation. A reader for each kind of source
// sets fields and collects zoo.cfg properties, and finish translates the properties.
//
// The ensemble is valid at all times: a change that would make it invalid becomes a note instead.
type translation struct {
	ensemble *v1alpha1.ZooKeeperEnsemble
	notes    []Note
	// failures are the settings without which the result would be wrong or less secure.
	failures []error

	// partlyRead holds the prefixes of the mappings from which a setting was taken. See [values].
	partlyRead map[string]bool
	// secretPrefix begins the names of the Secrets that the user must create.
	secretPrefix string
	// literal is true for an object from a cluster, in which nothing is a template.
	literal bool
	// selected holds the values of --select that are not used yet.
	selected []string
	// fixedVersion is true if the user chose the version.
	fixedVersion bool
	// tagIsRequest is true if the image's tag asks for the ensemble's version, instead of describing an earlier installation.
	tagIsRequest bool
	// properties are those of the source's zoo.cfg that are not translated yet.
	properties map[string]setting
	// implied are further properties of that file, which are not carried over but override JVM flags.
	implied map[string]string
	// plaintext is true if a server line opens a plaintext client port to the network.
	plaintext bool
	// jaas is the setting that names a JAAS file.
	jaas       string
	heap       Heap
	heapOrigin string
	// flagOrigins are the origins of all JVM flags.
	flagOrigins []string
	repelling   []repellingTerm
}

// setting is the value of a property, and its name in the source.
type setting struct{ value, origin string }

func (s setting) isSet() bool { return s.origin != "" }

// isFlag reports whether an origin is a JVM flag.
func (t *translation) isFlag(origin string) bool { return slices.Contains(t.flagOrigins, origin) }

// isTrue reads a boolean as the server does.
func (s setting) isTrue() bool { return strings.EqualFold(s.value, "true") }

func newTranslation(name, version string) *translation {
	e := &v1alpha1.ZooKeeperEnsemble{Spec: spec{Version: version, Replicas: 1}}
	e.APIVersion, e.Kind, e.Name = v1alpha1.GroupVersion.String(), v1alpha1.Kind, name
	return &translation{ensemble: e, secretPrefix: name, properties: map[string]setting{}, partlyRead: map[string]bool{}}
}

func (t *translation) note(key, text string) {
	if strings.ContainsFunc(key, func(r rune) bool { return r < ' ' }) {
		key = strconv.Quote(key)
	}
	t.notes = append(t.notes, Note{Key: key, Text: text})
}

// omit notes that a setting is not carried over, and why.
func (t *translation) omit(key, why string) { t.differ(key, "Not carried over. "+why) }

// differ notes that the ensemble lacks what a setting asks for.
func (t *translation) differ(key, text string) {
	t.note(key, text)
	t.notes[len(t.notes)-1].NotHonoured = true
}

func (t *translation) fail(key, why string) {
	t.failures = append(t.failures, fmt.Errorf("%s: %s", key, why))
}

// try changes the spec, unless the result is invalid. It returns the reason in that case, and otherwise "".
func (t *translation) try(change func(*spec)) string {
	next := t.ensemble.DeepCopy()
	change(&next.Spec)
	if rejected := rejections(next); len(rejected) > 0 {
		return strings.TrimSuffix(rejected[0].Error(), ".")
	}
	t.ensemble = next
	return ""
}

// set carries a setting over, or notes why the ensemble cannot have it.
func (t *translation) set(key string, change func(*spec)) bool {
	why := t.try(change)
	if why != "" {
		t.omit(key, why+".")
	}
	return why == ""
}

// require carries over a setting that must not be lost. It upgrades the version if only a newer one supports
// the setting.
func (t *translation) require(key string, change func(*spec)) {
	why, version := t.try(change), t.ensemble.Spec.Version
	switch {
	case why == "":
	case !t.fixedVersion && isOlder(version, NewestVersion) && t.try(func(s *spec) { s.Version = NewestVersion; change(s) }) == "":
		t.note(key, fmt.Sprintf("spec.version is %s, because the operator does not support this with %s.", NewestVersion, version))
	default:
		t.fail(key, why)
	}
}

func (t *translation) setReplicas(key string, replicas int) {
	if replicas < 1 || replicas > manifest.MaxReplicas {
		t.fail(key, fmt.Sprintf("the source has %d voters, but an ensemble has 1 to %d", replicas, manifest.MaxReplicas))
		return
	}
	t.ensemble.Spec.Replicas = int32(replicas)
}

func (t *translation) setNamespace(key, namespace string) {
	switch {
	case namespace == "":
	case t.isTemplate(namespace):
		t.omit(key, templateNote)
	case len(validation.IsDNS1123Label(namespace)) > 0:
		t.omit(key, fmt.Sprintf("%q is not a valid namespace. Set metadata.namespace.", namespace))
	default:
		t.ensemble.Namespace = namespace
	}
}

func (t *translation) setFirstID(key string, id int32) {
	if id < 1 {
		t.omit(key, "spec.firstServerID is at least 1.")
	} else if id > 1 {
		t.set(key, func(s *spec) { s.FirstServerID = id })
	}
}

var versionInTag = regexp.MustCompile(`^\d+\.\d+\.\d+`)

// isOlder reports false if either version is not valid.
func isOlder(version, other string) bool {
	a, errA := zkconfig.ParseVersion(version)
	b, errB := zkconfig.ParseVersion(other)
	return errA == nil && errB == nil && a.Before(b)
}

func isVulnerable(version string) bool {
	parsed, err := zkconfig.ParseVersion(version)
	return err == nil && catalogue.IsVulnerable(parsed)
}

// setVersion takes the version from an image tag, unless that would select a vulnerable one by default.
func (t *translation) setVersion(key, tag string) {
	switch version, current := versionInTag.FindString(tag), t.ensemble.Spec.Version; {
	case tag == "" || version == current:
	case t.fixedVersion && isOlder(current, version):
		t.omit(key, "--version sets spec.version to "+current+", which is a downgrade from "+version+".")
	case t.fixedVersion:
		t.omit(key, "--version sets spec.version to "+current+".")
	case manifest.SupportedVersion.MatchString(version) && isVulnerable(version) && !t.tagIsRequest:
		t.note(key, fmt.Sprintf("spec.version is %s, because %s has published vulnerabilities. To keep it, add --version=%[2]s.", current, version))
	case manifest.SupportedVersion.MatchString(version):
		t.set(key, func(s *spec) { s.Version = version })
	case isOlder(current, version):
		t.fail(key, version+" is newer than the supported versions of ZooKeeper: upgrade the operator and this plugin, or choose a version with --version")
	default:
		t.omit(key, fmt.Sprintf("%q is not a full version of ZooKeeper 3.7, 3.8 or 3.9, so spec.version is %s. Change it with --version.", tag, current))
	}
}

// noteUnknownVersion notes that spec.version is not taken from the source, unless the user chose it.
func (t *translation) noteUnknownVersion(key string) {
	if !t.fixedVersion {
		t.note(key, "The file names no version of ZooKeeper, so spec.version is "+t.ensemble.Spec.Version+". Change it with --version.")
	}
}

// take removes a property and returns it.
func (t *translation) take(key string) setting {
	s := t.properties[key]
	delete(t.properties, key)
	return s
}

// finish translates what the readers have collected.
func (t *translation) finish() error {
	t.translateQuorumSecurity()
	t.translateClientSecurity()
	t.translateHeap()
	t.avoidRepulsion()
	t.translateProperties()
	return errors.Join(t.failures...)
}

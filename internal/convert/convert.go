// Package convert translates the configuration of another ZooKeeper installation into a ZooKeeperEnsemble.
// Each setting is carried over or named in a note. The results depend only on the arguments.
package convert

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/input"
	"github.com/zkensemble/zookeeper-operator/internal/manifest"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// NewestVersion is the default version: the newest that is tested and known to have an official image.
// Images are published later than releases.
const NewestVersion = "3.9.7"

// CopyZooCfg is the advice for sources that no command understands.
const CopyZooCfg = "copy zoo.cfg from a running server, and pass that file"

// Note tells the user about a setting that is not carried over unchanged.
type Note struct {
	// Key is the name of the setting in the source, and Text one or more sentences.
	Key, Text string
	// NotHonoured is true if the ensemble lacks what the setting asks for. Other notes are for information.
	NotHonoured bool
}

func (n Note) String() string { return n.Key + ": " + n.Text }

// Options are the flags of kubectl zk convert.
type Options struct {
	Name, Version, JVMFlags string
	// Dynamic is the dynamic configuration file, or the zero File.
	Dynamic input.File
}

// File converts a file of any supported kind.
func File(file input.File, o Options) (*v1alpha1.ZooKeeperEnsemble, []Note, error) {
	t, err := o.start()
	if err != nil {
		return nil, nil, err
	}
	if err := o.translate(t, file); err != nil {
		return nil, nil, err
	}
	t.addFlags("--jvm-flags", splitFlags(o.JVMFlags))
	if t.properties[maxBufferKey].origin == maxBufferKey {
		t.note(maxBufferKey, "The source ignores this line of zoo.cfg, but spec.config applies it.")
	}
	if err := t.finish(); err != nil {
		return nil, nil, fmt.Errorf("%s: %w", file.Name, err)
	}
	return t.ensemble, t.notes, nil
}

// start checks the flags.
func (o Options) start() (*translation, error) {
	if problems := validation.IsDNS1035Label(o.Name); len(problems) > 0 {
		return nil, fmt.Errorf("--name=%s: %s", o.Name, strings.Join(problems, "; "))
	}
	version, err := zkconfig.ParseVersion(cmp.Or(o.Version, NewestVersion))
	if err != nil || !manifest.SupportedVersion.MatchString(version.String()) {
		return nil, errors.Join(fmt.Errorf("--version=%s: use a version that the operator supports, such as %s", o.Version, NewestVersion), err)
	}
	t := newTranslation(o.Name, version.String())
	t.fixedVersion = o.Version != ""
	return t, nil
}

// translate passes a file to the reader for its kind.
func (o Options) translate(t *translation, file input.File) error {
	dynamic := o.Dynamic
	switch file.Kind {
	case input.ZooCfg:
		o.remindOfFlags(t)
		return t.readZooCfg(file, dynamic)
	case input.Manifest:
		return o.translateManifest(t, file, dynamic)
	case input.Values:
		t.ignoreDynamic(dynamic)
		return t.readHelmValues(file)
	default:
		return fmt.Errorf("%s is %s: pass a zoo.cfg, a ConfigMap, Bitnami's Helm values or a ZookeeperCluster", file.Name, file.Kind)
	}
}

func (o Options) remindOfFlags(t *translation) {
	if o.JVMFlags == "" {
		t.note("--jvm-flags", "A zoo.cfg does not contain the JVM flags. Pass them if they set -Xmx, -Djute.maxbuffer (large znodes) "+
			"or -Dzookeeper.extendedTypesEnabled (TTL znodes).")
	}
}

func (t *translation) ignoreDynamic(dynamic input.File) {
	if dynamic.Name != "" {
		t.omit("--dynamic", "It applies only to a zoo.cfg.")
	}
}

// translateManifest converts the one ZookeeperCluster in a manifest, or else its one zoo.cfg.
func (o Options) translateManifest(t *translation, file, dynamic input.File) error {
	objects, err := manifest.Read(file)
	if err != nil {
		return err
	}
	sources := slices.DeleteFunc(slices.Clone(objects), func(object manifest.Object) bool { return !IsCluster(object) })
	var configMaps []manifest.ZooConfigMap
	names := make([]string, 0, len(sources))
	for _, cluster := range sources {
		names = append(names, cluster.String())
	}
	if len(sources) == 0 {
		configMaps = manifest.FindConfigMaps(objects)
	}
	for _, c := range configMaps {
		sources, names = append(sources, c.Object), append(names, c.Static.Name)
	}
	switch {
	case len(sources) > 1:
		return fmt.Errorf("%s contains several configurations (%s): convert one at a time", file.Name, strings.Join(names, "; "))
	case len(sources) == 0 && slices.ContainsFunc(objects, manifest.Object.IsEnsemble):
		return fmt.Errorf("%s already contains a ZooKeeperEnsemble: check it with kubectl zk lint", file.Name)
	case len(sources) == 0:
		return fmt.Errorf("%s is a Kubernetes manifest without a ZookeeperCluster of Pravega or Stackable, or a ConfigMap that holds a zoo.cfg: %s", file.Name, CopyZooCfg)
	}
	t.ensemble.Namespace = sources[0].Namespace
	for _, object := range objects {
		if object.Node != sources[0].Node && object.Kind != "" {
			t.omit(object.String(), "Only "+sources[0].String()+" is converted.")
		}
	}
	if len(configMaps) == 1 {
		o.remindOfFlags(t)
		return t.readConfigMap(configMaps[0], dynamic, objects)
	}
	t.ignoreDynamic(dynamic)
	return t.readCluster(sources[0])
}

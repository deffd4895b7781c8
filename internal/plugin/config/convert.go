package config

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/yaml"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/input"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/manifest"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// convertOptions are the flags of convert.
type convertOptions struct {
	files                            []string
	dynamic, version, name, jvmFlags string
}

// NewConvertCommand returns the convert command.
func NewConvertCommand(s cli.Streams) *cobra.Command {
	var o convertOptions
	command := &cobra.Command{
		Use:   "convert -f FILE",
		Short: "Convert a zoo.cfg, Helm values or another operator's resource",
		Long: "Print a ZooKeeperEnsemble manifest for a zoo.cfg, a ConfigMap that holds one, the values of Bitnami's ZooKeeper chart, or a " +
			"ZookeeperCluster of Pravega's or Stackable's operator. No data is migrated.\n\n" +
			"Each setting is carried over, or named in a warning on standard error. TLS and SASL stay enabled, and the warnings name the " +
			"Secrets to create.\n\n" +
			"The exit status is 2 if the file cannot be converted.",
		Example: "  kubectl zk convert -f zoo.cfg > zk.yaml\n" +
			"  helm get values zookeeper --all | kubectl zk convert -f - > zk.yaml\n" +
			"  kubectl zk plan -f zk.yaml",
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error { return o.run(s) },
	}
	flags := command.Flags()
	flags.StringArrayVarP(&o.files, "filename", "f", nil, "file to convert, or - for standard input")
	flags.StringVar(&o.dynamic, "dynamic", "", "dynamic configuration file (dynamicConfigFile)")
	flags.StringVar(&o.jvmFlags, "jvm-flags", "", "the servers' JVM flags, which a zoo.cfg does not contain")
	flags.StringVar(&o.version, "version", "", "ZooKeeper version of the new ensemble (default: the version in the file, or "+newestVersion+")")
	flags.StringVar(&o.name, "name", "zk", "name of the new ensemble")
	cli.RequireFlag(command, "filename")
	return command
}

func (o convertOptions) run(s cli.Streams) error {
	t, err := o.start()
	if err != nil {
		return err
	}
	file, err := input.Read(o.files[0], s.In)
	if err != nil {
		return err
	}
	if err := o.translate(t, file); err != nil {
		return err
	}
	t.addFlags("--jvm-flags", splitFlags(o.jvmFlags))
	if t.properties[maxBufferKey].origin == maxBufferKey {
		t.note(maxBufferKey, "The source ignores this line of zoo.cfg, but spec.config applies it.")
	}
	if err := t.finish(); err != nil {
		return fmt.Errorf("%s: %w", file.Name, err)
	}
	text, err := yaml.Marshal(t.ensemble)
	if err != nil {
		return err
	}
	for _, warning := range slices.Concat(groupNotes(t.notes), workload.ConfigOf(t.ensemble).Warnings()) {
		fmt.Fprintln(s.Err, s.Stderr().WrapAtTerminal(cli.Painter(s.ErrColour).Paint(cli.Yellow, "warning:")+" "+warning))
	}
	_, err = s.Out.Write(text)
	return err
}

// start checks the flags.
func (o convertOptions) start() (*translation, error) {
	if problems := validation.IsDNS1035Label(o.name); len(problems) > 0 {
		return nil, fmt.Errorf("--name=%s: %s", o.name, strings.Join(problems, "; "))
	}
	if len(o.files) > 1 {
		return nil, errors.New("convert takes one file: to merge Helm values, pass the output of helm get values")
	}
	version, err := zkconfig.ParseVersion(cmp.Or(o.version, newestVersion))
	if err != nil || !supportedVersion.MatchString(version.String()) {
		return nil, errors.Join(fmt.Errorf("--version=%s: use a version that the operator supports, such as %s", o.version, newestVersion), err)
	}
	t := newTranslation(o.name, version.String())
	t.fixedVersion = o.version != ""
	return t, nil
}

// translate passes a file to the reader for its kind.
func (o convertOptions) translate(t *translation, file input.File) error {
	dynamic, err := readDynamic(o.dynamic)
	if err != nil {
		return err
	}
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

func (o convertOptions) remindOfFlags(t *translation) {
	if o.jvmFlags == "" {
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
func (o convertOptions) translateManifest(t *translation, file, dynamic input.File) error {
	objects, err := readObjects(file)
	if err != nil {
		return err
	}
	sources := slices.DeleteFunc(slices.Clone(objects), func(object manifest.Object) bool { return !isOtherOperators(object) })
	var configMaps []zooConfigMap
	names := make([]string, 0, len(sources))
	for _, cluster := range sources {
		names = append(names, cluster.String())
	}
	if len(sources) == 0 {
		configMaps = findConfigMaps(objects)
	}
	for _, c := range configMaps {
		sources, names = append(sources, c.Object), append(names, c.static.Name)
	}
	switch {
	case len(sources) > 1:
		return fmt.Errorf("%s contains several configurations (%s): convert one at a time", file.Name, strings.Join(names, "; "))
	case len(sources) == 0 && slices.ContainsFunc(objects, manifest.Object.IsEnsemble):
		return fmt.Errorf("%s already contains a ZooKeeperEnsemble: check it with kubectl zk lint", file.Name)
	case len(sources) == 0:
		return fmt.Errorf("%s is a Kubernetes manifest without a ZookeeperCluster of Pravega or Stackable, or a ConfigMap that holds a zoo.cfg: %s", file.Name, copyZooCfg)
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

// groupNotes returns one line for all notes with the same text.
func groupNotes(notes []note) []string {
	var texts []string
	keys := map[string][]string{}
	for _, n := range notes {
		if keys[n.text] == nil {
			texts = append(texts, n.text)
		}
		keys[n.text] = append(keys[n.text], n.key)
	}
	for i, text := range texts {
		texts[i] = strings.Join(slices.Compact(keys[text]), ", ") + ": " + text
	}
	return texts
}

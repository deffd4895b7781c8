package charts

import (
	"context"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/compatibility/releases"
	"github.com/zkensemble/zookeeper-operator/internal/testing/poll"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
	"github.com/zkensemble/zookeeper-operator/zkconfig/catalogue"
)

// history is a series of commands for one release of the ensemble chart, and what they must leave. Each command is
// "install", "upgrade" or "released" (an installation of the baseline's chart) with Helm's flags, "rollback",
// "scale N" or "version V".
type history struct {
	commands string
	// want is the ensemble's version and number of voters, and note is part of Helm's last output.
	want, note string
}

func checkHistories(t *testing.T, histories map[string]history) {
	t.Helper()
	released := releases.Baseline().Tree(t, "..") + "/charts/" + ensembleChart
	i := newInstallation(t)
	i.mustHelm("install", "operator", chart)
	require.NoError(t, poll.Until(t.Context(), 20*time.Millisecond, time.Minute, func(context.Context) error { // Helm does not wait for the CRD
		return require.Err(i.RESTMapper().RESTMapping(v1alpha1.GroupVersion.WithKind(v1alpha1.Kind).GroupKind()))
	}))
	for release, h := range histories {
		e := &unstructured.Unstructured{}
		e.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))
		e.SetNamespace("default")
		e.SetName(release + "-zookeeper")
		patch := func(field, value string) client.Patch {
			return client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec":{%q:%s}}`, field, value))
		}
		var notes string
		for command := range strings.SplitSeq(h.commands, "; ") {
			var err error
			switch words := strings.Fields(command); words[0] {
			case "scale":
				scale := &unstructured.Unstructured{}
				err = i.SubResource("scale").Patch(t.Context(), e, patch("replicas", words[1]), client.WithSubResourceBody(scale), client.FieldOwner("kubectl"))
			case "version":
				err = i.Patch(t.Context(), e, patch("version", `"`+words[1]+`"`), client.FieldOwner("kubectl-patch"))
			case "rollback":
				notes, err = i.helm("rollback", release)
			case "released":
				notes, err = i.helm(append([]string{"install", release, released}, words[1:]...)...)
			default:
				notes, err = i.helm(append([]string{words[0], release, ensembleChart}, words[1:]...)...)
			}
			if err != nil {
				t.Errorf("%s: %s: %v", release, command, err)
			}
		}
		require.NoError(t, i.Get(t.Context(), client.ObjectKeyFromObject(e), e))
		spec := find[v1alpha1.ZooKeeperEnsemble](t, []*unstructured.Unstructured{e}, v1alpha1.Kind, e.GetName()).Spec
		if got := fmt.Sprintf("%s x %d", spec.Version, spec.Replicas); got != h.want || !strings.Contains(notes, h.note) {
			t.Errorf("%s: got %s, want %s and %q in the notes:\n%s", release, got, h.want, h.note, notes)
		}
	}
}

func TestEnsembleChartUpgradesOnlyAVersionThatItChose(t *testing.T) {
	t.Parallel()
	const older = "older than the recommended 3.9.7"
	checkHistories(t, map[string]history{
		"new":         {"install", "3.9.7 x 3", ""},
		"explicit":    {"install --set spec.version=3.9.5; upgrade --reuse-values", "3.9.5 x 3", older},
		"unpinned":    {"released --set spec.version=3.9.5; upgrade --reset-values", "3.9.7 x 3", ""},
		"newer":       {"install --set spec.version=3.9.10; upgrade --reset-values", "3.9.10 x 3", ""},
		"other-minor": {"install --set spec.version=3.8.6; upgrade --reset-values", "3.8.6 x 3", older},
		"patched":     {"install; version 3.9.6; upgrade; upgrade", "3.9.6 x 3", older},
		"own-image":   {"released --set spec.image=mirror.example/zookeeper:own; upgrade --reuse-values", "3.9.5 x 3", older},
	})
}

func TestHelmUpgradeKeepsAScaledEnsemble(t *testing.T) {
	t.Parallel()
	checkHistories(t, map[string]history{
		"new":                  {"install; scale 5; upgrade --set spec.version=3.9.8", "3.9.8 x 5", ""},
		"twice":                {"install; scale 5; upgrade; scale 7; upgrade --force-conflicts", "3.9.7 x 7", ""},
		"explicit":             {"install --set spec.replicas=5; scale 7; upgrade --reuse-values", "3.9.7 x 7", "keeps the 7 voters"},
		"changed":              {"install; scale 5; upgrade --set spec.replicas=3 --force-conflicts", "3.9.7 x 3", ""},
		"values-only":          {"released --set spec.replicas=5; upgrade --set spec.replicas=3", "3.9.7 x 3", ""},
		"unscaled":             {"released; upgrade", "3.9.7 x 3", ""},
		"old":                  {"released; scale 5; upgrade", "3.9.7 x 5", ""},
		"reused":               {"released; scale 5; upgrade --reuse-values; upgrade --reuse-values", "3.9.7 x 5", "keeps the 5 voters"},
		"rollback":             {"install; scale 5; upgrade; scale 7; upgrade; rollback", "3.9.7 x 7", ""},
		"client-side-rollback": {"install --server-side=false; scale 5; upgrade; rollback", "3.9.7 x 5", ""},
		"client-side":          {"released --server-side=false; scale 5; upgrade; upgrade", "3.9.7 x 5", ""},
	})
}

func TestEnsembleChartVersionWithoutACluster(t *testing.T) {
	t.Parallel()
	digest := "@sha256:" + strings.Repeat("a", 64)
	for flags, want := range map[string]string{
		"":             "3.9.7",
		"--is-upgrade": "3.9.7",
		"--api-versions zkensemble.dev/v1alpha1/ZooKeeperEnsemble":            "3.9.7", // as Argo CD does
		"--set spec.version=3.7.2":                                            "3.7.2",
		"--set spec.image=mirror.example:5000/zk:3.8.6-jre-17" + digest:       "3.8.6",
		"--set spec.image=mirror.example/zk:3.1.4,spec.version=3.9.6":         "3.9.6",
		"--set spec.image=mirror.example/zk" + digest + ",spec.version=3.9.6": "3.9.6",
	} {
		spec := find[v1alpha1.ZooKeeperEnsemble](t, objectsOf(t, "app", ensembleChart, flags), v1alpha1.Kind, "app-zookeeper").Spec
		if spec.Version != want || spec.Replicas != 0 {
			t.Errorf("%q: got version %s and %d replicas, want %s and none", flags, spec.Version, spec.Replicas, want)
		}
	}
}

// A new advisory in the catalogue fails this test until the defaults, and the manifests that users copy, have the fix.
func TestNoDefaultOrExampleHasAVulnerableVersion(t *testing.T) {
	t.Parallel()
	named := regexp.MustCompile(`(?:[vV]ersion"?[:=] ?"?|zookeeper:)(3\.\d+\.\d+)`)
	for _, pattern := range []string{
		"zookeeper/Chart.yaml", "zookeeper/README.md", "zookeeper-operator/values.yaml",
		"../docs/*.md", "../docs/operations/*.md", "../docs/examples/*.yaml", "../docs/examples/*/*.yaml",
	} {
		files, err := filepath.Glob(pattern)
		require.NoError(t, err)
		versions := 0
		for _, file := range files {
			for _, match := range named.FindAllStringSubmatch(readFile(t, file), -1) {
				version, err := zkconfig.ParseVersion(match[1])
				require.NoError(t, err)
				if versions++; catalogue.IsVulnerable(version) {
					t.Errorf("%s has the vulnerable version %s", file, version)
				}
			}
		}
		if versions == 0 {
			t.Errorf("found no version in %s", pattern)
		}
	}
}

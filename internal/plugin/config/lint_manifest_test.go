package config

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/manifest"
)

// An example gives no warning.
func TestExamplesHaveNoFindings(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../../../docs/examples/*.yaml")
	if err != nil {
		t.Fatal(err)
	}
	ensembles := 0
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(text), "kind: ZooKeeperEnsemble\n") {
			continue
		}
		ensembles++
		if report, err := lintManifest(file, string(text)); err != nil || len(report.Findings) > 0 {
			t.Errorf("%s: %v, %v", file, report.Findings, err)
		}
	}
	if ensembles < 9 {
		t.Errorf("only %d examples", ensembles)
	}
}

const ensembleHead = "apiVersion: zkensemble.dev/v1alpha1\nkind: ZooKeeperEnsemble\nmetadata: {name: zk}\nspec:\n"

// TestLintManifest checks the findings for manifests, with their line numbers.
func TestLintManifest(t *testing.T) {
	secret := "apiVersion: v1\nkind: Secret\nmetadata: {name: x}\n---\n"
	quickstart, err := os.ReadFile("../../../docs/examples/quickstart.yaml")
	if err != nil {
		t.Fatal(err)
	}
	indented := strings.TrimPrefix(strings.ReplaceAll("\n"+ensembleHead+"  version: 3.9.5\n  config: {syncLimit: \"2000\"}\n", "\n", "\n  "), "\n  ")
	for _, test := range []struct {
		name, text string
		want       []string
	}{
		{"the quickstart", string(quickstart), nil},
		{"three by default", ensembleHead + "  version: 3.9.5\n", nil},
		{
			"properties", ensembleHead + "  version: 3.9.5\n  config:\n    syncLimit: \"2000\"\n    dataDir: /x\n    maxClientCnxn: \"1\"\n",
			[]string{"7 error spec.config[syncLimit] [timing]", "8 error spec.config[dataDir] [operator-owned]", "9 error spec.config[maxClientCnxn] [unknown-key]"},
		},
		{
			"a heap that does not fit", ensembleHead + "  version: 3.9.5\n  jvm:\n    heapMiB: 4096\n",
			[]string{"7 error spec.jvm.heapMiB [spec]"},
		},
		{"an even number", ensembleHead + "  version: 3.9.5\n  replicas: 4\n", []string{"6 warning spec.replicas [spec]"}},
		{"too many", ensembleHead + "  version: 3.9.5\n  replicas: 17\n", []string{"6 error spec.replicas [spec]"}},
		{"no version", ensembleHead + "  replicas: 3\n", []string{"4 error spec.version [spec]"}},
		{"an old version", ensembleHead + "  version: 3.6.4\n", []string{"5 error spec.version [spec]"}},
		{"a field that is none", ensembleHead + "  version: 3.9.5\n  replica: 3\n", []string{"6 error spec.replica [spec]"}},
		{"a field in another spelling", ensembleHead + "  version: 3.9.5\n  Replicas: 3\n", []string{"6 error spec.Replicas [spec]"}},
		{"a number for a text", ensembleHead + "  version: 3.9\n", []string{"5 error spec.version [spec]"}},
		{
			"numbers and words for the texts of properties", ensembleHead + "  version: 3.9.5\n  config:\n    maxClientCnxns: 200\n    tickTime: \"2000\"\n    skipACL: yes\n",
			[]string{"7 error spec.config[maxClientCnxns] [spec]", "9 error spec.config[skipACL] [spec]", "9 error spec.config[skipACL] [operator-owned]"},
		},
		{"behind a byte order mark", "\ufeff" + ensembleHead + "  version: 3.9.5\n  replicas: 2\n", []string{"6 warning spec.replicas [spec]"}},
		{"behind another document", secret + ensembleHead + "  version: 3.9.5\n  replicas: 2\n", []string{"10 warning spec.replicas [spec]"}},
		{"in a list", "apiVersion: v1\nkind: List\nitems:\n- " + indented, []string{"9 error spec.config[syncLimit] [timing]"}},
		{"as JSON", `{"apiVersion": "zkensemble.dev/v1alpha1", "kind": "ZooKeeperEnsemble", "spec": {"version": "3.9.5", "replicas": 2}}`, []string{"1 warning spec.replicas [spec]"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			report, err := lintManifest("x.yaml", test.text)
			if err != nil || !manifest.Detect(test.text) {
				t.Fatalf("recognised: %v, %v", manifest.Detect(test.text), err)
			}
			var got []string
			for _, f := range report.Findings {
				got = append(got, fmt.Sprintf("%d %s %s [%s]", f.Line, f.Severity, f.Key, f.Rule))
			}
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("(- want, + got)\n%s\n%v", diff, report.Findings)
			}
		})
	}
}

package releases

import (
	"encoding/json"
	"path/filepath"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
)

// TestChartValues renders today's charts with the values.yaml of the baseline, and looks
// for each of its keys in today's.
func TestChartValues(t *testing.T) {
	t.Parallel()
	helm := prereq.Tool(t, "helm")
	files := glob(t, Baseline().Tree(t, root), "charts/*/values.yaml")
	if len(files) == 0 {
		t.Fatal("the release has no chart")
	}
	var removed []string
	for _, file := range files {
		name := filepath.Base(filepath.Dir(file))
		chart := filepath.Join(root, "charts", name)
		run(t, ".", helm, "template", name, chart, "--values", file)
		old, now := decode[json.RawMessage](t, file), decode[json.RawMessage](t, filepath.Join(chart, "values.yaml"))
		for _, key := range without(keys(name, old), keys(name, now)) {
			removed = append(removed, key+": removed")
		}
	}
	gate(t, "values", removed)
}

// keys returns the path of a value and of everything below it.
func keys(path string, value json.RawMessage) []string {
	all := []string{path}
	var object map[string]json.RawMessage
	if json.Unmarshal(value, &object) == nil {
		for key, child := range object {
			all = append(all, keys(path+"."+key, child)...)
		}
	}
	return all
}

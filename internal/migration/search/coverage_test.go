package search

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
)

// The golden files list exactly what the searches of TestEveryInterruptionResumesAndRollsBack reach.
func TestTheSearchReachesEveryStepTaskAndChange(t *testing.T) {
	t.Parallel()
	var reached []string
	for _, name := range glob(t, "testdata/*.txt") {
		reached = append(reached, strings.Fields(strings.NewReplacer("[", " ", "]", " ").Replace(readFile(t, name)))...)
	}
	steps, tasks, changes := declared(t)
	for kind, names := range map[string][]string{"step": steps, "task": tasks, "change": changes} {
		if len(names) == 0 {
			t.Errorf("found no %s in the plan's source", kind)
		}
		for _, name := range names {
			if !slices.Contains(reached, name) {
				t.Errorf("no search reaches the %s %s", kind, name)
			}
		}
	}
}

func glob(t *testing.T, pattern string) []string {
	t.Helper()
	names, err := filepath.Glob(pattern)
	require.NoError(t, err)
	return names
}

// declared reads names from the plan's source, so that a new one needs no registration.
func declared(t *testing.T) (steps, tasks, changes []string) {
	t.Helper()
	text := func(e ast.Expr) string { return strings.Trim(types.ExprString(e), `"`) }
	constants := map[string]string{}
	for _, name := range append(glob(t, "../plan/*.go"), glob(t, "../plan/*/*.go")...) {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		for node := range ast.Preorder(file) {
			switch n := node.(type) {
			case *ast.ValueSpec:
				for i, value := range n.Values {
					constants[n.Names[i].Name] = text(value)
					if n.Type != nil && text(n.Type) == "Task" {
						tasks = append(tasks, text(value))
					}
				}
			case *ast.FuncDecl:
				if n.Name.Name == "isChange" {
					changes = append(changes, text(n.Recv.List[0].Type))
				}
			case *ast.CompositeLit:
				if n.Type == nil || text(n.Type) != "action.Action" {
					continue
				}
				for _, element := range n.Elts {
					if field := element.(*ast.KeyValueExpr); text(field.Key) == "Name" {
						steps = append(steps, text(field.Value))
					}
				}
			}
		}
	}
	for i, step := range steps {
		if value, ok := constants[step]; ok {
			steps[i] = value
		}
	}
	return steps, tasks, changes
}

package search

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/migration/migrationtest"
	"github.com/zkensemble/zookeeper-operator/internal/migration/plan/action"
	"github.com/zkensemble/zookeeper-operator/internal/testing/golden"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
)

// transition is one step from a world.
type transition struct {
	name string
	by   command // empty for everything but the plugin
	to   world
	err  error // the step itself is unsafe
	// optional marks the user's interventions, which can delay a command forever.
	optional bool
}

// node is a world with the shortest path to it.
type node struct {
	parent *node
	step   string
	next   []transition
}

func (n *node) trace() string {
	if n.parent == nil {
		return ""
	}
	return n.parent.trace() + "\n  " + n.step
}

type graph map[world]*node

// search visits every world that the commands can reach in any order, and returns the first violation with its trace.
func (m *model) search(start world, commands ...command) (graph, error) {
	g, queue := graph{start: {}}, []world{start}
	for i := 0; i < len(queue); i++ {
		w, n := queue[i], g[queue[i]]
		if i > 500_000 {
			return g, fmt.Errorf("%w:%s", errEndless, n.trace())
		}
		n.next = m.transitions(w, commands)
		for j := range n.next {
			step := &n.next[j]
			child := &node{parent: n, step: strings.TrimSpace(string(step.by) + " " + step.name)}
			if err := errors.Join(step.err, m.check(&step.to, step.by)); err != nil {
				return g, fmt.Errorf("%w:%s", err, child.trace())
			}
			if g[step.to] == nil {
				g[step.to], queue = child, append(queue, step.to)
			}
		}
	}
	for _, c := range commands {
		if c.step() != "" { // another command must finish after it
			continue
		}
		finished := map[*node]bool{}
		for _, w := range queue {
			if w.pending != nil {
				continue
			}
			if err := m.terminates(g, w, c, finished); err != nil {
				return g, err
			}
		}
	}
	return g, nil
}

func (m *model) transitions(w world, commands []command) []transition {
	next := m.reactions(w)
	if w.pending != nil {
		return append(next, m.proceed(w)...)
	}
	for _, c := range commands {
		next = append(next, m.decide(w, c)...)
	}
	return next
}

// terminates checks that every path on which only one command runs is finite, and ends in the right state.
func (m *model) terminates(g graph, w world, c command, finished map[*node]bool) error {
	n := g[w]
	switch done, seen := finished[n]; {
	case done:
		return nil
	case seen:
		return fmt.Errorf("%w: %s after:%s", errEndless, c, n.trace())
	}
	finished[n] = false
	last := true
	for _, step := range n.next {
		if other := step.by != "" && step.by != c; other || step.optional {
			continue
		}
		last = false
		if err := m.terminates(g, step.to, c, finished); err != nil {
			return err
		}
	}
	finished[n] = true
	if !last {
		return nil
	}
	if err := m.checkEnd(w, c); err != nil {
		return fmt.Errorf("%w:%s", err, n.trace())
	}
	return nil
}

func (m *model) commands() []command {
	if m.offline {
		return []command{run, rollback, discardWrites}
	}
	return []command{run, rollback}
}

var (
	live     = scenario{aliases: true}
	offline  = scenario{aliases: true, offline: true}
	reconfig = scenario{withoutReconfig: true}
)

func TestEveryInterruptionResumesAndRollsBack(t *testing.T) {
	t.Parallel()
	const common = "create prepare move-clients return-clients restore-services delete-ensemble delete-volumes delete-state "
	for name, tt := range map[string]struct {
		scenario
		steps  string // that the search must reach
		single []command
	}{
		"live":                             {live, "orphan-source cutover move-names delete-source finish return-names return-votes recreate-source", nil},
		"live without reconfig or aliases": {reconfig, "enable-reconfig cutover delete-source return-votes", nil},
		"offline":                          {offline, "stop-source copy accept-copy move-names begin-rollback stop-members return-names start-source", nil},
		"offline without aliases":          {scenario{offline: true}, "accept-copy start-source cancel-rollback keep-members start-members", []command{cancel, keepMembers, startMembers}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newModel(t, tt.scenario)
			checks := map[string]bool{}
			m.mutate = func(a *action.Action) { checks[describeChecks(a)] = true }
			g, err := m.search(m.start(), append(m.commands(), tt.single...)...)
			t.Logf("%d states", len(g))
			require.NoError(t, err)
			golden.Compare(t, "testdata/"+strings.ReplaceAll(name, " ", "-")+".txt", strings.Join(slices.Sorted(maps.Keys(checks)), ""))
			missing := strings.Fields(common + tt.steps)
			for _, n := range g {
				for _, step := range n.next {
					missing = slices.DeleteFunc(missing, func(name string) bool { return name == step.name })
				}
			}
			if len(missing) > 0 {
				t.Errorf("the search does not reach %q", missing)
			}
		})
	}
}

// describeChecks returns a line with the tasks of an action in their order, and the number of writes after a refusal.
func describeChecks(a *action.Action) string {
	tasks := slices.Concat(a.Inform, a.Check)
	for _, write := range a.Writes {
		tasks = slices.Concat(tasks, write.Before, []action.Task{"write"}, write.After)
	}
	return fmt.Sprintf("%s %v, otherwise %d\n", a.Name, slices.Compact(slices.Concat(tasks, a.Verify)), len(a.Otherwise))
}

func TestTheSearchRejectsAMutatedPlan(t *testing.T) {
	t.Parallel()
	noCheck := func(a *action.Action) { a.Check = nil }
	bareWrites := func(a *action.Action) {
		for i := range a.Writes {
			a.Writes[i].Before, a.Writes[i].After = nil, nil
		}
	}
	also := func(change action.Change) func(*action.Action) {
		return func(a *action.Action) {
			a.Writes = append(a.Writes, action.Write{Done: "the added write", Change: change})
		}
	}
	bareLastWrite := func(a *action.Action) { a.Writes[len(a.Writes)-1].Before = nil }
	startSource := also(action.RecreateSet{Set: migrationtest.Bitnami(servers).Source.Set})
	for name, tt := range map[string]struct {
		scenario
		step   string
		mutate func(*action.Action)
		want   error
	}{
		"restarts do not wait":          {reconfig, "enable-reconfig", bareWrites, errQuorumLost},
		"votes return before the names": {live, "return-votes", func(a *action.Action) { a.Check = []action.Task{action.CompareTrees} }, errQuorumLost},
		"no comparison":                 {live, "cutover", noCheck, errNotCompared},
		"the StatefulSet returns early": {live, "move-names", startSource, errTwoEnsembles},
		"caches have not expired":       {live, "delete-source", noCheck, errNoServer},
		"copy of a running source":      {offline, "stop-source", also(action.CopyData{}), errWritesLost},
		"no new backup after a kill":    {offline, "stop-members", bareLastWrite, errDataDeleted},
		"no backup":                     {offline, "stop-members", bareWrites, errDataDeleted},
		"the source does not serve yet": {offline, "delete-ensemble", noCheck, errDataDeleted},
		"deletion before its record":    {live, "delete-ensemble", func(a *action.Action) { slices.Reverse(a.Writes) }, errUnfinished},
		"a step has no effect":          {live, "move-clients", func(a *action.Action) { a.Writes = nil }, errEndless},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newModel(t, tt.scenario)
			m.mutate = func(a *action.Action) {
				if a.Name == tt.step {
					tt.mutate(a)
				}
			}
			if _, err := m.search(m.start(), m.commands()...); !errors.Is(err, tt.want) {
				t.Errorf("got %v, want %v", err, tt.want)
			}
		})
	}
}

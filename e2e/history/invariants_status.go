package history

import (
	"fmt"
	"maps"
	"slices"
	"time"
)

// ackFresh is how recent the last acknowledged write must be for the ensemble
// to count as committing.
const ackFresh = 5 * time.Second

// checkStatus holds that no statement of the status differs from what the
// servers show for longer than StatusLag.
func checkStatus(entries []Entry, end time.Time) []Violation {
	var out []Violation
	watch := statusWatch{newEnsembleState()}
	wrongSince := map[string]time.Time{}
	weigh := func(at time.Time) {
		wrong := watch.wrong(at)
		maps.DeleteFunc(wrongSince, func(what string, _ time.Time) bool { return !slices.Contains(wrong, what) })
		for _, what := range wrong {
			since, known := wrongSince[what]
			switch {
			case !known:
				wrongSince[what] = at
			case !since.IsZero() && at.Sub(since) > StatusLag:
				out = append(out, Violation{
					At: at, Rule: "a true status",
					What: fmt.Sprintf("for %s: %s", at.Sub(since).Round(time.Second/10), what),
				})
				wrongSince[what] = time.Time{} // told once
			}
		}
	}
	for _, e := range entries {
		// What was wrong until now is weighed before the entry changes it.
		weigh(e.At)
		watch.see(e)
		weigh(e.At)
	}
	weigh(end)
	return out
}

type statusWatch struct{ *ensembleState }

// readyBeforePod reports whether the ensemble is called Ready while the Service sends no clients to a member.
func (w *statusWatch) readyBeforePod(name string) bool {
	return w.status.Conditions["Ready"] == "True" && w.status.Reasons["Ready"] == "AsSpecified" && w.hasPod(name) && !w.pods[name].Ready
}

// stalled reports whether the status says that a disturbed member makes no progress. Such a server
// still tells the watcher that it serves.
func (w *statusWatch) stalled(name string) bool {
	return w.faults.cover(name) && slices.Contains(w.status.NoProgress, name)
}

// majorityNeeds reports whether a disturbed voter does not respond, and the voters that do are no majority.
// If writes commit, such a member can be serving, but too slowly for the watcher.
func (w *statusWatch) majorityNeeds(name, leader string) bool {
	responding := 0
	for _, voter := range w.voters() {
		if w.view[voter].State.Serves() {
			responding++
		}
	}
	return slices.Contains(w.voters(), name) && w.faults.cover(name) && w.view[name].State == Silent &&
		responding <= w.view[leader].QuorumSize/2
}

// wrong lists the statements of the status that the servers contradict.
func (w *statusWatch) wrong(at time.Time) []string {
	if w.status == nil || w.absent() || len(w.view) == 0 || w.faults.cover(Operator) {
		return nil
	}
	var out []string
	leader, serving := w.view.Leader()
	commits := at.Sub(w.ackedAt) <= ackFresh
	available := w.status.Conditions["Available"]
	// The first server of a data generation serves the probe, which knows its name, before clients are let in.
	founds := w.status.Reasons["Available"] == "Forming" && w.view[leader].QuorumSize == 1 && len(w.view) > 1
	switch {
	case available == "True" && !serving && !commits:
		out = append(out, "Available is True, and no leader serves and nothing commits")
	case available != "True" && serving && commits && !founds:
		out = append(out, fmt.Sprintf("Available is %q, and %s leads a majority and commits", available, leader))
	}
	if serving && w.status.Leader != leader && !w.stalled(leader) {
		out = append(out, fmt.Sprintf("leader is %q, and %s leads", w.status.Leader, leader))
	}
	members := w.members()
	for _, name := range slices.Sorted(maps.Keys(w.view)) {
		state, health := w.view[name].State, w.status.Members[name]
		stopped := w.status.Reasons["Ready"] == "Stopped" // then nothing is to serve
		if w.status.Conditions["Ready"] == "True" && state.Serves() == stopped && slices.Contains(members, name) {
			out = append(out, fmt.Sprintf("Ready is True (%s), and %s is %s", w.status.Reasons["Ready"], name, state))
		}
		if w.readyBeforePod(name) {
			out = append(out, fmt.Sprintf("Ready is True, and the Pod %s is not Ready", name))
		}
		mayServe := serving && commits && w.majorityNeeds(name, leader)
		if (health == "Serving") != (state.Serves() && !w.stalled(name)) && !mayServe {
			out = append(out, fmt.Sprintf("the health of %s is %q, and it is %s", name, health, state))
		}
	}
	return out
}

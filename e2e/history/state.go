package history

import (
	"maps"
	"slices"
	"time"
)

// Config is a committed membership, by Pod name.
type Config struct {
	Version   uint64   `json:"version"`
	Voters    []string `json:"voters"`
	Observers []string `json:"observers,omitempty"`
}

// ensembleState is what is known of an ensemble at one moment of its history.
type ensembleState struct {
	view    View
	pods    map[string]PodState
	status  *Resource
	config  *Config // nil until one was seen
	ackedAt time.Time
	faults  faults
	// renewed means that the ensemble was deleted, so the next configuration applies regardless of its version.
	renewed bool
}

func newEnsembleState() *ensembleState {
	return &ensembleState{pods: map[string]PodState{}, faults: faults{}}
}

func (s *ensembleState) see(e Entry) {
	s.faults.see(e)
	switch e.Kind {
	case Saw:
		s.view = e.View
	case Pod:
		s.pods[e.Member] = *e.PodState
	case Status:
		s.status = e.Status
		s.renewed = s.renewed || e.Status.Absent
	case Committed:
		if s.config == nil || s.renewed || e.Config.Version > s.config.Version {
			s.config, s.renewed = e.Config, false
		}
	case Acked:
		s.ackedAt = e.At
	default:
	}
}

// members returns the polled members that are committed or have a Pod, or all of them if no configuration is known. The
// probe also polls members that do not exist yet.
func (s *ensembleState) members() []string {
	var out []string
	for name := range s.view {
		if s.config == nil || slices.Contains(s.config.Voters, name) ||
			slices.Contains(s.config.Observers, name) || s.hasPod(name) {
			out = append(out, name)
		}
	}
	slices.Sort(out)
	return out
}

// voters returns the committed voters, or all polled members if no configuration is known.
func (s *ensembleState) voters() []string {
	if s.config == nil {
		return slices.Sorted(maps.Keys(s.view))
	}
	return s.config.Voters
}

func (s *ensembleState) hasPod(name string) bool {
	pod, known := s.pods[name]
	return known && pod.Phase != PodAbsent
}

// absent reports whether the resource does not exist.
func (s *ensembleState) absent() bool { return s.status != nil && s.status.Absent }

// whole reports whether every member serves and every voter is in sync.
func (s *ensembleState) whole() bool { return s.view.Whole(s.members()) }

// faults maps each active injected fault to the affected members.
type faults map[string][]string

func (f faults) see(e Entry) {
	switch e.Kind {
	case Fault:
		f[e.Text] = e.Members
	case Healed:
		delete(f, e.Text)
	default:
	}
}

func (f faults) cover(name string) bool {
	for _, members := range f {
		if slices.Contains(members, name) {
			return true
		}
	}
	return false
}

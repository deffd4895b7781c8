package ensemble

import (
	"context"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/treecompare"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/zkclienttest"
)

// unprotectedFlag is a JVM flag with which a server has no replay protection.
const unprotectedFlag = "-XX:+NoLauncher"

// fakeTrees is the data of the fake servers. Its zero value has equal trees. It assumes the worst: a restart
// copies the leader's losses and heals none, and a repair without protection loses a znode.
type fakeTrees struct {
	lacks       map[string]string // the path that a member lacks, by Pod name; nil disables restarts and repairs
	scheduled   map[string]bool   // a repair, at the next start
	shared      []treecompare.Difference
	err         error
	comparisons int
}

func replayOf(pod *corev1.Pod) *agentapi.Replay {
	if hasFlag(pod, unprotectedFlag) {
		return &agentapi.Replay{Reason: "the self-test failed"}
	}
	return &agentapi.Replay{Protected: true}
}

// withTrees reads or changes the trees.
func (s *servers) withTrees(do func(*fakeTrees)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	do(&s.trees)
}

// loseZnodes makes members lack a path each, and all agents accept repairs.
func (s *servers) loseZnodes(lacks map[string]string) {
	s.withTrees(func(t *fakeTrees) { t.lacks, t.scheduled = lacks, map[string]bool{} })
	for _, voter := range s.Membership().Voters() {
		s.reportRepair(voter.ID, "", "")
	}
}

// lostZnodes reports whether the test has given members incomplete trees.
func (s *servers) lostZnodes() (lost bool) {
	s.withTrees(func(t *fakeTrees) { lost = len(t.lacks) > 0 })
	return lost
}

func (s *servers) incomplete(id int64) (lacks bool) {
	s.withTrees(func(t *fakeTrees) { lacks = s.pods[id] != nil && t.lacks[s.pods[id].Name] != "" })
	return lacks
}

// loadTree is part of a server's start.
func (s *servers) loadTree(id int64, pod *corev1.Pod) {
	if s.trees.lacks == nil {
		return
	}
	state := *s.Agent(id)
	state.Repair = &agentapi.Repair{Nonce: "nonce"}
	if s.trees.scheduled[pod.Name] {
		state.Phase, state.Repair.Phase, state.Repair.Reason = agentapi.Waiting, agentapi.RepairRequested, agentapi.Diverged
		s.mode(id, zkclienttest.Closed)
	} else if leader := s.pods[s.Leader()]; leader != nil && s.trees.lacks[pod.Name] == "" {
		s.trees.lacks[pod.Name] = s.trees.lacks[leader.Name]
	}
	s.SetAgent(id, &state)
	s.AcceptRepairs(id, s.digests[id])
}

// advanceRepairs carries out the commands that the agents have accepted.
func (s *servers) advanceRepairs() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.trees.lacks == nil {
		return
	}
	for id, pod := range s.pods {
		switch s.repairPhase(id) {
		case agentapi.RepairScheduled:
			s.trees.scheduled[pod.Name] = true
		case agentapi.RepairSyncing:
			s.trees.scheduled[pod.Name], s.trees.lacks[pod.Name] = false, s.trees.lacks[s.pods[s.Leader()].Name]
			if !replayOf(pod).Protected {
				s.trees.lacks[pod.Name] = "/lost-in-repair"
			}
			state := *s.Agent(id)
			state.Phase, state.Repair = agentapi.Running, &agentapi.Repair{Nonce: "nonce"}
			s.SetAgent(id, &state)
			s.mode(id, zkclienttest.Up)
		}
	}
}

// compareTrees stands in for [treecompare.Compare].
func (s *servers) compareTrees(_ context.Context, _ *zkclient.Client, members []treecompare.Member, _ treecompare.Options) (*treecompare.Result, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.trees.comparisons++; s.trees.err != nil {
		return nil, s.trees.err
	}
	byPath := map[string][]string{}
	for _, m := range members {
		byPath[s.trees.lacks[m.Name]] = append(byPath[s.trees.lacks[m.Name]], m.Name)
	}
	result := &treecompare.Result{Differences: slices.Clone(s.trees.shared)}
	for path, group := range byPath {
		if result.Groups = append(result.Groups, group); path == "" || len(byPath) == 1 {
			result.Complete = group
		} else {
			result.Differences = append(result.Differences, treecompare.Difference{Path: path, Kind: treecompare.Missing, Members: group})
		}
	}
	slices.SortFunc(result.Differences, func(a, b treecompare.Difference) int { return strings.Compare(a.Path, b.Path) })
	return result, nil
}

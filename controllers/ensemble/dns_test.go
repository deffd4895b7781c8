package ensemble

import (
	"fmt"
	"net/netip"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/observe"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

const staleAddress = "192.0.2.1"

// fakeDNS is what the agents of a harness resolve.
type fakeDNS struct {
	blocked string
	mu      sync.Mutex
	stale   map[string]bool // Pods whose name also resolves to staleAddress
	lookups map[string]int  // by Pod
}

func (d *fakeDNS) setStale(pods ...string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.stale = map[string]bool{}
	for _, pod := range pods {
		d.stale[pod] = true
	}
}

// lookupsOf counts the lookups of some Pods' names.
func (d *fakeDNS) lookupsOf(pods ...string) (n int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, pod := range pods {
		n += d.lookups[pod]
	}
	return n
}

// resolver answers for the agent of a Pod.
func (s *servers) resolver(pod *corev1.Pod) func(int32) agentapi.Lookup {
	set := pod.Name[:strings.LastIndex(pod.Name, "-")]
	own, _ := workload.Ordinal(pod.Name, set)
	offset, suffix := serverID(pod)-int64(own), suffixOf(pod)
	return func(ordinal int32) agentapi.Lookup {
		s.dns.mu.Lock()
		defer s.dns.mu.Unlock()
		peer := fmt.Sprintf("%s-%d", set, ordinal)
		if s.dns.lookups == nil {
			s.dns.lookups = map[string]int{}
		}
		s.dns.lookups[peer]++
		addresses := []netip.Addr{netip.MustParseAddr(s.Host(offset + int64(ordinal)))}
		if s.dns.stale[peer] {
			addresses = append(addresses, netip.MustParseAddr(staleAddress))
		}
		election := agentapi.Connection{Established: true}
		if peer == s.dns.blocked {
			election = agentapi.Connection{Error: "i/o timeout"}
		}
		return agentapi.Lookup{Ordinal: ordinal, Name: peer + "." + suffix, Addresses: addresses, Election: election}
	}
}

// block keeps all members from connecting to a Pod, or to none for "".
func (d *fakeDNS) block(pod string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.blocked = pod
}

// staysWaitingForDNS checks that the operator waits and changes neither Pods nor membership.
func (h *harness) staysWaitingForDNS(e *v1alpha1.ZooKeeperEnsemble, message string) {
	h.Helper()
	h.untilWaits(e, v1alpha1.ReasonWaitingForDNS)
	pods, reconfigs := h.pods(), h.servers.Reconfigs()
	for range 5 {
		h.caughtUp()
		h.turn()
	}
	h.untouched(pods)
	if h.servers.Reconfigs() != reconfigs {
		h.Error("the membership changed")
	}
	if h.get(e.Name, e); !strings.Contains(e.Status.Activity, message) {
		h.Errorf("the activity is %q, want %q in it", e.Status.Activity, message)
	}
}

func TestTheAgentResolvesEveryVoter(t *testing.T) {
	t.Parallel()
	if agentapi.MaxVoters != v1alpha1.MaxReplicas {
		t.Errorf("the agent resolves %d voters, and the API allows %d", agentapi.MaxVoters, v1alpha1.MaxReplicas)
	}
}

func TestARollWaitsForStaleDNS(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	h.servers.Elect(3)
	h.awaitSettled(e)
	if n := h.servers.dns.lookupsOf("zk-0", "zk-1", "zk-2"); n != 0 {
		t.Errorf("forming and settling caused %d lookups", n)
	}

	h.servers.dns.setStale("zk-1") // the first member to be restarted
	h.changeTemplate(e)
	h.staysWaitingForDNS(e, fmt.Sprintf("zk-2 resolves zk-1.zk-servers.%s.svc.cluster.local to %s instead of %s",
		h.namespace, staleAddress, h.servers.Host(2)))
	if e.Status.UpdatedReplicas != 1 {
		t.Errorf("%d members were restarted, want only the one with the stale name", e.Status.UpdatedReplicas)
	}
	h.servers.dns.setStale()
	h.awaitSettled(e)
}

func TestScalingWaitsForStaleDNS(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	for _, step := range []struct {
		replicas int32
		stale    string
	}{{5, "zk-4"}, {3, "zk-0"}} {
		before := len(h.servers.Membership().Voters())
		h.servers.dns.setStale(step.stale)
		h.resize(e, step.replicas)
		h.staysWaitingForDNS(e, "resolves "+step.stale+".")
		if now := len(h.servers.Membership().Voters()); now != before {
			t.Errorf("scaling to %d: %d voters became %d with a stale name", step.replicas, before, now)
		}
		h.servers.dns.setStale()
		h.awaitSettled(e)
	}
}

func TestOlderAgentsDelayARollByTheCacheLifetime(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	for id := range int64(3) {
		h.servers.SetResolver(id+1, nil)
	}
	h.kubelet.ages(2 * observe.DNSCacheTTL)
	h.turn()
	h.kubelet.ages(0)
	h.changeTemplate(e)
	h.eventually("the first member is updated", func() bool { return h.seen(e.Name, e) && e.Status.UpdatedReplicas == 1 })
	h.staysWaitingForDNS(e, "does not report DNS lookups")
	h.kubelet.ages(2 * observe.DNSCacheTTL)
	h.awaitSettled(e)
}

func TestTheDNSCheckCanBeSkipped(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	h.servers.dns.setStale("zk-0", "zk-1", "zk-2")
	h.changeTemplate(e)
	h.staysWaitingForDNS(e, v1alpha1.AnnotationSkipDNSCheck)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Annotations = map[string]string{v1alpha1.AnnotationSkipDNSCheck: "true"}
	})
	h.awaitSettled(e)
	if h.get(e.Name, e); !strings.Contains(strings.Join(e.Status.Warnings, "\n"), v1alpha1.AnnotationSkipDNSCheck+"-") {
		t.Errorf("no warning says how to remove the annotation: %q", e.Status.Warnings)
	}
}

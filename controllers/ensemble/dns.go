package ensemble

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
)

// dnsCacheLifetime is how long a member must have run before an agent without DNS reports is
// assumed to resolve it. CoreDNS and NodeLocal DNSCache cache for 30 s by default; the rest
// is for the EndpointSlice to be published.
const dnsCacheLifetime = 40 * time.Second

// dnsProblemsShown is the maximum number of problems in one status message.
const dnsProblemsShown = 2

// dnsCheck holds the DNS results that the agents reported in one reconcile.
type dnsCheck struct {
	voters   plan.Set // the voters that were checked
	problems []string
}

// observeDNS checks how the voters that the next step depends on resolve one another.
func (r *observerT) observeDNS(ctx context.Context, seen *observed) {
	voters := seen.facts.MustResolve()
	if voters == seen.dns.voters || seen.ensemble.Annotations[v1alpha1.AnnotationSkipDNSCheck] == "true" {
		return
	}
	var members []*observedMember
	for ordinal := range voters.All() {
		members = append(members, seen.member(plan.Voters, ordinal)) // all of them serve, so each has a Pod
	}
	reports, errs := make([]*agentapi.DNSReport, len(members)), make([]error, len(members))
	var asking sync.WaitGroup
	for i, m := range members {
		others := slices.Collect((voters &^ plan.SetOf(m.Ordinal)).All())
		asking.Go(func() { reports[i], errs[i] = r.Members.AskDNS(ctx, m.target().AgentAddr, others) })
	}
	asking.Wait()

	seen.dns, seen.facts.Unresolved = dnsCheck{voters: voters}, 0
	for i, m := range members {
		for _, peer := range members {
			if peer == m {
				continue
			}
			if problem := dnsProblem(m, peer, reports[i], errs[i]); problem != "" {
				seen.facts.Unresolved = seen.facts.Unresolved.With(peer.Ordinal)
				seen.dns.problems = append(seen.dns.problems, m.pod.Name+" "+problem)
			}
		}
	}
}

// dnsProblem explains why a member might not resolve a peer to its Pod IP, or returns "".
func dnsProblem(m, peer *observedMember, report *agentapi.DNSReport, err error) string {
	switch {
	case errors.Is(err, zkclient.ErrNoDNSReport):
		if peer.runningFor() >= dnsCacheLifetime {
			return ""
		}
		return fmt.Sprintf("runs an older agent that does not report DNS lookups, so %s must first run for %v", peer.pod.Name, dnsCacheLifetime)
	case err == nil && report.PodUID != string(m.pod.UID):
		err = errAnotherPod
	case err == nil:
		i := slices.IndexFunc(report.Lookups, func(l agentapi.Lookup) bool { return l.Ordinal == peer.Ordinal })
		var want netip.Addr
		if want, err = netip.ParseAddr(workload.AddressOf(peer.pod)); err == nil && i >= 0 {
			return report.Lookups[i].Mismatch(want)
		}
	}
	problem := "did not report how it resolves " + peer.pod.Name
	if err != nil {
		problem += ": " + err.Error()
	}
	return problem
}

// waitingForDNS returns the status message for the WaitingForDNS reason.
func waitingForDNS(seen *observed, _ plan.Decision) string {
	problems := seen.dns.problems
	return "Waiting for the voters to resolve one another to their current Pod IPs: " +
		strings.Join(problems[:min(len(problems), dnsProblemsShown)], "; ") +
		". If this lasts over a minute, check the cluster DNS: kubectl get endpointslices -l kubernetes.io/service-name=" +
		workload.ServersServiceName(seen.ensemble.Name) +
		". To continue anyway, set the annotation " + v1alpha1.AnnotationSkipDNSCheck + "=true"
}

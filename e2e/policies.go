package e2e

import (
	"context"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/onsi/ginkgo/v2"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// policyDelay is how long a network plugin may take to apply a policy to a new Pod.
const policyDelay = 30 * time.Second

// policiesEnforced reports whether the cluster must enforce NetworkPolicies throughout this run.
// The whole gate requires that however it was started.
func policiesEnforced() bool {
	return os.Getenv("E2E_POLICIES_ENFORCED") != "" || ginkgo.GinkgoLabelFilter() == "gate"
}

// expectPolicyEnforced checks that the probe reaches each voter's client port, and its agent only if there is no policy.
func (e *Ensemble) expectPolicyEnforced(ctx context.Context) {
	ginkgo.GinkgoHelper()
	const dial = `for port in $1; do ! timeout 2 bash -c ": </dev/tcp/$0/$port" || echo $port; done`
	ports, want := fmt.Sprint(v1alpha1.ClientPort, v1alpha1.AgentPort), fmt.Sprint(v1alpha1.ClientPort)
	if e.spec.Network.Policy == v1alpha1.NetworkPolicyDisabled {
		want = ports
	}
	for _, ordinal := range e.Ordinals() {
		pod := got(e.Pod(ctx, ordinal))
		Await(ctx, policyDelay, fmt.Sprintf("NetworkPolicies let the probe reach only [%s] at %s", want, pod.Name), func(ctx context.Context) error {
			out, err := e.cluster.Exec(ctx, e.Namespace, probePod, probePod, nil, "bash", "-c", dial, pod.Status.PodIP, ports)
			if open := strings.Join(strings.Fields(string(out)), " "); err == nil && open != want {
				err = fmt.Errorf("it reaches [%s]", open)
			}
			return err
		})
	}
}

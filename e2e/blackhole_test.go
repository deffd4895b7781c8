//go:build e2e

package e2e

import (
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

var _ = Describe("A node of the test cluster", Label("blackhole"), func() {
	// The spec only looks up routes and rules. It sends no packet.
	It("drops packets to unused Pod and Service addresses", func(ctx SpecContext) {
		nodes := got(cluster.Kube.CoreV1().Nodes().List(ctx, metav1.ListOptions{})).Items
		Expect(nodes).NotTo(BeEmpty())
		for _, node := range nodes {
			Expect(node.Spec.PodCIDRs).NotTo(BeEmpty(), "Pod ranges of %s", node.Name)
			run := func(command string) string {
				GinkgoHelper()
				return got(script(ctx, "lib/node.sh", nil, "exec", node.Name, "sh", "-c", command+" 2>&1 || true"))
			}
			for _, podRange := range node.Spec.PodCIDRs {
				pod, service, sender, filter := "10.244.255.254", "10.96.255.254", "10.244.255.253", "iptables"
				if strings.Contains(podRange, ":") {
					pod, service, sender, filter = "fd00:10:244:ff::fffe", "fd00:10:96::fffe", "fd00:10:244:ff::fffd", "ip6tables"
				}
				const blackhole = "RTNETLINK answers: Invalid argument" // the kernel's error for such a route
				forwarded := " from " + sender + " iif eth0"
				Expect(run("ip route get "+pod)).To(ContainSubstring(blackhole), "%s to an unused Pod address", node.Name)
				Expect(run("ip route get "+pod+forwarded)).To(ContainSubstring(blackhole), "through %s to an unused Pod address", node.Name)
				Expect(run("ip route get "+service+forwarded)).To(ContainSubstring(blackhole), "through %s to an unused Service address", node.Name)
				Expect(run("ip route get "+service)).To(ContainSubstring("dev eth0"), "%s needs a route to Services before DNAT", node.Name)
				Expect(run(filter+" -w -t mangle -S POSTROUTING")).To(MatchRegexp(`-d (10\.96\.0\.0/16|fd00:10:96::/112) -j DROP`), "rules of %s", node.Name)
			}
		}
	}, NodeTimeout(3*time.Minute))
})

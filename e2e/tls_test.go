//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/testing/certs"
)

// threeRolls is the timeout for enabling or disabling quorum TLS.
const threeRolls = 3 * rollTimeout

var _ = Describe("Quorum TLS", Ordered, ContinueOnFailure, func() {
	// Without a NetworkPolicy, only TLS protects the quorum ports.
	zk := Running("encrypted", QuorumTLS(v1alpha1.QuorumTLSDisabled), func(s *v1alpha1.ZooKeeperEnsembleSpec) {
		s.Network.Policy = v1alpha1.NetworkPolicyDisabled
	})

	It("is enabled in three rolling updates and rejects unknown servers", Label("quorum-tls", "tls"), gate, func(ctx SpecContext) {
		for _, attempt := range got(zk.AskAsStranger(ctx, zk.Leader())) {
			Expect(attempt.Refused).To(Equal(strings.Contains(attempt.What, "key")), "before, %s: %s", attempt.What, attempt.Answer)
		}
		Expect(zk.rogueCopies(ctx)).To(BeTrue(), "an unlisted server receives the data without TLS")
		planned := zk.plan(ctx, pluginFolder(), QuorumTLS(v1alpha1.QuorumTLSRequired)).members("RestartMember")
		from := time.Now()
		zk.enableQuorumTLS(ctx)
		zk.expectRolls(from, 3)
		// Elections are unpredictable, so the order is known only for the first rolling update.
		Expect(zk.Replaced(from)).To(ConsistOf(planned), "the restarts that kubectl zk plan predicted")
		Expect(zk.Replaced(from)[:3]).To(Equal(planned[:3]))
		for _, attempt := range got(zk.AskAsStranger(ctx, zk.Leader())) {
			Expect(attempt.Refused).To(BeTrue(), "%s: %s", attempt.What, attempt.Answer)
		}
		Expect(zk.rogueCopies(ctx)).To(BeFalse(), "an unlisted server receives the data")
	}, NodeTimeout(threeRolls+healTimeout+5*time.Minute)) // the unlisted server runs twice

	It("rotates to a generated and then a user-provided key without restarts, and still elects a leader", Label("quorum-tls", "key-rotation", "tls"), func(ctx SpecContext) {
		zk.enableQuorumTLS(ctx)
		var last string
		Await(ctx, time.Minute, "every member shows the key", func(ctx context.Context) (err error) {
			last, err = zk.quorumKey(ctx)
			return err
		})
		before := zk.pods(ctx)
		given := got(got(certs.New("company")).Issue("zookeeper", 2*time.Hour))
		must(zk.storeCertificate(ctx, given))
		for _, replace := range []func() error{
			func() error {
				return zk.cluster.Kube.CoreV1().Secrets(zk.Namespace).Delete(ctx, zk.Name+"-tls-staged", metav1.DeleteOptions{})
			},
			func() error {
				return zk.Change(ctx, func(s *v1alpha1.ZooKeeperEnsembleSpec) {
					s.TLS.Quorum = &v1alpha1.QuorumTLS{SecretName: certificateSecret}
				})
			},
		} {
			must(replace())
			Await(ctx, 9*time.Minute, "every member shows another key, and accepts no other", func(ctx context.Context) error {
				key, err := zk.quorumKey(ctx)
				if err == nil && key == last {
					err = fmt.Errorf("it is still the last one")
				}
				return err
			})
			last = got(zk.quorumKey(ctx))
		}
		must(zk.allUntouched(before)(ctx))
		block, _ := pem.Decode(given.Certificate)
		Expect(last).To(Equal(base64.StdEncoding.EncodeToString(block.Bytes)), "what the members show")

		leader := zk.Leader()
		over := zk.Disturb("kill the leader", leader)
		must(zk.Signal(ctx, leader, "KILL"))
		Await(ctx, healTimeout, "another one leads", func(context.Context) error {
			if now := zk.Leader(); now < 0 || now == leader {
				return fmt.Errorf("the leader is %d", now)
			}
			return nil
		})
		zk.AwaitHealthy(ctx, healTimeout)
		over()
	}, NodeTimeout(threeRolls+24*time.Minute))

	It("can be re-enabled midway through being disabled, and then disabled", Label("quorum-tls", "tls"), func(ctx SpecContext) {
		zk.enableQuorumTLS(ctx)
		from := time.Now()
		must(zk.Change(ctx, QuorumTLS(v1alpha1.QuorumTLSDisabled)))
		Await(ctx, rollTimeout, "two members are restarted", zk.wentAway(from, 2))
		must(zk.Change(ctx, QuorumTLS(v1alpha1.QuorumTLSRequired)))
		zk.awaitTLSStage(ctx, "Only")

		from = time.Now()
		must(zk.Change(ctx, QuorumTLS(v1alpha1.QuorumTLSDisabled)))
		zk.awaitTLSStage(ctx, "")
		zk.expectRolls(from, 3)
	}, NodeTimeout(3*threeRolls))

	It("changes with one restart of each member below three voters", Label("quorum-tls", "tls"), func(ctx SpecContext) {
		small := Unwatched(NewNamespace(ctx, "small"), "small", Replicas(2), func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Observers.Replicas = 1 })
		must(small.Create(ctx))
		small.AwaitReady(ctx)
		for _, mode := range []v1alpha1.QuorumTLSMode{v1alpha1.QuorumTLSDisabled, v1alpha1.QuorumTLSRequired} {
			seen := map[types.UID]bool{}
			for _, pod := range small.pods(ctx) {
				seen[pod.UID] = true
			}
			members := len(seen)
			must(small.Change(ctx, QuorumTLS(mode)))
			Await(ctx, rollTimeout, "the mode is "+string(mode), func(ctx context.Context) error {
				var pods corev1.PodList
				err := small.list(ctx, &pods)
				for _, pod := range pods.Items {
					seen[pod.UID] = true
				}
				return errors.Join(err, small.hasTLSStage(ctx, map[v1alpha1.QuorumTLSMode]string{v1alpha1.QuorumTLSRequired: "Only"}[mode]),
					small.says(ctx, v1alpha1.ConditionReady, "True"))
			})
			Expect(seen).To(HaveLen(2*members), "the Pods before and after the change")
		}
	}, NodeTimeout(threeRolls))
})

// defaultQuorumTLS omits spec.tls.quorum.
func defaultQuorumTLS(s *v1alpha1.ZooKeeperEnsembleSpec) { s.TLS.Quorum = nil }

// QuorumTLS sets spec.tls.quorum.mode.
func QuorumTLS(mode v1alpha1.QuorumTLSMode) Change {
	return func(s *v1alpha1.ZooKeeperEnsembleSpec) {
		s.TLS.Quorum = cmp.Or(s.TLS.Quorum, &v1alpha1.QuorumTLS{})
		s.TLS.Quorum.Mode = mode
	}
}

// rogueCopies starts an unlisted server, and reports whether it syncs the data before its fifth election notification times out.
func (e *Ensemble) rogueCopies(ctx context.Context) bool {
	GinkgoHelper()
	var config strings.Builder
	config.WriteString("dataDir=data\ninitLimit=10\nsyncLimit=5\nreconfigEnabled=true\nadmin.enableServer=false\nserver.250=127.0.0.1:2888:3888:observer;2181\n")
	for _, ordinal := range e.Ordinals() {
		fmt.Fprintf(&config, "server.%d=%s:2888:3888\n", ordinal+1, e.Host(ordinal))
	}
	const run = `cd "$(mktemp -d -p /probe)" && mkdir data && echo 250 >data/myid && cat >zoo.cfg
ZK_SERVER_HEAP=48 JMXDISABLE=true ZOO_LOG_DIR=. zkServer.sh start-foreground "$PWD/zoo.cfg" &>log &
timeout 60 sh -c 'until grep -E "ing - broadcast|Notification time out: 6400" log; do sleep 0.2; done' || tail log
kill -9 $!`
	output := string(got(e.cluster.Exec(ctx, e.Namespace, probePod, probePod, strings.NewReader(config.String()), "bash", "-c", run)))
	Expect(output).To(MatchRegexp("broadcast|time out: 6400"))
	return strings.Contains(output, "broadcast")
}

// enableQuorumTLS returns to the default if TLS is disabled, and waits for TLS. It keeps a user's key, whose removal would start a rotation.
func (e *Ensemble) enableQuorumTLS(ctx context.Context) {
	GinkgoHelper()
	if got(e.Get(ctx)).Spec.TLS.QuorumMode() == v1alpha1.QuorumTLSDisabled {
		must(e.Change(ctx, defaultQuorumTLS))
	}
	e.awaitTLSStage(ctx, "Only")
}

// awaitTLSStage waits until all members are at a quorum TLS stage and the ensemble is healthy.
func (e *Ensemble) awaitTLSStage(ctx context.Context, stage string) {
	GinkgoHelper()
	Await(ctx, threeRolls, fmt.Sprintf("the quorum TLS stage is %q", stage), func(ctx context.Context) error { return e.hasTLSStage(ctx, stage) })
	e.AwaitHealthy(ctx, healTimeout)
}

// hasTLSStage returns nil if the status has a quorum TLS stage.
func (e *Ensemble) hasTLSStage(ctx context.Context, stage string) error {
	live, err := e.Get(ctx)
	if err == nil && live.Status.TLS.Quorum != stage {
		err = fmt.Errorf("the status says %q: %s", live.Status.TLS.Quorum, live.Status.Activity)
	}
	return err
}

// expectRolls checks the number of replacements per member and of leader changes since from, and that writes continued.
func (e *Ensemble) expectRolls(from time.Time, rolls int) {
	GinkgoHelper()
	want := slices.Repeat(e.Members(), rolls)
	Expect(e.Replaced(from)).To(ConsistOf(want), "members that were replaced")
	summary := e.Since(from)
	Expect(summary.LeaderChanges).To(Equal(rolls), "leader changes")
	Expect(summary.LongestGap).To(BeNumerically("<", calm), "longest time without a write")
	AddReportEntry("rolls", summary.String(), ReportEntryVisibilityAlways)
}

// subjectCount returns how many subjects a server advertises if it trusts only this base64 certificate, or -1 if it is
// invalid. A user-provided certificate adds its issuer and a marker.
func subjectCount(shown string) int {
	der, _ := base64.StdEncoding.DecodeString(shown)
	switch certificate, err := x509.ParseCertificate(der); {
	case err != nil:
		return -1
	case certificate.Subject.CommonName == "zookeeper-quorum":
		return 1
	default:
		return 3
	}
}

// quorumKey returns the single certificate that all members present and trust.
func (e *Ensemble) quorumKey(ctx context.Context) (string, error) {
	var pods corev1.PodList
	if err := e.list(ctx, &pods); err != nil {
		return "", err
	}
	key := ""
	for _, pod := range pods.Items {
		answer, err := e.cluster.agentState(ctx, e.Namespace, pod.Name)
		if err != nil {
			return "", err
		}
		var state struct {
			Quorum struct {
				Shown    string   `json:"shown"`
				Accepted []string `json:"accepted"`
			} `json:"quorum"`
		}
		if err := json.Unmarshal(answer, &state); err != nil {
			return "", err
		}
		shown := state.Quorum.Shown
		switch {
		case len(state.Quorum.Accepted) != subjectCount(shown):
			return "", fmt.Errorf("%s shows %.20s… and accepts %v", pod.Name, shown, state.Quorum.Accepted)
		case key != "" && key != shown:
			return "", fmt.Errorf("%s shows another one than the others", pod.Name)
		default:
			key = shown
		}
	}
	return key, nil
}

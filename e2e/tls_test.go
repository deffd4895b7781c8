//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/testing/certs"
)

// threeRolls is how long a change of how the members speak with one another may take.
const threeRolls = 3 * rollTimeout

var _ = Describe("TLS among the members", Ordered, ContinueOnFailure, func() {
	// No policy stands between strangers and the members: TLS alone has to.
	zk := Running("encrypted", func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Network.Policy = v1alpha1.NetworkPolicyDisabled })

	It("comes in three rolls, and shuts strangers out", Label("quorum-tls", "tls"), gate, func(ctx SpecContext) {
		for _, attempt := range got(zk.AskAsStranger(ctx, zk.Leader())) {
			Expect(attempt.Refused).To(Equal(strings.Contains(attempt.What, "key")), "before, %s: %s", attempt.What, attempt.Answer)
		}
		Expect(zk.rogueCopies(ctx)).To(BeTrue(), "a server that no list names is sent the tree, before")
		planned := zk.plan(ctx, buildPlugin(ctx), QuorumTLS(v1alpha1.QuorumTLSRequired)).members("RestartMember")
		from := time.Now()
		zk.speakTLS(ctx)
		zk.expectRolls(from, 3)
		// No plan knows who wins an election, so the order is certain for the first roll only.
		Expect(zk.Replaced(from)).To(ConsistOf(planned), "the restarts that kubectl zk plan told")
		Expect(zk.Replaced(from)[:3]).To(Equal(planned[:3]))
		for _, attempt := range got(zk.AskAsStranger(ctx, zk.Leader())) {
			Expect(attempt.Refused).To(BeTrue(), "%s: %s", attempt.What, attempt.Answer)
		}
		Expect(zk.rogueCopies(ctx)).To(BeFalse(), "a server that no list names is sent the tree")
	}, NodeTimeout(threeRolls))

	It("gets another key and then that of a user without a restart, and elects with it", Label("quorum-tls", "key-rotation", "tls"), func(ctx SpecContext) {
		zk.speakTLS(ctx)
		var last string
		Await(ctx, time.Minute, "every member shows the key", func(ctx context.Context) (err error) {
			last, err = zk.quorumKey(ctx)
			return err
		})
		before := zk.pods(ctx)
		given := got(got(certs.New("company")).Issue("zookeeper", 2*time.Hour))
		must(zk.keepCertificate(ctx, given))
		for _, replace := range []func() error{
			func() error {
				return zk.cluster.Kube.CoreV1().Secrets(zk.Namespace).Delete(ctx, zk.Name+"-tls-staged", metav1.DeleteOptions{})
			},
			func() error {
				return zk.Change(ctx, func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.TLS.Quorum.SecretName = certificateSecret })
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

	It("is taken back and wanted again in the middle, and goes", Label("quorum-tls", "tls"), func(ctx SpecContext) {
		zk.speakTLS(ctx)
		from := time.Now()
		must(zk.Change(ctx, QuorumTLS(v1alpha1.QuorumTLSDisabled)))
		Await(ctx, rollTimeout, "two members speak otherwise", zk.wentAway(from, 2))
		must(zk.Change(ctx, QuorumTLS(v1alpha1.QuorumTLSRequired)))
		zk.awaitSpeaking(ctx, "Only")

		from = time.Now()
		must(zk.Change(ctx, QuorumTLS(v1alpha1.QuorumTLSDisabled)))
		zk.awaitSpeaking(ctx, "")
		zk.expectRolls(from, 3)
	}, NodeTimeout(3*threeRolls))
})

// QuorumTLS sets whether members speak TLS with one another.
func QuorumTLS(mode v1alpha1.QuorumTLSMode) Change {
	return func(s *v1alpha1.ZooKeeperEnsembleSpec) {
		s.TLS.Quorum = cmp.Or(s.TLS.Quorum, &v1alpha1.QuorumTLS{})
		s.TLS.Quorum.Mode = mode
	}
}

// rogueCopies starts a real server beside the ensemble, and reports whether it comes to serve the
// tree before its fifth call for votes goes unanswered.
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
	said := string(got(e.cluster.Exec(ctx, e.Namespace, probePod, probePod, strings.NewReader(config.String()), "bash", "-c", run)))
	Expect(said).To(MatchRegexp("broadcast|time out: 6400"))
	return strings.Contains(said, "broadcast")
}

// speakTLS has the members speak nothing but TLS with one another.
func (e *Ensemble) speakTLS(ctx context.Context) {
	GinkgoHelper()
	must(e.Change(ctx, QuorumTLS(v1alpha1.QuorumTLSRequired)))
	e.awaitSpeaking(ctx, "Only")
}

// awaitSpeaking waits until all members speak with one another in a way, and all is well.
func (e *Ensemble) awaitSpeaking(ctx context.Context, way string) {
	GinkgoHelper()
	Await(ctx, threeRolls, fmt.Sprintf("the members speak %q with one another", way), func(ctx context.Context) error {
		live, err := e.Get(ctx)
		if err == nil && live.Status.TLS.Quorum != way {
			err = fmt.Errorf("the status says %q: %s", live.Status.TLS.Quorum, live.Status.Activity)
		}
		return err
	})
	e.AwaitHealthy(ctx, healTimeout)
}

// expectRolls finds that every member was replaced so many times since a moment, with as many
// changes of leader, and that writes went on.
func (e *Ensemble) expectRolls(from time.Time, rolls int) {
	GinkgoHelper()
	want := slices.Repeat(e.Members(), rolls)
	Expect(e.Replaced(from)).To(ConsistOf(want), "who was replaced")
	summary := e.Since(from)
	Expect(summary.LeaderChanges).To(Equal(rolls), "leader changes")
	Expect(summary.LongestGap).To(BeNumerically("<", calm), "longest time without a write")
	AddReportEntry("rolls", summary.String(), ReportEntryVisibilityAlways)
}

// namesFor is how many subjects a server names that accepts a certificate alone, given in base64:
// that of a user comes with its issuer and a mark. It is -1 for what is no certificate.
func namesFor(shown string) int {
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

// quorumKey is the certificate that every member shows to the others, and alone accepts.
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
		case len(state.Quorum.Accepted) != namesFor(shown):
			return "", fmt.Errorf("%s shows %.20s… and accepts %v", pod.Name, shown, state.Quorum.Accepted)
		case key != "" && key != shown:
			return "", fmt.Errorf("%s shows another one than the others", pod.Name)
		default:
			key = shown
		}
	}
	return key, nil
}

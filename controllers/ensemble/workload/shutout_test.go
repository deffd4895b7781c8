package workload

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/testing/poll"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/fourletter"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
	"github.com/zkensemble/zookeeper-operator/zkconfig/catalogue"
	"github.com/zkensemble/zookeeper-operator/zkconfig/lint"
)

// extreme is one value at the end of what a property can be.
type extreme struct{ key, value string }

// extremesOf are the values of a property that go as far as its type does.
func extremesOf(d *catalogue.Definition) []string {
	switch d.Type {
	case catalogue.Boolean:
		return []string{"true", "false"}
	case catalogue.Word:
		return d.Allowed
	case catalogue.Integer, catalogue.Long, catalogue.Decimal:
		return []string{"0", "1", "-1"}
	case catalogue.List, catalogue.Path, catalogue.Text:
		return []string{"x"}
	case catalogue.Class:
		// One that is not there ends the server, and everybody sees that.
	}
	return nil
}

// TestNothingAcceptedShutsTheOperatorOut starts a real server with every extreme
// value that a user of ZooKeeperEnsemble may set: whatever is accepted, the
// server answers the agent and gives the operator a session. It runs where
// ZK_REAL_STARTS=1 is set, as hack/e2e.sh does.
func TestNothingAcceptedShutsTheOperatorOut(t *testing.T) {
	t.Parallel()
	if os.Getenv("ZK_REAL_STARTS") == "" {
		t.Skip("starts real servers: set ZK_REAL_STARTS=1")
	}
	zkserver.Jars(t, newest) // a skipped batch would count as a failure
	for batch := range slices.Chunk(acceptedExtremes(t), 10) {
		if culprits := shutOutBy(t, batch); len(culprits) > 0 {
			t.Errorf("accepted, and nobody can ask the server: %v", culprits)
		}
	}
}

// acceptedExtremes are the extremes that are accepted one by one, those of one
// property far from each other.
func acceptedExtremes(t *testing.T) []extreme {
	t.Helper()
	version, err := zkconfig.ParseVersion(newest)
	require.NoError(t, err)
	var rounds [3][]extreme
	for _, d := range catalogue.All() {
		for i, value := range extremesOf(&d) {
			if strings.ContainsAny(d.Name, "<") || !d.KnownIn(version) || !acceptable(extreme{d.Name, value}) {
				continue
			}
			rounds[i%len(rounds)] = append(rounds[i%len(rounds)], extreme{d.Name, value})
		}
	}
	return slices.Concat(rounds[:]...)
}

func acceptable(batch ...extreme) bool {
	return !slices.ContainsFunc(configFindings(propertiesOf(batch)), func(f lint.Finding) bool { return f.Severity == lint.Error })
}

func propertiesOf(batch []extreme) map[string]string {
	properties := map[string]string{}
	for _, e := range batch {
		properties[e.key] = e.value
	}
	return properties
}

// shutOutBy finds which of several values keep a server from answering. It tries
// them together, and halves of them where that fails.
func shutOutBy(t *testing.T, batch []extreme) []extreme {
	t.Helper()
	if acceptable(batch...) {
		answers := false
		t.Run(fmt.Sprint(batch), func(t *testing.T) { answers = answersEverybody(t, batch) })
		if answers || t.Context().Err() != nil {
			return nil
		}
		if len(batch) == 1 {
			return batch
		}
	}
	if len(batch) < 2 {
		return nil
	}
	half := len(batch) / 2
	return slices.Concat(shutOutBy(t, batch[:half]), shutOutBy(t, batch[half:]))
}

// answersEverybody starts an ensemble of one as the operator configures it, and
// reports whether it tells the agent that it leads, and gives a session.
func answersEverybody(t *testing.T, batch []extreme) bool {
	t.Helper()
	server := zkserver.NewMember(t, newest, "")
	server.Config = Defaults().Render() + zkconfig.PropertiesOf(propertiesOf(batch)).Render() + "dataLogDir=" + server.Dir + "/log\ndb.autocreate=true\n"
	server.Launch()
	err := poll.Until(t.Context(), 200*time.Millisecond, 30*time.Second, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
		defer cancel()
		mntr := map[string]string{}
		err := fourletter.Each(ctx, server.Addr, func(key, value string) { mntr[key] = value })
		leads := mntr["zk_server_state"] == "leader" && mntr["zk_synced_followers"] == "0" && mntr["zk_quorum_size"] == "1"
		if server.Exited() || leads && server.HasSession() {
			return nil
		}
		return errors.Join(errors.New("the server does not lead or grants no session"), err)
	})
	if err != nil || server.Exited() {
		t.Logf("exited: %t, error: %v\n%s", server.Exited(), err, server.Tail())
		return false
	}
	return true
}

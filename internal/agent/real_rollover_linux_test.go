package agent

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient/fourletter"
)

// Every leader starts near the end of its transaction counter, which therefore runs out repeatedly under load.
func TestRealZxidRolloverLosesNoWrite(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	const first = math.MaxUint32 - 1200
	for _, release := range zkserver.Sample(zkserver.Releases) {
		for _, voters := range []int{1, 3} {
			t.Run(fmt.Sprintf("%s/voters=%d", release, voters), func(t *testing.T) {
				spec := realSpec{release: release, properties: "snapCount=100\n", jvmFlags: fmt.Sprint("-Dzookeeper.testingonly.initialZxid=", first)}
				e := startFaultyEnsemble(t, spec, topology{voters, 0, "10Gi"}, 1)
				// The option leaves a gap in the logs. The launcher rightly reports that as damage, which finish forbids.
				defer e.stop()
				e.await("the counter runs out twice", func() bool {
					rollovers := 0
					for _, m := range e.all {
						rollovers += strings.Count(m.allOutput(), "XidRolloverException: zxid lower 32 bits have rolled over")
					}
					return rollovers >= 2
				})
				// The alert ZooKeeperUnrecoverableError ignores an error that starts an election.
				const elections = "zk_looking_count"
				e.await("the leader counts an election for its start and for two rollovers", func() bool {
					measured, err := fourletter.Measure(t.Context(), e.leader().client, map[string]bool{elections: true})
					return err == nil && measured[elections] >= 3
				})
				// No member starts with that gap until it has a later snapshot.
				e.await("the servers have written snapshots in this epoch", func() bool {
					counter := e.leader().Status().Zxid & math.MaxUint32
					return first+400 < counter && counter < first+800
				})
				for _, m := range e.all {
					e.remove(m, faultKill)
				}
				for _, m := range e.all {
					e.restore(m)
				}
				e.awaitWrites(20)
				require.NoError(t, e.compare(e.all...))
			})
		}
	}
}

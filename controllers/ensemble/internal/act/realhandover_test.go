package act

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/testing/treemodel"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/fourletter"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// The planner relies on this to make the only complete voter lead, whatever its ID.
func TestRealSuspendingTheOtherVotesChoosesTheLeader(t *testing.T) {
	if os.Getenv("ZK_REAL_STARTS") == "" {
		t.Skip("starts real servers: set ZK_REAL_STARTS=1")
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	superuser, addrs := workload.Superuser{Password: "secret"}, map[int64]string{}
	config := "tickTime=2000\ninitLimit=30\nsyncLimit=5\nstandaloneEnabled=false\nreconfigEnabled=true\nadmin.enableServer=false\nsnapshotSizeFactor=-1\n" +
		"DigestAuthenticationProvider.superDigest=" + superuser.Digest() + "\n"
	for id := range int64(3) {
		p := zkserver.FreePorts(t)
		addrs[id+1] = fmt.Sprint("127.0.0.1:", p.Client)
		config += fmt.Sprintf("server.%d=127.0.0.1:%d:%d;%s\n", id+1, p.Quorum, p.Election, addrs[id+1])
	}
	var servers []*zkserver.Server
	for _, id := range []int{1, 2, 3} {
		folder, jars := t.TempDir(), zkserver.Jars(t, zkserver.Releases[len(zkserver.Releases)-1])
		servers = append(servers, zkserver.Launch(t, jars, folder, "dataDir="+folder+"/data\n"+config, id, "-Xmx384m"))
	}
	// awaitLeader waits until all three serve, in a new epoch.
	var epoch uint64
	awaitLeader := func() (leader int64) {
		var next uint64
		zkserver.Await(t, 2*time.Minute, "all servers serve under a new leader", func() bool {
			for id, addr := range addrs {
				if status, _ := fourletter.Srvr(t.Context(), addr); !status.Serving() {
					return false
				} else if status.Mode == "leader" {
					leader, next = id, status.Zxid>>32
				}
			}
			return next > epoch
		}, servers...)
		epoch = next
		return leader
	}
	leader, client := awaitLeader(), &zkclient.Client{SessionTimeout: 30 * time.Second}
	load, err := treemodel.Start(t.Context(), treemodel.Options{
		Servers: []string{addrs[1], addrs[2], addrs[3]}, Seed: 1, Clients: 4, Rate: 400, Fill: 2000, FillBytes: 15000, Unprotected: true,
	})
	must(err)
	defer load.Stop()
	for range 6 {
		acknowledged, chosen := load.Acknowledged(), leader%3+1
		zkserver.Await(t, time.Minute, "the clients write", func() bool { return load.Acknowledged() > acknowledged+100 }, servers...)
		all, err := client.Membership(t.Context(), addrs[leader])
		must(err)
		others := slices.DeleteFunc(all.Voters(), func(s zkconfig.Server) bool { return s.ID == chosen })
		began, logged := time.Now(), len(servers[chosen-1].OutputFrom(0))
		_, err = client.Reconfig(t.Context(), addrs[leader], superuser.Password, zkclient.Change{Version: all.Version, Leaving: []int64{others[0].ID, others[1].ID}})
		if leader = awaitLeader(); leader != chosen {
			t.Fatalf("server %d leads, want %d; the reconfig returned: %v", leader, chosen, err)
		}
		alone, err := client.Membership(t.Context(), addrs[leader])
		must(err)
		_, err = client.Reconfig(t.Context(), addrs[leader], superuser.Password, zkclient.Change{Version: alone.Version, Joining: others})
		must(err)
		t.Logf("server %d leads three voters after %v", leader, time.Since(began).Round(time.Millisecond))
		if strings.Contains(servers[chosen-1].OutputFrom(logged), "FOLLOWING - LEADER ELECTION") {
			t.Errorf("server %d synchronized with another leader", chosen)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 3*time.Minute)
	defer cancel()
	must(load.Check(ctx, addrs[leader]))
}

package treecompare

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"testing"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/internal/agent/launcher"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/testtree"
	"github.com/zkensemble/zookeeper-operator/internal/testing/treemodel"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient"
)

// The main classes of servers with checksums.
const protectedServer, defectiveServer = "Main", "QueriesOnly"

// startWithChecksums starts three servers with the launcher's listener, behind the agent's handler.
func startWithChecksums(t *testing.T, release, mainClass string) (servers zkserver.Ensemble, members []Member) {
	t.Helper()
	zkserver.SkipUnlessEnabled(t)
	const source = "../../agent/launcher/"
	classes, jars := t.TempDir(), zkserver.Jars(t, release)+"/*"
	if mainClass == defectiveServer {
		zkserver.Run(t, "javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-cp", source+"launcher.jar:"+jars, "-d", classes, source+"testdata/QueriesOnly.java")
	}
	servers = zkserver.NewEnsemble(t, release, 3, "preAllocSize=64\nforceSync=no\nextendedTypesEnabled=true\n4lw.commands.whitelist=*\n"+zkserver.SuperuserConfig)
	for _, s := range servers {
		dir, mux := t.TempDir(), http.NewServeMux()
		mux.Handle("POST "+agentapi.ChecksumsPath+"{signature}", launcher.Install(dir).ChecksumsHandler(func() string { return agentapi.SuperuserDigest(zkserver.Password) }))
		agent := httptest.NewServer(mux)
		t.Cleanup(agent.Close)
		s.Flags = []string{
			"-cp", classes + ":" + filepath.Join(dir, "launcher.jar") + ":" + jars,
			"-Dzkensemble.launcher.optionsApplied=true", "-Dzkensemble.launcher.reports=" + dir, "dev.zkensemble.launcher." + mainClass,
		}
		members = append(members, Member{Name: fmt.Sprint("zk-", s.ID-1), Addr: s.Addr, AgentAddr: agent.Listener.Addr().String()})
	}
	servers.Start()
	return servers, members
}

// byWalk returns the members without their checksums.
func byWalk(members []Member) []Member {
	walked := make([]Member, len(members))
	for i, m := range members {
		walked[i] = Member{Name: m.Name, Addr: m.Addr}
	}
	return walked
}

func TestRealChecksumsAreEqualUnderLoad(t *testing.T) {
	for _, release := range zkserver.Sample(zkserver.Releases) {
		t.Run(release, func(t *testing.T) {
			servers, members := startWithChecksums(t, release, protectedServer)
			addLocalDifferences(t, servers)
			keepChanging(t, servers[1].Connect(), "/busy")
			load, err := treemodel.Start(t.Context(), treemodel.Options{
				Servers: servers.Addrs(), Seed: 1, Clients: 4, Rate: 300, Fill: 3000, FillBytes: 100, TTL: true, Reuse: true,
			})
			require.NoError(t, err)
			defer load.Stop()
			before, requests, runs := load.Acknowledged(), 0.0, 0
			for ; runs < 20 || load.Acknowledged() < before+1500; runs++ {
				requests -= requestsTo(t, servers[2].Addr)
				r := compare(t, Options{}, members...)
				if requests += requestsTo(t, servers[2].Addr); !r.Equal() || !r.Checksums || r.Znodes < 3000 || len(r.Complete) != 3 {
					t.Fatalf("run %d: %+v", runs, r)
				}
			}
			if t.Logf("%d runs during %d writes", runs, load.Acknowledged()-before); requests/float64(runs) > 1000 {
				t.Errorf("a server received %.0f requests per run, so equal znodes were read", requests/float64(runs))
			}
		})
	}
}

func TestRealServersWithoutChecksumsAreWalked(t *testing.T) {
	_, members := startWithChecksums(t, zkserver.Newest, protectedServer)
	client := &zkclient.Client{}
	if _, err := client.Checksums(t.Context(), members[0].AgentAddr, "wrong", &zkclient.Scan{}); err == nil {
		t.Error("the agent accepted a wrong password")
	}
	earlierAgent := httptest.NewServer(http.NotFoundHandler())
	defer earlierAgent.Close()
	for _, addr := range []string{"", earlierAgent.Listener.Addr().String()} {
		members[1].AgentAddr = addr
		if r, err := Compare(t.Context(), client, members, Options{Password: zkserver.Password}); err != nil || !r.Equal() || r.Checksums || r.Znodes != 4 {
			t.Errorf("agent %q: %+v, %v", addr, r, err)
		}
		if _, err := Compare(t.Context(), client, members, Options{Password: zkserver.Password, ChecksumsOnly: true}); !errors.Is(err, ErrNoChecksums) {
			t.Errorf("agent %q, with checksums only: %v", addr, err)
		}
	}
}

// The znodes have zxids that the ensemble has not reached, as after a restore from a renamed snapshot.
func TestRealServersWithAWideParentAreComparedInSlices(t *testing.T) {
	const children, future = 6000, 9 << 32
	servers, members := startWithChecksums(t, zkserver.Newest, protectedServer)
	servers.Shutdown()
	_, zxid := servers.NewestSnapshot()
	for i, s := range servers {
		name := filepath.Join(t.TempDir(), "snapshot")
		require.NoError(t, require.Err(testtree.Tree{Count: children - 2000*(i%2), Znode: func(n int) (string, []byte) {
			data := []byte("Aa")
			if n == 7 && i == 2 {
				data = []byte("BB") // with the same hashCode in Java
			}
			return fmt.Sprintf("/wide/%04d/leaf", n), bytes.Repeat(data, 50)
		}}.WriteSnapshot(name, future)))
		s.SetSnapshot(readFile(t, name), zxid)
	}
	servers.Start()
	writer := servers[0].Connect()
	for _, compared := range [][]Member{members, byWalk(members)} {
		// In a walk, a deletion causes a recount.
		zkserver.Create(t, writer, "/wide/deleted")
		r := compare(t, Options{MaxMemory: 512 << 10, MaxDifferences: 3, secondPass: true, Progress: func(Progress) {
			if err := writer.Delete("/wide/deleted", -1); !errors.Is(err, zk.ErrNoNode) {
				require.NoError(t, err)
			}
			require.NoError(t, require.Err(writer.Create("/wide/new-", nil, zk.FlagSequence, open)))
		}}, compared...)
		expect(t, r, "DataConflict /wide/0007/leaf [[zk-0 zk-1] [zk-2]] x1", "Missing /wide/4000 [zk-1] x1", "Missing /wide/4000/leaf [zk-1] x1",
			"equal [[zk-0] [zk-1] [zk-2]], complete [zk-0 zk-2]")
		if r.Totals[Missing] != 4000 || len(r.Totals) != 2 {
			t.Errorf("with checksums %t, the totals are %v", r.Checksums, r.Totals)
		}
	}
}

package treecompare

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/adler32"
	"net"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/google/go-cmp/cmp"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/treemodel"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient/tunnel"
)

var open = zk.WorldACL(zk.PermAll)

func startEnsemble(t *testing.T, release string) (servers zkserver.Ensemble, members []Member) {
	t.Helper()
	zkserver.SkipUnlessEnabled(t)
	servers = zkserver.StartEnsemble(t, release, 3)
	for _, s := range servers {
		members = append(members, Member{Name: fmt.Sprint("zk-", s.ID-1), Addr: s.Addr})
	}
	return servers, members
}

func compare(t *testing.T, o Options, members ...Member) *Result {
	t.Helper()
	o.Password, o.ChecksumsOnly = zkserver.Password, members[0].AgentAddr != ""
	differs, progress := false, o.Progress
	o.Progress = func(p Progress) {
		if differs = p.Differs; progress != nil {
			progress(p)
		}
	}
	result, err := Compare(t.Context(), &zkclient.Client{}, members, o)
	if require.NoError(t, err); differs != (len(result.Groups) > 1) {
		t.Errorf("the last progress reports a difference: %t, but the groups are %v", differs, result.Groups)
	}
	return result
}

// keepChanging changes the data and the children of a znode until the test ends.
func keepChanging(t *testing.T, client *zk.Conn, path string) {
	t.Helper()
	done := make(chan error)
	t.Cleanup(func() { require.NoError(t, <-done) })
	zkserver.Create(t, client, path+"/0")
	go func() {
		var err error
		for i := 0; err == nil && t.Context().Err() == nil; i++ {
			_, err = client.Multi(&zk.SetDataRequest{Path: path, Data: fmt.Append(nil, i), Version: -1},
				&zk.DeleteRequest{Path: fmt.Sprint(path, "/", i), Version: -1}, &zk.CreateRequest{Path: fmt.Sprint(path, "/", i+1), Acl: open})
		}
		if t.Context().Err() != nil {
			err = nil // the servers end with the test
		}
		done <- err
	}()
}

// addLocalDifferences creates /busy with a quota, and restarts one member, which replays its log.
func addLocalDifferences(t *testing.T, servers zkserver.Ensemble) {
	t.Helper()
	client := servers[0].Connect()
	zkserver.Create(t, client, "/busy", "/zookeeper/quota/busy")
	require.NoError(t, require.Err(client.Create("/large", make([]byte, 1_000_000), 0, zk.DigestACL(zk.PermAll, "a", "b"))),
		require.Err(client.Create("/zookeeper/quota/busy/zookeeper_limits", []byte("count=100,bytes=-1"), 0, open)),
		require.Err(client.Create("/zookeeper/quota/busy/zookeeper_stats", []byte("count=0,bytes=0"), 0, open)))
	servers[1:2].Shutdown()
	servers[1].Start()
}

func readFile(t *testing.T, name string) []byte {
	t.Helper()
	content, err := os.ReadFile(name)
	require.NoError(t, err)
	return content
}

func TestRealServersAreEqualUnderLoad(t *testing.T) {
	for _, release := range zkserver.Sample(zkserver.Releases) {
		t.Run(release, func(t *testing.T) {
			servers, members := startEnsemble(t, release)
			addLocalDifferences(t, servers)
			keepChanging(t, servers[1].Connect(), "/busy")
			load, err := treemodel.Start(t.Context(), treemodel.Options{
				Servers: servers.Addrs(), Seed: 1, Clients: 4, Rate: 100, Fill: 500, FillBytes: 100, TTL: true, Reuse: true,
			})
			require.NoError(t, err)
			defer load.Stop()
			recounted, before := false, load.Acknowledged()
			for run := 0; run < 5 || load.Acknowledged() < before+1500; run++ {
				start := time.Now()
				r := compare(t, Options{Progress: func(p Progress) { recounted = recounted || p.Recounting }}, members...)
				if !r.Equal() || r.Znodes < 500 || len(r.Groups) != 1 || len(r.Complete) != 3 {
					t.Fatalf("run %d: %+v", run, r)
				}
				t.Logf("%d znodes in %s, after %d writes", r.Znodes, time.Since(start), load.Acknowledged()-before)
			}
			if recounted {
				t.Error("deletions during a comparison caused a second pass")
			}
			for run := 0; run < 5 || !recounted; run++ {
				r := compare(t, Options{secondPass: true, Progress: func(p Progress) { recounted = recounted || p.Recounting }}, members...)
				if !r.Equal() || run > 50 {
					t.Fatalf("run %d, with a second pass %t: %+v", run, recounted, r)
				}
			}
			if r := compare(t, Options{MaxMemory: 128}, members...); r.Equal() || r.SkippedTotal == 0 || len(r.Totals) > 0 {
				t.Errorf("with too little memory: %+v", r)
			}
			if _, err := Compare(t.Context(), &zkclient.Client{}, members, Options{Password: "wrong"}); !errors.Is(err, zkclient.ErrNoAuth) {
				t.Errorf("with a wrong password: %v", err)
			}
		})
	}
}

// snapshot is one of 3.9 without its checksums.
type snapshot []byte

// The offsets in a znode with null data, from the end of its path.
const (
	aclKeyAt = 4
	mtimeAt  = 36
	pzxidAt  = 64
	nodeEnd  = 72
)

func unseal(content []byte) snapshot { return slices.Clone(content[:len(content)-3*13-20-8]) }

func (s snapshot) seal() []byte {
	return text(binary.BigEndian.AppendUint64(s, uint64(adler32.Checksum(s))), "/")
}

func text(to []byte, value string) []byte {
	return append(binary.BigEndian.AppendUint32(to, uint32(len(value))), value...)
}

func (s snapshot) after(path string) int { return bytes.Index(s, text(nil, path)) + 4 + len(path) }

func (s snapshot) set(path string, offset int, value int64) snapshot {
	binary.BigEndian.PutUint64(s[s.after(path)+offset:], uint64(value))
	return s
}

func (s snapshot) without(path string) snapshot {
	return slices.Delete(s, s.after(path)-4-len(path), s.after(path)+nodeEnd)
}

func expect(t *testing.T, r *Result, want ...string) {
	t.Helper()
	var got []string
	for _, d := range r.Differences {
		got = append(got, strings.ReplaceAll(fmt.Sprintf("%s %s %v %v x%d", d.Kind, d.Path, d.Members, d.Groups, max(d.Count, 1)), " []", ""))
	}
	for _, s := range r.Skipped {
		got = append(got, "skipped "+s.Path)
	}
	if diff := cmp.Diff(want, append(got, fmt.Sprintf("equal %v, complete %v", r.Groups, r.Complete))); diff != "" || r.Equal() {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// expectBothWays checks that checksums and a walk have the same result.
func expectBothWays(t *testing.T, members []Member, want ...string) {
	t.Helper()
	expect(t, compare(t, Options{}, members...), want...)
	expect(t, compare(t, Options{}, byWalk(members)...), want...)
}

func TestRealServersThatDifferAreFound(t *testing.T) {
	servers, members := startWithChecksums(t, "3.9.7", defectiveServer)
	client := servers[0].Connect()
	zkserver.Create(t, client, "/p", "/busy", "/busy/kept", "/lost", "/lost/c", "/stat", "/old", "/old/c")
	require.NoError(t, require.Err(client.Create("/data", []byte("value-1"), 0, open)), require.Err(client.Create("/acl", nil, 0, zk.WorldACL(zk.PermRead))),
		require.Err(client.Create("/closed", nil, 0, zk.WorldACL(zk.PermWrite))))
	_, early, err := client.Exists("/acl")
	require.NoError(t, err, client.Delete("/p", -1))
	zkserver.Create(t, client, "/p", "/p/c", "/p/c/d")
	client.Close()
	servers.Shutdown()
	servers.Start()
	servers.Shutdown()
	late, zxid := servers.NewestSnapshot()

	// zk-0 replays the recreation of /p over a snapshot that has it. zk-1 is like a copy of zk-0.
	servers[0].SetSnapshot(late, early.Czxid)
	servers[1].SetSnapshot(unseal(late).without("/p/c/d").without("/p/c").set("/p", pzxidAt, early.Czxid).without("/busy/kept").seal(), zxid)
	servers.Start()
	t.Run("replay defect", func(t *testing.T) {
		writer := servers[2].Connect()
		keepChanging(t, writer, "/busy")
		for range 3 {
			expectBothWays(t, members, "Missing /busy/kept [zk-1] x1", "Missing /p/c [zk-1] x1", "Unlisted /p/c [zk-0] x1",
				"Missing /p/c/d [zk-1] x1", "equal [[zk-0] [zk-1] [zk-2]], complete [zk-2]")
			expectBothWays(t, members[:2], "Orphans / [zk-0] x2", "Missing /busy/kept [zk-1] x1", "equal [[zk-0] [zk-1]], complete [zk-0]")
			expectBothWays(t, members[:1], "Orphans / [zk-0] x2", "equal [[zk-0]], complete [zk-0]")
		}
		if r := compare(t, Options{MaxDifferences: 1}, members...); len(r.Differences) != 1 || r.Totals[Missing] != 3 || r.Conflicts() != 0 {
			t.Errorf("with a limit: %+v", r)
		}
	})
	t.Run("writes below an unlisted znode", func(t *testing.T) {
		servers[1:2].Shutdown() // as the leader, it would refuse them
		defer servers[1].Start()
		writer := servers[0].Connect()
		// A deletion during the walk causes a recount, before which an unlisted znode gets another child.
		zkserver.Create(t, writer, "/busy/deleted")
		var deleted, created sync.Once
		expect(t, compare(t, Options{secondPass: true, Progress: func(p Progress) {
			deleted.Do(func() { require.NoError(t, writer.Delete("/busy/deleted", -1)) })
			if p.Recounting {
				created.Do(func() { zkserver.Create(t, writer, "/p/c/new") })
			}
		}}, byWalk([]Member{members[0], members[2]})...), "Unlisted /p/c [zk-0] x1", "equal [[zk-0] [zk-2]], complete [zk-2]")
		expectBothWays(t, []Member{members[0], members[2]}, "Unlisted /p/c [zk-0] x1", "equal [[zk-0] [zk-2]], complete [zk-2]")
	})

	servers.Shutdown()
	servers[0].SetSnapshot(late, early.Czxid)
	servers[1].SetSnapshot(unseal(late).without("/p/c/d").set("/p/c", pzxidAt, early.Czxid).seal(), zxid)
	servers.Start()
	t.Run("the only copy is below an unlisted znode", func(t *testing.T) {
		for _, compared := range [][]Member{members[:2], byWalk(members[:2])} {
			r := compare(t, Options{}, compared...)
			if !slices.ContainsFunc(r.Differences, func(d Difference) bool { return d.Path == "/p/c/d" && d.Kind == Missing }) || len(r.Complete) > 0 {
				t.Errorf("got %+v", r)
			}
		}
	})

	servers.Shutdown()
	world := func(perms byte) []byte { return text([]byte{0, 0, 0, perms}, "world") }
	servers[0].SetSnapshot(unseal(bytes.Replace(late, world(zk.PermWrite), world(0), 1)).set("/lost", aclKeyAt, 999).seal(), zxid)
	servers[1].SetSnapshot(unseal(bytes.Replace(late, []byte("value-1"), []byte("value-2"), 1)).
		set("/acl", aclKeyAt, -1).set("/stat", mtimeAt, 1).without("/old/c").set("/old", pzxidAt, zxid).seal(), zxid)
	servers.Start()
	t.Run("ACLs and conflicts", func(t *testing.T) {
		keepChanging(t, servers[2].Connect(), "/p")
		const groups = " [[zk-0 zk-2] [zk-1]] x1"
		expectBothWays(t, members, "ACLConflict /acl"+groups, "ACLLost /closed [zk-0] x1", "DataConflict /data"+groups,
			"ACLLost /lost [zk-0] x1", "Missing /old/c [zk-1] x1", "StatConflict /old/c"+groups, "StatConflict /stat"+groups,
			"equal [[zk-0] [zk-1] [zk-2]], complete [zk-2]")
		// Checksums also cover the children that no member can list.
		expect(t, compare(t, Options{}, members[0]), "ACLLost /closed [zk-0] x1", "ACLLost /lost [zk-0] x1", "equal [[zk-0]], complete [zk-0]")
		expect(t, compare(t, Options{}, byWalk(members)[0]), "ACLLost /closed [zk-0] x1", "ACLLost /lost [zk-0] x1", "skipped /lost", "equal [[zk-0]], complete [zk-0]")
	})
}

// Members with client TLS use Netty, and are reached through tunnels that end after a minute.
func TestRealServersAreComparedLongerThanATunnelLasts(t *testing.T) {
	t.Setenv("JAVA_TOOL_OPTIONS", "-Dzookeeper.serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory")
	servers, members := startEnsemble(t, "3.9.7")
	for i := range members {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		require.NoError(t, err)
		defer listener.Close()
		members[i].Addr = listener.Addr().String()
		go func() {
			for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
				go tunnel.Serve(t.Context(), conn, agentapi.SuperuserDigest(zkserver.Password), func(context.Context, tunnel.Purpose) (net.Conn, error) {
					return net.Dial("tcp", servers[i].Addr)
				})
			}
		}()
	}
	writer := servers[0].Connect()
	const depth = 25
	for i := range depth {
		zkserver.Create(t, writer, strings.Repeat("/d", i+1))
	}
	load, err := treemodel.Start(t.Context(), treemodel.Options{Servers: []string{servers[1].Addr}, Seed: 2, Clients: 2, Rate: 30, Fill: 100, FillBytes: 10, Reuse: true})
	require.NoError(t, err)
	defer load.Stop()
	client := &zkclient.Client{Dial: func(ctx context.Context, addr string, purpose tunnel.Purpose) (net.Conn, error) {
		return tunnel.Dial(ctx, addr, zkserver.Password, purpose)
	}}
	delays := map[bool]int{}
	r, err := Compare(t.Context(), client, members, Options{Password: zkserver.Password, secondPass: true, Progress: func(p Progress) {
		if delays[p.Recounting]++; delays[p.Recounting] <= depth {
			<-time.After(65 * time.Second / depth)
		}
	}})
	if require.NoError(t, err); !r.Equal() || delays[true] < depth || !servers[0].Logged("Using org.apache.zookeeper.server.Netty") {
		t.Errorf("after the steps %v: %+v", delays, r)
	}
}

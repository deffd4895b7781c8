package agent

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/guards"
)

const guardProperties = "extendedTypesEnabled=true\nforceSync=no\nmaxSessionTimeout=600000\nmaxClientCnxns=0\nenforceQuota=true\n" +
	"4lw.commands.whitelist=srvr,mntr,ruok,dump,wchc,wchp\n"

// boundary has sessions on one member, and a guarded chroot below which every znode has the open ACL.
type boundary struct {
	member                 *realPod
	chroot                 string
	super, owner, stranger *caller
}

// TestRealGuardsCoverEveryRequest sends each type of request across the boundary of a chroot, on a server of each role.
func TestRealGuardsCoverEveryRequest(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	for _, release := range append(slices.Clone(zkserver.Releases), "3.9.5") { // see expectNoDeleteContainer
		t.Run(release, func(t *testing.T) {
			spec := realSpec{release: release, observers: 1, properties: guardProperties, jvmFlags: "-Dznode.container.checkIntervalMs=100"}
			all := spec.configure(t, 3)
			// One member has the connections of client TLS, one checks ACLs before it forwards a write, and the observer has an audit log.
			for i, property := range []string{"serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory\n", "enableEagerACLCheck=true\n", "audit.enable=true\n"} {
				all[i].write("config/zoo.cfg", "dataDir="+all[i].path("data")+"\n"+all[i].Config+property, 0o644)
			}
			form(all)
			all[0].callAs(t).expect(codeNoAuth, createRequest(agentapi.GuardsPath))
			// A client can have written these before the upgrade.
			all[0].callAs(t, "super:"+password).must(createRequest(agentapi.GuardsPath), guardRequest("/", ""))
			all[0].callAs(t).must(getRequest("/"))
			all[0].callAs(t, "super:"+password).must(deleteRequest(guards.Path("/")), deleteRequest(agentapi.GuardsPath))
			super := all[0].guardAsSuperuser(t)
			all[0].callAs(t).expect(codeNoAuth, guardRequest("/claimed", ""))
			(&boundary{member: all[0], super: super}).expectNoDeleteContainer(t, agentapi.GuardsPath)
			for _, m := range all {
				role := m.Status().Mode
				for name, check := range map[string]func(*boundary, *testing.T){
					"requests": (*boundary).checkRequests, "watches": (*boundary).checkWatches, "chroot": (*boundary).checkChroot,
					"nesting": (*boundary).checkNesting, "root": (*boundary).checkRoot, "records": (*boundary).checkRecords,
					"pending": (*boundary).checkPendingRecords, "listings": (*boundary).checkListings, "expiry": (*boundary).checkExpiry,
				} {
					t.Run(role+"/"+name, func(t *testing.T) { check(newBoundary(t, m, "/"+role+" ~*é"+name), t) })
				}
			}
		})
	}
}

func newBoundary(t *testing.T, m *realPod, chroot string) *boundary {
	t.Helper()
	b := &boundary{m, chroot, m.callAs(t, "super:"+password), m.callAs(t, "owner:owner"), m.callAs(t, "stranger:stranger")}
	b.super.must(createRequest(chroot), createRequest(chroot+"/present"), guardRequest(chroot, guardLine("31", "owner")+guardLine("1", "reader")))
	return b
}

// expectNoDeleteContainer sends the request with which 3.9.5 lets any client delete an empty znode. Earlier
// minor versions cannot parse it, and 3.9.7 closes the connection.
func (b *boundary) expectNoDeleteContainer(t *testing.T, path string) {
	t.Helper()
	c := b.member.callAs(t, "owner:owner")
	c.submit(wireRequest{wireDeleteContainer, wireText(path)})
	_, _, _, _, _ = c.next()
	b.super.catchUp().must(getRequest(path))
}

// readRequests returns each request that reads a znode.
func readRequests(path string) []wireRequest {
	return []wireRequest{
		{wireExists, wirePath(path)},
		{wireGetChildren, wirePath(path)},
		{wireGetChildren2, wirePath(path)},
		{wireGetACL, wireText(path)},
		{wireCountChildren, wireText(path)},
		getRequest(path), checkBatch(path),
		batchRequest(wireMultiRead, getRequest(path)), batchRequest(wireMultiRead, wireRequest{wireGetChildren, wirePath(path)}),
	}
}

// writeRequests returns each request that changes a znode or its children.
func writeRequests(path string) []wireRequest {
	return []wireRequest{
		setRequest(path, "x"), wireAnyVersion(wireSetACL, wireText(path), wireACL(zk.WorldACL(zk.PermAll)[0])),
		createRequest(path + "/a"), deleteRequest(path + "/a"),
		{wireCreate2, wireCreation(path+"/b", flagEphemeral)},
		{wireCreate, wireCreation(path+"/", flagSequential)},
		{wireCreateContainer, wireCreation(path+"/c", flagContainer)},
		{wireCreateTTL, append(wireCreation(path+"/d", flagTTL), 0, 0, 0, 1, 0, 0, 0, 0)},
		batchRequest(wireMulti, checkRequest("/zookeeper"), setRequest(path, "y")),
		batchRequest(wireMulti, createRequest(path+"/e")), batchRequest(wireMulti, deleteRequest(path+"/e")),
	}
}

func (b *boundary) checkRequests(t *testing.T) {
	t.Helper()
	present, missing, reader := b.chroot+"/present", b.chroot+"/missing", b.member.callAs(t, "reader:reader")
	for _, path := range []string{b.chroot, present, missing, missing + "/below"} {
		b.stranger.expect(codeNoAuth, slices.Concat(readRequests(path), writeRequests(path), []wireRequest{deleteRequest(path)})...)
		reader.expect(codeNoAuth, writeRequests(path)...)
	}
	b.expectNoDeleteContainer(t, present)
	b.stranger.expect(codeNoAuth, batchRequest(wireMultiRead, getRequest("/"), getRequest(present)))
	b.stranger.must(wireRequest{wireSync, wireText(present)}, wireRequest{wireSync, wireText(missing)})
	reader.must(readRequests(present)...)
	b.owner.must(slices.Concat(readRequests(present), writeRequests(present))...)
	b.owner.expect(codeNoNode, slices.Concat(readRequests(missing), writeRequests(missing))...)
	b.super.must(slices.Concat(readRequests(b.chroot), writeRequests(b.chroot))...)

	// The refusal of a response that is too large must not reveal a size.
	b.owner.must(setRequest(present, string(make([]byte, 500_000))))
	b.stranger.expect(codeNoAuth, batchRequest(wireMultiRead, slices.Repeat([]wireRequest{getRequest(present)}, 1000)...))

	// A guard adds to the ACL of a znode, and ends at a slash.
	b.owner.must(createWith(b.chroot+"/private", "", zk.DigestACL(zk.PermAll, "other", "other")[0]))
	b.owner.expect(codeNoAuth, getRequest(b.chroot+"/private"))
	b.stranger.must(createRequest(b.chroot+"2"), getRequest(b.chroot+"2"))

	// A failed multi changes nothing outside the chroot.
	b.stranger.expect(codeNoAuth, batchRequest(wireMulti, deleteRequest(b.chroot+"2"), setRequest(present, "z")))
	b.stranger.must(deleteRequest(b.chroot + "2"))
}

func (b *boundary) checkWatches(*testing.T) {
	const persistent, recursive, anyType = 0, 1, 3
	present, missing, outside := b.chroot+"/present", b.chroot+"/missing", b.chroot+"2"
	for _, path := range []string{present, missing} {
		b.stranger.expect(codeNoAuth, wireRequest{wireExists, append(wireText(path), 1)},
			wireRequest{wireAddWatch, append(wireText(path), wireInt(persistent)...)}, wireRequest{wireAddWatch, append(wireText(path), wireInt(recursive)...)})
	}
	both := wireList(present, missing)
	for _, zxid := range [][]byte{make([]byte, 8), {0x7f, 0, 0, 0, 0, 0, 0, 0}} { // the first causes events at once, and the second sets watches
		b.stranger.must(wireRequest{wireSetWatches, slices.Concat(zxid, both, both, both)}, wireRequest{wireSetWatches2, slices.Concat(zxid, both, both, both, both, both)})
	}
	for _, path := range []string{present, missing} {
		watch := append(wireText(path), wireInt(anyType)...)
		b.stranger.expect(codeNoAuth, wireRequest{wireCheckWatches, watch}, wireRequest{wireRemoveWatches, watch})
		b.owner.expect(codeNoWatcher, wireRequest{wireRemoveWatches, watch})
	}
	everything := wireRequest{wireAddWatch, append(wireText("/"), wireInt(recursive)...)}
	b.stranger.must(everything)
	b.owner.must(everything)
	b.super.must(setRequest(present, "x"), createRequest(missing), deleteRequest(present), createRequest(outside))
	b.stranger.expectEvents(outside)
	b.owner.expectEvents(present, missing, present, outside)

	b.super.must(setRequest(guards.Path(b.chroot), guardLine("31", "successor")), setRequest(missing, "x"), deleteRequest(outside))
	b.owner.expectEvents(outside)
}

func (b *boundary) checkChroot(t *testing.T) {
	t.Helper()
	b.owner.must(deleteRequest(b.chroot + "/present"))
	b.expectNoDeleteContainer(t, b.chroot)
	for _, c := range []*caller{b.owner, b.stranger} {
		c.expect(codeNoAuth, deleteRequest(b.chroot), batchRequest(wireMulti, deleteRequest(b.chroot), createRequest(b.chroot)))
		c.expect(codeExists, createRequest(b.chroot))
	}
	b.super.must(deleteRequest(b.chroot))
	for _, c := range []*caller{b.owner, b.stranger} {
		c.expect(codeNoAuth, createRequest(b.chroot), wireRequest{wireCreateContainer, wireCreation(b.chroot, flagContainer)},
			batchRequest(wireMulti, checkRequest("/"), createRequest(b.chroot+"2"), createRequest(b.chroot), createRequest(b.chroot+"/below")))
	}
	b.super.expect(codeNoNode, getRequest(b.chroot+"2"), checkBatch(b.chroot))

	// An ACL without an ID makes ZooKeeper abandon a multi, whose delete must not stay pending.
	outer := b.chroot + "4"
	b.super.must(createRequest(outer), createRequest(outer+"/open"), createRequest(outer+"/app"), guardRequest(outer+"/app", guardLine("31", "owner")))
	broken := wireRequest{wireCreate, slices.Concat(wireText(outer+"/x"), wireText(""), wireInt(1), wireInt(31), wireText("world"), wireInt(-1), wireInt(0))}
	abandoned := batchRequest(wireMulti, deleteRequest(outer+"/open"), broken)
	b.stranger.submit(abandoned, deleteRequest(outer+"/open"), deleteRequest(outer))
	b.stranger.response(wireMulti)
	for _, want := range []int32{codeOK, codeNotEmpty} {
		if got, _ := b.stranger.response(wireDelete); got != want {
			t.Errorf("a delete after the abandoned multi has the code %d, want %d", got, want)
		}
	}

	// The name of a sequential znode is known only after ZooKeeper's check.
	parent := b.chroot + "3"
	b.super.must(createRequest(parent), guardRequest(parent+"/n0000000000", guardLine("31", "owner")))
	b.stranger.expect(codeNoAuth, wireRequest{wireCreate, wireCreation(parent+"/n", flagSequential)})
	b.super.must(createRequest(parent + "/n0000000000"))
}

func (b *boundary) checkNesting(t *testing.T) {
	t.Helper()
	inner, open, tenant := b.chroot+"/present/inner", b.chroot+"/open", b.member.callAs(t, "tenant:tenant")
	b.super.must(createRequest(inner), guardRequest(inner, guardLine("31", "tenant")), createRequest(open), guardRequest(open, "31 world anyone\n"))
	b.owner.expect(codeNoAuth, getRequest(inner), createRequest(inner+"/a"), deleteRequest(inner), wireRequest{wireCountChildren, wireText(b.chroot)})
	b.owner.expect(codeNotEmpty, deleteRequest(b.chroot+"/present"))
	tenant.must(slices.Concat(readRequests(inner), writeRequests(inner))...)
	tenant.expect(codeNoAuth, getRequest(b.chroot+"/present"), createRequest(b.chroot+"/other"))
	tenant.expect(codeExists, createRequest(b.chroot+"/present"), createRequest(inner))
	b.stranger.expect(codeNoAuth, createRequest(inner))
	b.stranger.must(slices.Concat(readRequests(open), writeRequests(open))...)
}

func (b *boundary) checkRoot(*testing.T) {
	outside := b.chroot + "2"
	b.super.must(createRequest(outside), guardRequest("/", "1 world anyone\n"))
	defer b.super.must(deleteRequest(guards.Path("/")))
	b.stranger.expect(codeNoAuth, setRequest("/", "x"), createRequest(b.chroot+"3"), createRequest(b.chroot), deleteRequest(outside))
	b.stranger.must(append(writeRequests(outside), getRequest("/"))...)
	b.owner.expect(codeExists, createRequest(b.chroot), wireRequest{wireCreate2, wireCreation(b.chroot, 0)}, batchRequest(wireMulti, createRequest(b.chroot)))
	b.owner.expect(codeNoAuth, wireRequest{wireCreate, wireCreation(b.chroot, flagSequential)})

	b.super.must(setRequest(guards.Path("/"), guardLine("31", "owner")), guardRequest("/zookeeper", ""))
	defer b.super.must(deleteRequest(guards.Path("/zookeeper")))
	b.stranger.expect(codeNoAuth, append(readRequests("/"), getRequest(""), wireRequest{wireGetChildren, wirePath("")})...)
	// These are the requests of the agent and of clients that follow the membership.
	b.stranger.must(wireRequest{wireSync, wireText("/")}, wireRequest{wireExists, wirePath("/zookeeper")}, checkBatch("/zookeeper"), getRequest("/zookeeper/config"))
}

func (b *boundary) checkRecords(t *testing.T) {
	t.Helper()
	record, quota := guards.Path(b.chroot), "/zookeeper/quota"+b.chroot
	b.super.must(createRequest(quota), createRequest(quota+"/zookeeper_stats"), createRequest("/zookeeper"+b.chroot[1:]))
	for _, c := range []*caller{b.owner, b.stranger} {
		for _, path := range []string{agentapi.GuardsPath, record, guards.Path("/missing")} {
			c.expect(codeNoAuth, slices.Concat(readRequests(path), writeRequests(path), []wireRequest{deleteRequest(path)})...)
		}
		c.expect(codeNoAuth, slices.Concat(writeRequests("/zookeeper"), writeRequests("/zookeeper/quota"), writeRequests(quota))...)
		c.expect(codeNoAuth, createRequest("/zookeeper"+b.chroot[1:]+"/zookeeper_limits"))
	}
	b.expectNoDeleteContainer(t, record)
	b.stranger.expect(codeNoAuth, readRequests(quota+"/zookeeper_stats")...)
	b.owner.must(readRequests(quota + "/zookeeper_stats")...)

	for _, malformed := range []string{"", "31 world", "all world anyone", "-1 world anyone", "32 world anyone", "31 world anyone\nx", "31 unknown anyone"} {
		b.super.must(setRequest(record, malformed))
		b.owner.expect(codeNoAuth, getRequest(b.chroot), setRequest(b.chroot, "x"))
	}
	b.super.must(setRequest(record, "1 ip 127.0.0.0/8"))
	b.stranger.must(getRequest(b.chroot))
	b.super.must(createRequest(agentapi.GuardsPath+"/%zz"), deleteRequest(record), deleteRequest(agentapi.GuardsPath+"/%zz"))
	b.stranger.must(deleteRequest(b.chroot+"/present"), deleteRequest(b.chroot))
}

// checkPendingRecords sends a write while the leader may not yet have committed a change of the record.
func (b *boundary) checkPendingRecords(t *testing.T) {
	t.Helper()
	record, present := guards.Path(b.chroot), b.chroot+"/present"
	zxidOf := func(stat []byte) []byte { return stat[8:16] }
	for round := range 100 {
		b.super.must(setRequest(record, guardLine("31", "owner")))
		b.super.submit(setRequest(record, guardLine("1", "owner")))
		b.owner.submit(setRequest(present, "x"))
		_, revoked := b.super.response(wireSetData)
		if code, written := b.owner.response(wireSetData); code == codeOK && bytes.Compare(zxidOf(written), zxidOf(revoked)) > 0 {
			t.Fatalf("round %d: the write %x follows the revocation %x", round, zxidOf(written), zxidOf(revoked))
		}
	}
	b.super.expect(codeNoNode, batchRequest(wireMulti, deleteRequest(record), checkRequest("/missing")))
	b.stranger.expect(codeNoAuth, setRequest(present, "x"))
}

func (b *boundary) checkListings(t *testing.T) {
	t.Helper()
	lock, outside := b.chroot+"/lock", b.chroot[:strings.Index(b.chroot, " ")]+"-visible"
	for _, path := range []string{lock, outside} {
		b.owner.must(wireRequest{wireCreate, wireCreation(path, flagEphemeral)}, wireRequest{wireGetData, append(wireText(path), 1)})
	}
	for _, word := range []string{"dump", "wchc", "wchp"} {
		conn, err := zkserver.Dial(t.Context(), b.member.Ports.Client)
		require.NoError(t, err)
		require.NoError(t, second(io.WriteString(conn, word)))
		text, _ := io.ReadAll(conn)
		if require.NoError(t, conn.Close()); bytes.Contains(text, []byte("/lock")) || !bytes.Contains(text, []byte(outside)) {
			t.Errorf("%s must list only the path outside the chroot:\n%s", word, text)
		}
	}
	for _, root := range []string{"/", ""} {
		b.stranger.expect(codeNoAuth, wireRequest{wireCountChildren, wireText(root)})
		b.super.must(wireRequest{wireCountChildren, wireText(root)})
	}
	b.stranger.must(wireRequest{wireCountChildren, wireText(outside)})
	expectEphemerals := func(c *caller, prefix string, want ...string) {
		if _, got := c.call(wireRequest{wireGetEphemerals, wireText(prefix)}); !bytes.Equal(got, wireList(want...)) {
			t.Errorf("got the ephemeral znodes %q, want %q", got, want)
		}
	}
	expectEphemerals(b.stranger, "/")
	expectEphemerals(b.owner, b.chroot, lock)
	b.super.must(setRequest(guards.Path(b.chroot), guardLine("31", "successor")))
	expectEphemerals(b.owner, "/", outside)
}

// checkExpiry waits until the leader has deleted unguarded znodes of the same kinds as two chroots.
func (b *boundary) checkExpiry(*testing.T) {
	for _, name := range []string{"guarded", "unguarded", "later"} {
		container, ttl := fmt.Sprint(b.chroot, name, "-container"), fmt.Sprint(b.chroot, name, "-ttl")
		if name == "guarded" {
			b.super.must(guardRequest(container, guardLine("31", "owner")), guardRequest(ttl, guardLine("31", "owner")))
			defer b.owner.must(getRequest(container), getRequest(ttl))
		}
		b.super.must(wireRequest{wireCreateContainer, wireCreation(container, flagContainer)}, createRequest(container+"/a"), deleteRequest(container+"/a"),
			wireRequest{wireCreateTTL, append(wireCreation(ttl, flagTTL), 0, 0, 0, 0, 0, 0, 0, 1)})
		for _, path := range []string{container, ttl} {
			b.member.eventually("the leader deletes "+path, func() bool {
				code, _ := b.super.call(getRequest(path))
				return name == "guarded" || code == codeNoNode
			})
		}
	}
}

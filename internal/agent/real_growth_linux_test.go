package agent

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/testtree"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

const leakPath = "/app/leak"

// startWithHeaps starts a member for each heap size in MiB.
func startWithHeaps(t *testing.T, spec realSpec, heaps ...int) []*realPod {
	t.Helper()
	spec.properties += "tickTime=2000\nsyncLimit=5\nmaxSessionTimeout=90000\nsnapCount=20000\nDigestAuthenticationProvider.superDigest=" + agentapi.SuperuserDigest(password) + "\n"
	spec.shell = `cd "${0%/*}"; export SERVER_JVMFLAGS="-Xmx$(cat heap)m -XX:+ExitOnOutOfMemoryError -XX:-UseSerialGC -XX:+UseG1GC"`
	all := spec.configure(t, len(heaps))
	for i, m := range all {
		m.write("heap", fmt.Sprint(heaps[i]), 0o600)
	}
	form(all)
	all[0].create("/app")
	all[0].create(leakPath)
	return all
}

func (m *realPod) restartWithHeap(mib int) {
	m.t.Helper()
	m.Stop()
	m.write("heap", fmt.Sprint(mib), 0o600)
	m.launch()
	m.awaitServing()
}

func leaked(n int) string { return fmt.Sprintf("%s/item-%06d", leakPath, n) }

// untilRefused sends pipelined requests until one is refused, and returns how many succeeded.
func untilRefused(t *testing.T, concurrency int, request func(n int) error) int {
	t.Helper()
	var accepted atomic.Int32
	err := testtree.Repeat(t.Context(), math.MaxInt32, concurrency, func(n int) error {
		err := request(n)
		if err == nil {
			accepted.Add(1)
		}
		return err
	})
	expectRefused(t, "the last request", err)
	return int(accepted.Load())
}

func expectRefused(t *testing.T, what string, err error) {
	t.Helper()
	if !errors.Is(err, zk.ErrAPIError) {
		t.Fatalf("%s: got %v, want a refusal", what, err)
	}
}

// expectSameData waits until all members report one estimate and one limit, and checks that none has crashed or diverged.
func expectSameData(all []*realPod) (usage *agentapi.TreeUsage) {
	all[0].t.Helper()
	all[0].eventually("all members report the same estimate and limit", func() bool {
		usage = nil
		return !slices.ContainsFunc(all, func(m *realPod) bool {
			state, _ := m.state()
			previous := usage
			usage = state.Tree
			return usage == nil || (previous != nil && (usage.Data != previous.Data || usage.DataLimit != previous.DataLimit))
		})
	})
	expectNoCrash(all)
	return usage
}

func expectNoCrash(all []*realPod) {
	all[0].t.Helper()
	for _, m := range all {
		if output := m.allOutput(); m.Exited() || strings.Contains(output, "java.lang.OutOfMemoryError") || strings.Contains(output, "Digests are not matching") {
			m.t.Fatalf("zk-%d has failed:\n%s", m.ordinal, m.Tail())
		}
	}
}

func TestRealGrowthIsRefusedWhileTheEnsembleServes(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	for _, release := range zkserver.Sample(zkserver.Releases) {
		t.Run(release, func(t *testing.T) {
			all := startWithHeaps(t, realSpec{release: release}, 96, 96, 96)
			client, data := inMode(all, "follower").connect(), make([]byte, 10_000)
			ownACL := zk.DigestACL(zk.PermAll, "old", "secret")
			require.NoError(t, second(client.Create("/own", nil, 0, append(ownACL, anyone...))))
			accepted := untilRefused(t, 200, func(n int) error { return second(client.Create(leaked(n), data, 0, anyone)) })
			if _, stat, err := client.Exists(leakPath); err != nil || int(stat.NumChildren) != accepted {
				t.Fatalf("got %+v, %v, want %d children", stat, err, accepted)
			}
			untilRefused(t, 1, func(int) error { return second(client.Create(leakPath+"/last-", nil, zk.FlagSequence, anyone)) })
			usage := all[0].awaitTree("it is full", func(u *agentapi.TreeUsage) bool { return u.Data.Value > u.DataLimit-1000 }).Tree
			if usage.Data.Value > usage.DataLimit || usage.Data.Path != leakPath {
				t.Errorf("got %+v", usage)
			}
			inMode(all, "leader").awaitTree("it reports the refusal", func(u *agentapi.TreeUsage) bool { return u.Refusing })

			expectRefused(t, "a larger value", second(client.Set(leaked(0), make([]byte, 11_000), -1)))
			expectRefused(t, "a new ACL", second(client.SetACL(leaked(0), slices.Concat(ownACL, zk.DigestACL(zk.PermAll, "new", "secret")), -1)))
			expectRefused(t, "a large ephemeral znode", second(client.Create("/large", data, zk.FlagEphemeral, anyone)))
			expectRefusedMultisToChangeNothing(t, client, data)
			require.NoError(t,
				second(client.SetACL("/own", append(zk.DigestACL(zk.PermAll, "new", "secret"), anyone...), -1)),
				second(client.Multi(&zk.CreateRequest{Path: "/app/item", Data: data, Acl: anyone}, &zk.DeleteRequest{Path: leaked(1), Version: -1})),
			)

			expectBoundedReserves(t, inMode(all, "leader"))
			require.NoError(t, second(client.Create("/lock", nil, zk.FlagEphemeral, anyone)))

			// The follower replays the refusals, and is too far behind for anything but a snapshot.
			behind := inMode(all, "follower")
			behind.Stop()
			client = inMode(slices.DeleteFunc(slices.Clone(all), func(m *realPod) bool { return m == behind }), "leader").connect()
			require.NoError(t, testtree.Repeat(t.Context(), 1000, 50, func(n int) error { return second(client.Set(leaked(2+n), data, -1)) }))
			behind.launch()
			behind.awaitServing()
			inMode(all, "leader").restartWithHeap(96)
			expectSameData(all)

			// A former leader takes a snapshot without a restart, and has no room for two trees.
			paused := inMode(all, "leader")
			others := slices.DeleteFunc(slices.Clone(all), func(m *realPod) bool { return m == paused })
			require.NoError(t, second(paused.connect().Set(leaked(0), data, -1)))
			paused.signalServer(syscall.SIGSTOP)
			client = others[0].connect()
			require.NoError(t, testtree.Repeat(t.Context(), 1000, 50, func(n int) error { return second(client.Set(leaked(2+n), data, -1)) }))
			paused.signalServer(syscall.SIGCONT)
			paused.eventually("it follows", func() bool { return paused.Exited() || paused.Status().Mode == "follower" })
			expectSameData(all)

			client = behind.connect()
			expectRefused(t, "a create after an election", second(client.Create("/new", data, 0, anyone)))
			require.NoError(t, testtree.Repeat(t.Context(), 500, 50, func(n int) error { return client.Delete(leaked(2+n), -1) }))
			require.NoError(t, second(client.Create("/new", data, 0, anyone)))
			inMode(all, "leader").awaitTree("it has room", func(u *agentapi.TreeUsage) bool { return !u.Refusing })
			expectSameData(all)
		})
	}
}

// expectBoundedReserves needs a full ensemble.
func expectBoundedReserves(t *testing.T, m *realPod) {
	t.Helper()
	client := m.connect()
	defer client.Close()
	expect := func(what string, least, most int, request func(n int) error) {
		t.Helper()
		if got := untilRefused(t, 1, request); got < least || got > most {
			t.Errorf("the reserve held %d %s, want %d to %d", got, what, least, most)
		}
	}
	container := func(n int) string { return fmt.Sprint("/app/container-", n) }
	expect("containers", 500, 2000, func(n int) error { return second(client.CreateContainer(container(n), nil, zk.FlagContainer, anyone)) })
	lock := func(client *zk.Conn) (string, error) {
		return client.Create(container(0)+"/lock-", nil, zk.FlagEphemeral|zk.FlagSequence, anyone)
	}
	expect("locks of one session", 300, 700, func(int) error { return second(lock(client)) })

	other := m.connect()
	defer other.Close()
	claim, err := lock(other)
	require.NoError(t, err)
	expectRefused(t, "a persistent znode in place of a lock",
		second(other.Multi(&zk.DeleteRequest{Path: claim, Version: -1}, &zk.CreateRequest{Path: "/result", Acl: anyone})))
	expect("locks of another session", 1, 450, func(int) error { return second(lock(other)) })

	require.NoError(t, client.AddAuth("digest", []byte("super:"+password)))
	expect("znodes of the superuser", 100, 1000, func(n int) error { return second(client.Create(fmt.Sprint("/app/chroot-", n), nil, 0, anyone)) })
}

// expectRefusedMultisToChangeNothing sends them among accepted writes to the same znode, whose version the leader must keep.
func expectRefusedMultisToChangeNothing(t *testing.T, client *zk.Conn, data []byte) {
	t.Helper()
	const rounds = 300
	require.NoError(t, testtree.Repeat(t.Context(), 2*rounds, 50, func(n int) error {
		if n%2 == 0 {
			return second(client.Set(leaked(0), data, -1))
		}
		results, err := client.Multi(&zk.SetDataRequest{Path: leaked(0), Data: data, Version: -1},
			&zk.CreateRequest{Path: "/refused", Data: data, Acl: anyone}, &zk.CheckVersionRequest{Path: "/", Version: -1})
		if !errors.Is(err, zk.ErrAPIError) || len(results) != 3 || results[0].Error != nil || !errors.Is(results[1].Error, zk.ErrAPIError) {
			return errors.Join(fmt.Errorf("the multi has the results %+v", results), err)
		}
		return nil
	}))
	require.NoError(t, second(client.Set(leaked(0), data, rounds)))
	if err := client.Delete("/refused", -1); !errors.Is(err, zk.ErrNoNode) {
		t.Fatalf("the znode of a refused multi exists: %v", err)
	}
}

func TestRealGrowthOfLargeLocksLeavesRoomForOthers(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	for name, leak := range map[string]func(owner, other *zk.Conn) int{
		"pipelined": func(owner, _ *zk.Conn) int {
			return untilRefused(t, 500, func(n int) error {
				return second(owner.Create(fmt.Sprint("/app/lock-", n), make([]byte, 4000), zk.FlagEphemeral, anyone))
			})
		},
		"grown by its owner":       func(owner, _ *zk.Conn) int { return growLocks(t, owner, owner) },
		"grown by another session": func(owner, other *zk.Conn) int { return growLocks(t, owner, other) },
	} {
		m := startWithHeaps(t, realSpec{release: zkserver.Newest}, 64)[0]
		client := m.connect()
		for _, size := range []int{100_000, 2000} {
			untilRefused(t, 1, func(int) error {
				return second(client.Create(leakPath+"/", make([]byte, size), zk.FlagSequence, anyone))
			})
		}
		leaks := leak(m.connect(), m.connect())
		locks := untilRefused(t, 1, func(int) error { return second(client.Create("/lock-", nil, zk.FlagEphemeral|zk.FlagSequence, anyone)) })
		if m.Stop(); leaks < 10 || locks < 100 {
			t.Errorf("%s: %d writes of the leak succeeded, and left room for %d locks", name, leaks, locks)
		}
	}
}

// growLocks returns how often the writer could make the owner's ephemeral znodes larger.
func growLocks(t *testing.T, owner, writer *zk.Conn) int {
	t.Helper()
	const znodes = 100
	for n := range znodes {
		require.NoError(t, second(owner.Create(leaked(n), nil, zk.FlagEphemeral, anyone)))
	}
	return untilRefused(t, 1, func(n int) error { return second(writer.Set(leaked(n%znodes), make([]byte, 4000*(1+n/znodes)), -1)) })
}

// The leader keeps two records for each delete until it has applied it, and paused followers delay that.
func TestRealGrowthLeavesRoomForPendingDeletes(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	const batch = 400 // too few for a large request
	fill := func(t *testing.T) (all []*realPod, leader *realPod, owners []*zk.Conn) {
		t.Helper()
		all = startWithHeaps(t, realSpec{release: zkserver.Newest, properties: "jute.maxbuffer.extrasize=16777216\n"}, 96, 96, 96)
		leader = inMode(all, "leader")
		for range 3 {
			owners = append(owners, leader.connect())
		}
		untilRefused(t, 4, func(n int) error {
			requests := make([]any, batch) // the client library's type
			for i := range requests {
				requests[i] = &zk.CreateRequest{Path: leaked(n*batch + i), Acl: anyone, Flags: zk.FlagEphemeral}
			}
			return second(owners[n%len(owners)].Multi(requests...))
		})
		return all, leader, owners
	}
	t.Run("multi", func(t *testing.T) {
		all, leader, _ := fill(t)
		multis := make([]exchange, 300)
		for n := range multis {
			deletes := make([]exchange, batch)
			for i := range deletes {
				deletes[i] = exchange{kind: wireDelete, body: append(wireText(leaked(n*batch+i)), wireInt(-1)...)}
			}
			multis[n] = multiOf(deletes...)
		}
		client := leader.pipeline(t)
		err := withoutFollowers(all, leader, func() error { return client.send(multis) }, func() error { pauseClient(readPause / 2); return nil })
		err = errors.Join(err, client.receive(multis))
		expectNoCrash(all)
		require.NoError(t, err)
	})
	t.Run("sessions that end while the quorum is lost", func(t *testing.T) {
		all, leader, owners := fill(t)
		require.NoError(t, withoutFollowers(all, leader, func() error {
			for _, owner := range owners {
				go owner.Close()
			}
			leader.eventually("it stops leading", func() bool { return !leader.serves() })
			return nil
		}))
		expectNoCrash(all)
		require.NoError(t, second(leader.connect().Set("/app", nil, -1)))
		expectSameData(all)
	})
}

func TestRealGrowthIsLimitedByTheSmallestVoter(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	all := startWithHeaps(t, realSpec{release: zkserver.Newest, observers: 1}, 96, 160, 160, 160)
	small, voters, data := all[0], all[:3], make([]byte, 10_000)
	grow := func(client *zk.Conn) error {
		return second(client.Create(leakPath+"/item-", data, zk.FlagSequence, anyone))
	}
	limit := expectSameData(voters).DataLimit
	all[3].awaitTree("the observer has no limit", func(u *agentapi.TreeUsage) bool { return u.DataLimit == 0 && !u.Refusing })

	// The other voters each restart while the smallest is down, and learn its limit from each other.
	small.Stop()
	for _, m := range voters[1:] {
		m.restartWithHeap(160)
		if got := expectSameData(voters[1:]).DataLimit; got != limit {
			t.Fatalf("the limit changed from %d to %d", limit, got)
		}
	}
	client := all[3].connect()
	untilRefused(t, 50, func(int) error { return grow(client) })

	// With less memory, the member is far above its limit. It still joins, and locks still work.
	small.restartWithHeap(92)
	voters[1].awaitTree("the limit has fallen", func(u *agentapi.TreeUsage) bool { return u.DataLimit < limit && u.Refusing })
	require.NoError(t, second(client.Create("/lock", nil, zk.FlagEphemeral, anyone)))
	expectSameData(voters)

	small.restartWithHeap(160)
	small.eventually("the data can grow", func() bool { return grow(client) == nil })
	voters[1].awaitTree("the limit has risen", func(u *agentapi.TreeUsage) bool { return u.DataLimit > limit && !u.Refusing })
}

func TestRealGrowthOfAnyShapeEndsBeforeTheHeap(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	for name, c := range map[string]struct {
		heap, bytes, batch, aclEntries, followers, atLeast int
		flags                                              int32
		jvm                                                string
	}{
		"1 kB":       {heap: defaultHeap >> 20, bytes: 1000, batch: 100, atLeast: 405_000}, // see docs/design/full.md
		"empty":      {heap: 128, batch: 500, atLeast: 300_000},
		"Serial":     {heap: 96, bytes: 1000, batch: 100, atLeast: 50_000, jvm: "-XX:-UseG1GC -XX:+UseSerialGC"},
		"400 kB":     {heap: 128, bytes: 400_000, batch: 1, atLeast: 190},
		"600 kB":     {heap: 128, bytes: 600_000, batch: 1, followers: 2, atLeast: 95},
		"10 MB":      {heap: defaultHeap >> 20, bytes: 10_000_000, batch: 1, followers: 2, atLeast: 40, jvm: "-Djute.maxbuffer=10485760"},
		"ACLs":       {heap: 128, batch: 1, aclEntries: 100, atLeast: 5000},
		"ephemerals": {heap: 128, batch: 500, flags: zk.FlagEphemeral, atLeast: 100_000},
	} {
		t.Run(name, func(t *testing.T) {
			spec := realSpec{release: zkserver.Newest, properties: "jute.maxbuffer.extrasize=16777216\n", jvmFlags: c.jvm}
			all := startWithHeaps(t, spec, slices.Repeat([]int{c.heap}, 1+c.followers)...)
			m, data := all[0], make([]byte, c.bytes)
			client := zkserver.Connect(t, m.Addr, zk.WithMaxConnBufferSize(c.bytes+1<<20))
			znodes := c.batch * untilRefused(t, 8, func(n int) error {
				acl := slices.Clone(anyone)
				for i := range c.aclEntries {
					acl = append(acl, zk.DigestACL(zk.PermRead, fmt.Sprint(n, "-", i), "secret")...)
				}
				requests := make([]any, c.batch) // the client library's type
				for i := range requests {
					requests[i] = &zk.CreateRequest{Path: leaked(n*c.batch + i), Data: data, Acl: acl, Flags: c.flags}
				}
				return second(client.Multi(requests...))
			})
			if t.Log(znodes, "znodes"); znodes < c.atLeast {
				t.Errorf("want at least %d znodes", c.atLeast)
			}
			// These writes cause a snapshot, unless the values are large.
			err := testtree.Repeat(t.Context(), min(20_000, 300_000_000/(c.bytes+1)), 32, func(n int) error {
				return second(client.Set(leaked(n%(znodes/2)), data, -1))
			})
			if err != nil {
				t.Fatalf("%v\n%s", err, m.Tail())
			}
			m.awaitTree("it names the subtree", func(u *agentapi.TreeUsage) bool { return u.Data.Path == leakPath })
			client.Close()
			if c.flags == zk.FlagEphemeral {
				m.awaitTree("the session has ended", func(u *agentapi.TreeUsage) bool { return u.Znodes < 10 })
			}
			m.restartWithHeap(c.heap)
			m.expectNode("/app")
			expectSameData(all)
		})
	}
}

func TestRealGrowthOfASessionEndsBeforeTheRecordLimit(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	const recordLimit, pathBytes = 1<<20 - 1 + 1024, 1000
	all := startWithHeaps(t, realSpec{release: zkserver.Sample(zkserver.Releases)[0], properties: "jute.maxbuffer.extrasize=1024\n"}, 96, 96, 96)
	client, other := inMode(all, "follower").connect(), all[0].connect()
	create := func(client *zk.Conn, name string) error {
		return second(client.Create(name, nil, zk.FlagEphemeral, anyone))
	}
	long := func(n int) string { return leaked(n) + strings.Repeat("é", (pathBytes-len(leaked(n))-1)/2) + "x" }
	accepted := untilRefused(t, 100, func(n int) error { return create(client, long(n)) })
	if want := recordLimit / (pathBytes + 4); accepted < want-100 || accepted > want {
		t.Errorf("the session has %d znodes, want about %d", accepted, want)
	}
	untilRefused(t, 1, func(n int) error { return create(client, long(10_000+n)) })
	untilRefused(t, 1, func(n int) error { return create(client, fmt.Sprint("/", n)) })
	require.NoError(t, create(other, long(20_000)), client.Delete(long(0), -1), create(client, long(0)), second(client.Create("/kept", nil, 0, anyone)))

	client.Close()
	for _, m := range all {
		if _, stat, err := m.connect().Exists(leakPath); err != nil || stat.NumChildren != 1 || m.Logged("Unreasonable length") {
			t.Fatalf("zk-%d: got %+v, %v\n%s", m.ordinal, stat, err, m.Tail())
		}
	}
	inMode(all, "follower").restartWithHeap(96)
	expectSameData(all)
}

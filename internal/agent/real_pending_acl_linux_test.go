package agent

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

func withReaders(acl []zk.ACL, count int) []zk.ACL {
	acl = slices.Clone(acl)
	for n := range count {
		acl = append(acl, zk.ACL{Perms: zk.PermRead, Scheme: "digest", ID: fmt.Sprint(n, ":x")})
	}
	return acl
}

// For each pending change, ZooKeeper copies the ACL of the znode or its parent. The copies of each transaction here would exceed the heap.
func TestRealGrowthOfPendingChangesIgnoresLongACLs(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	const changes, parent = 5000, "/long"
	acl := withReaders(anyone, 5000)
	var creations, writes []exchange
	for n := range changes {
		path := fmt.Sprint(parent, "/", n)
		creations = append(creations, exchange{kind: wireCreate, body: wireCreation(path, zk.FlagEphemeral), size: 4 + len(path)})
		writes = append(writes, writeOf(parent, 0))
	}
	for _, release := range zkserver.Sample(zkserver.Releases) {
		t.Run(release, func(t *testing.T) {
			all := startWithHeaps(t, realSpec{release: release}, 64, 64, 64)
			leader := inMode(all, "leader")
			admin, owner := leader.connect(), openPipeline(t, leader.Ports.Client, nil, shortSession)
			require.NoError(t, second(admin.Create(parent, nil, 0, acl)))
			err := errors.Join(owner.run(0, multiOf(creations...), multiOf(writes...)), owner.Close())
			expectNoCrash(all)
			require.NoError(t, err)
			leader.eventually("the session expires", func() bool {
				expectNoCrash(all)
				_, stat, err := admin.Exists(parent)
				return err == nil && stat.NumChildren == 0 && stat.Version == changes
			})
		})
	}
}

// ZooKeeper replaces the scheme auth with the client's identities, so a small request can become a very large transaction.
func TestRealGrowthOfACLsEndsBeforeTheRecordLimitAndTheHeap(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	for _, release := range zkserver.Sample(zkserver.Releases) {
		// Each operation has 20 kB. The heap has room for more than the first record limit, and for less than the second.
		for _, c := range []struct{ extraSize, fits, exceeds int }{{1024, 52, 53}, {16 << 20, 120, 10_000}} {
			t.Run(fmt.Sprint(release, "/extrasize=", c.extraSize), func(t *testing.T) {
				all := startWithHeaps(t, realSpec{release: release, properties: fmt.Sprintf("jute.maxbuffer.extrasize=%d\n", c.extraSize)}, 96, 96, 96)
				client := inMode(all, "follower").connect()
				require.NoError(t, client.AddAuth("digest", []byte(strings.Repeat("u", 20_000)+":password")))
				create := func(znodes int) ([]zk.MultiResponse, error) {
					requests := make([]any, znodes) // the client library's type
					for n := range requests {
						requests[n] = &zk.CreateRequest{Path: leaked(n), Acl: zk.AuthACL(zk.PermAll)}
					}
					defer expectNoCrash(all)
					return client.Multi(requests...)
				}
				results, err := create(c.exceeds)
				expectRefused(t, "the large multi", err)
				expectRefused(t, "its first operation, so that none is logged", results[0].Error)
				require.NoError(t, second(create(c.fits)))
				expectSameData(all)
			})
		}
	}
}

// Older releases pass the former ACL from one pending change to the next, so it applies for as long as a client keeps writing.
func TestRealWritesAreCheckedAgainstAPendingACL(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	for _, release := range zkserver.Sample(zkserver.Releases) {
		t.Run(release, func(t *testing.T) {
			all := realSpec{release: release}.start(t, 3)
			leader := inMode(all, "leader")
			var requests []exchange
			for _, readers := range []int{0, 100} { // the leader shares a long ACL between changes
				path := fmt.Sprint("/readers-", readers)
				require.NoError(t, second(leader.connect().Create(path, nil, 0, withReaders(anyone, readers))))
				readOnly := wireACL(withReaders(zk.WorldACL(zk.PermRead), readers)...)
				requests = append(requests,
					writeOf(path, 0),
					exchange{kind: wireSetACL, body: slices.Concat(wireText(path), readOnly, wireInt(-1)), size: statBytes},
					exchange{kind: wireSetData, body: writeOf(path, 0).body, code: codeNoAuth},
					exchange{kind: wireCreate, body: wireCreation(path+"/child", 0), code: codeNoAuth})
			}
			requests = append(requests, // ZooKeeper keeps the root's pending changes under two names
				exchange{kind: wireCreate, body: wireCreation("/before", 0), size: 4 + len("/before")},
				exchange{kind: wireSetACL, body: slices.Concat(wireText("/"), wireACL(zk.WorldACL(zk.PermRead)...), wireInt(-1)), size: statBytes},
				exchange{kind: wireCreate, body: wireCreation("/after", 0), code: codeNoAuth},
				exchange{kind: wireDelete, body: append(wireText("/before"), wireInt(-1)...), code: codeNoAuth},
				exchange{kind: wireCreate, body: wireCreation("/before/child", 0), size: 4 + len("/before/child")})
			client := leader.pipeline(t)
			require.NoError(t, withoutFollowers(all, leader, func() error { return client.send(requests) }), client.receive(requests))
		})
	}
}

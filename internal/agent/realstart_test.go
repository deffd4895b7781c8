package agent

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
)

// TestRealServersBeginWithBackups saves the tree of a real server while it serves, and starts
// another one from it, of its own release and of the newest. It runs where ZK_REAL_STARTS=1 is
// set, as hack/e2e.sh does.
func TestRealServersBeginWithBackups(t *testing.T) {
	if os.Getenv("ZK_REAL_STARTS") == "" {
		t.Skip("starts real servers: set ZK_REAL_STARTS=1")
	}
	newest := zkserver.Releases[len(zkserver.Releases)-1]
	for _, release := range zkserver.AllReleases {
		t.Run(release, func(t *testing.T) {
			from := newKeeper(t, "", nil)
			from.launch(release, "")
			client := from.connect()
			for i := range 50 {
				from.must(second(client.Create(fmt.Sprintf("/kept-%d", i), bytes.Repeat([]byte("x"), i), 0, zk.WorldACL(zk.PermAll))))
			}
			from.must(second(client.Create("/lock", nil, zk.FlagEphemeral, zk.WorldACL(zk.PermAll))))
			old := from.session(0, session{})
			if old = from.session(0, old); old.Timeout <= 0 {
				t.Fatalf("a client cannot go on with its session: %+v", old)
			}
			code, saved := from.asks(http.MethodGet, "", password, http.NoBody)
			if code != http.StatusOK {
				t.Fatalf("%d: %s", code, saved)
			}
			from.must(second(client.Create("/later", nil, 0, zk.WorldACL(zk.PermAll))))

			for _, next := range []string{release, newest} {
				to := newKeeper(t, "", awaited)
				if result, _ := to.volumes.prepare(t.Context(), to.Options); !result.AwaitsBackup {
					t.Fatal("the member does not wait for a backup")
				}
				if code, answer := to.asks(http.MethodPut, "", password, bytes.NewReader(saved)); code != http.StatusOK {
					t.Fatalf("%d: %s", code, answer)
				}
				server := to.launch(next, "db.autocreate=false\n")
				begins := to.connect()
				for i := range 50 {
					if data, _, err := begins.Get(fmt.Sprintf("/kept-%d", i)); err != nil || len(data) != i {
						t.Errorf("/kept-%d has %d bytes: %v", i, len(data), err)
					}
				}
				for _, gone := range []string{"/lock", "/later"} {
					if _, _, err := begins.Get(gone); !errors.Is(err, zk.ErrNoNode) {
						t.Errorf("%s is there, or %v", gone, err)
					}
				}
				// Clients of the ensemble that was saved have seen much since, and come now.
				const seen = 0x900000000
				if now := to.session(seen, old); now.Timeout != 0 {
					t.Errorf("a session of before is not over: %+v", now)
				}
				if now := to.session(seen, session{}); now.Timeout <= 0 {
					t.Errorf("a client of before gets no new session: %+v", now)
				}
				if server.Logged("is not covering the snapshot digest zxid") || server.Logged("Digests are not matching") {
					t.Errorf("the server says that its files do not fit together\n%s", server.Tail())
				}
			}
		})
	}
}

func second[T any](_ T, err error) error { return err }

// launch starts a server on the volumes of a member.
func (k *keeper) launch(release, more string, flags ...string) *zkserver.Server {
	k.Helper()
	p := zkserver.FreePorts(k.TB)
	k.clientAddr, k.checkWrite = net.JoinHostPort("127.0.0.1", strconv.Itoa(p.Client)), new(zkclient.Client).ProveCommit
	config := fmt.Sprintf("dataDir=%s\ndataLogDir=%s\ntickTime=500\ninitLimit=20\nsyncLimit=10\nmaxSessionTimeout=600000\nstandaloneEnabled=false\n"+
		"admin.enableServer=false\npreAllocSize=64\n4lw.commands.whitelist=srvr\nserver.1=127.0.0.1:%d:%d;127.0.0.1:%d\n%s",
		k.DataDir, k.LogDir, p.Quorum, p.Election, p.Client, more)
	server := zkserver.Launch(k.TB, zkserver.Jars(k.TB, release), filepath.Dir(k.DataDir), config, 1, flags...)
	zkserver.Await(k.TB, time.Minute, "the server serves", func() bool { return zkserver.HasSession(k.Context(), p.Client) }, server)
	return server
}

type quiet struct{}

func (quiet) Printf(string, ...any) {}

func (k *keeper) connect() *zk.Conn {
	k.Helper()
	client, _, err := zk.Connect([]string{k.clientAddr}, 5*time.Minute, zk.WithLogger(quiet{}))
	k.must(err)
	k.Cleanup(client.Close)
	return client
}

// session is what a client shows to go on after it lost its connection.
type session struct {
	Timeout  int32 // in ms: 0 for a session that is over, -1 where the server hung up
	ID       int64
	Length   int32
	Password [16]byte
}

// session asks for a session, or for one that a client has already. A server hangs up on
// whoever has seen more than it has.
func (k *keeper) session(seen int64, old session) session {
	k.Helper()
	conn, err := new(net.Dialer).DialContext(k.Context(), "tcp", k.clientAddr)
	k.must(err)
	defer conn.Close()
	k.must(conn.SetDeadline(time.Now().Add(10 * time.Second)))
	old.Timeout, old.Length = 600_000, 16
	k.must(binary.Write(conn, binary.BigEndian, struct {
		Length, Protocol int32
		Seen             int64
		session
	}{44, 0, seen, old}))
	var answer struct {
		Length, Protocol int32
		session
	}
	if err := binary.Read(conn, binary.BigEndian, &answer); err != nil {
		return session{Timeout: -1}
	}
	return answer.session
}

// Package realensemble runs ensembles of real servers whose files a test can change.
package realensemble

import (
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// Password is the superuser's password on a [Member].
const Password = "test-password"

// Member is an unmodified server of an ensemble on loopback, without an agent.
type Member struct {
	*zkserver.Server
	// Name is like that of a Pod, Addr is for clients, and Files is the version-2 directory.
	Name, Addr, Files string

	tb     testing.TB
	port   int
	launch func() *zkserver.Server
}

// New returns an ensemble once all of its members serve.
func New(tb testing.TB, release string, count int) (members []*Member) {
	tb.Helper()
	config := "tickTime=2000\ninitLimit=30\nsyncLimit=15\nstandaloneEnabled=false\nadmin.enableServer=false\npreAllocSize=64\nforceSync=no\n" +
		"extendedTypesEnabled=true\nDigestAuthenticationProvider.superDigest=" + agentapi.SuperuserDigest(Password) + "\n"
	servers := make([]string, count)
	for i := range count {
		p, folder := zkserver.FreePorts(tb), tb.TempDir()
		servers[i] = fmt.Sprintf("server.%d=127.0.0.1:%d:%d;127.0.0.1:%d\n", i+1, p.Quorum, p.Election, p.Client)
		members = append(members, &Member{
			Name: fmt.Sprint("zk-", i), Addr: fmt.Sprint("127.0.0.1:", p.Client), Files: folder + "/data/version-2", tb: tb, port: p.Client,
			launch: func() *zkserver.Server {
				return zkserver.Launch(tb, zkserver.Jars(tb, release), folder, config+strings.Join(servers, "")+"dataDir="+folder+"/data\n", i+1)
			},
		})
	}
	StartAll(members...)
	return members
}

// StartAll starts stopped members, and waits until they serve.
func StartAll(members ...*Member) {
	for _, m := range members {
		m.Server = m.launch()
	}
	for _, m := range members {
		m.awaitSession()
	}
}

// KillAll kills members once they have applied all transactions.
func KillAll(members ...*Member) {
	for _, m := range members {
		m.awaitSession()
	}
	for _, m := range members {
		_ = m.Command.Process.Kill()
		<-m.Done
	}
}

func (m *Member) awaitSession() {
	zkserver.Await(m.tb, 3*time.Minute, m.Name+" serves", func() bool { return zkserver.HasSession(m.tb.Context(), m.port) }, m.Server)
}

// Connect returns a client that is closed with the test.
func (m *Member) Connect() *zk.Conn {
	client, _, err := zk.Connect([]string{m.Addr}, 40*time.Second, zk.WithLogger(log.New(io.Discard, "", 0)))
	if err != nil {
		m.tb.Fatal(err)
	}
	m.tb.Cleanup(client.Close)
	return client
}

// NewestSnapshot returns the content of the newest snapshot of any member. A new leader writes one.
func NewestSnapshot(members ...*Member) (content []byte, zxid int64) {
	for _, m := range members {
		folder, err := zkfiles.ReadFolder(os.DirFS(m.Files))
		if n := len(folder.Snapshots); n > 0 && int64(folder.Snapshots[n-1].Zxid) >= zxid {
			zxid = int64(folder.Snapshots[n-1].Zxid)
			content, err = os.ReadFile(filepath.Join(m.Files, folder.Snapshots[n-1].String()))
		}
		if err != nil {
			m.tb.Fatal(err)
		}
	}
	return content, zxid
}

// SetSnapshot replaces the snapshots from a zxid on of a stopped member. If the content is newer than
// the zxid, the result is that of a snapshot that was written during the changes in between.
func (m *Member) SetSnapshot(content []byte, zxid int64) {
	folder, err := zkfiles.ReadFolder(os.DirFS(m.Files))
	for _, snapshot := range folder.Snapshots {
		if int64(snapshot.Zxid) >= zxid {
			err = errors.Join(err, os.Remove(filepath.Join(m.Files, snapshot.String())))
		}
	}
	if err = errors.Join(err, os.WriteFile(fmt.Sprintf("%s/snapshot.%x", m.Files, zxid), content, 0o600)); err != nil {
		m.tb.Fatal(err)
	}
}

package agent

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agent/prepare"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/ports"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

const password = "correct-horse"

// keeper is a member that serves backups.
type keeper struct {
	testing.TB
	*Agent
}

// newKeeper creates a member with its mounts and a server's files.
func newKeeper(tb testing.TB, files string, formation map[string]string) *keeper {
	tb.Helper()
	root := tb.TempDir()
	commits := func(context.Context, string) error { return nil }
	config := Config{backupAddr: ports.Address(tb), clientAddr: ports.Address(tb), Options: prepare.Options{
		PodName: "zk-0", PodUID: "pod", IDOffset: 1, HostSuffix: "zk-servers.ns.svc", DataDir: root + "/data", LogDir: root + "/log",
		ConfigDir: root + "/config", FormationDir: root + "/formation", MembersDir: root + "/members", SuperuserDir: root + "/superuser", StateDir: root + "/state",
	}}
	k := &keeper{tb, &Agent{Config: config, launcher: config.newLauncher(), checkWrite: commits}}
	for _, folder := range []string{"data", "log", "members", "state"} {
		k.must(os.MkdirAll(filepath.Join(root, folder), 0o700))
	}
	mounted := map[string]string{"config/zoo.cfg": "tickTime=2000\nextendedTypesEnabled=true\n", "superuser/digest": agentapi.SuperuserDigest(password)}
	for key, value := range formation {
		mounted["formation/"+key] = value
	}
	for name, text := range mounted {
		k.must(os.MkdirAll(filepath.Dir(filepath.Join(root, name)), 0o700))
		k.must(os.WriteFile(filepath.Join(root, name), []byte(text), 0o600))
	}
	if files != "" {
		k.must(os.CopyFS(root+"/data/version-2", os.DirFS(files)))
		k.must(os.CopyFS(root+"/log/version-2", os.DirFS(files)))
	}
	k.must(k.serveBackups(tb.Context()))
	return k
}

func (k *keeper) must(err error) {
	k.Helper()
	if err != nil {
		k.Fatal(err)
	}
}

// mockSrvr starts a mock server that responds to srvr.
func (k *keeper) mockSrvr(mode string, zxid zkfiles.Zxid) {
	k.Helper()
	ports.Serve(k.TB, k.clientAddr, func(conn net.Conn) {
		_, _ = io.ReadFull(conn, make([]byte, 4))
		_, _ = fmt.Fprintf(conn, "Zookeeper version: 3.9.5-x, built on today\nZxid: %s\nMode: %s\n", zxid, mode)
	})
}

// asks sends an authenticated request and returns the response.
func (k *keeper) asks(method, query, password string, body io.Reader) (int, []byte) {
	k.Helper()
	request, err := http.NewRequestWithContext(k.Context(), method, "http://"+k.backupAddr+agentapi.BackupPath+"?"+query, body)
	k.must(err)
	request.SetBasicAuth(agentapi.Superuser, password)
	response, err := http.DefaultClient.Do(request)
	k.must(err)
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	k.must(err)
	return response.StatusCode, answer
}

const realFiles = "../../zkfiles/testdata/3.9.5"

// awaited is the formation record of an ensemble that begins with a backup.
var awaited = map[string]string{
	agentapi.FormationStateKey: string(agentapi.FormationClosed), agentapi.FormationDataKey: agentapi.FormationBackup,
	agentapi.FormationServersKey: "server.1=zk-0.zk-servers.ns.svc:2888:3888:participant;0.0.0.0:2181\n",
}

// A leader's backup bootstraps another ensemble, and is accepted only once.
func TestBackupAndRestore(t *testing.T) {
	t.Parallel()
	from, to := newKeeper(t, realFiles, nil), newKeeper(t, "", awaited)
	from.mockSrvr("leader", 0x200000004)
	code, saved := from.asks(http.MethodGet, "history=true", password, http.NoBody)
	if code != http.StatusOK || !bytes.Contains(saved, []byte(`"zxid": "0x200000004"`)) {
		t.Fatalf("%d: %.300s", code, saved)
	}
	take := func() (int, []byte) {
		return to.asks(http.MethodPut, "to=0x100000009", password, bytes.NewReader(saved))
	}
	if code, answer := take(); code != http.StatusConflict {
		t.Errorf("before the member has looked at its volumes: %d: %s", code, answer)
	}
	prepared := func() prepare.Result {
		result, _ := to.volumes.prepare(context.WithoutCancel(t.Context()), to.Options) // the result shows whether it waits
		return result
	}
	if !prepared().AwaitsBackup {
		t.Fatal("the member does not wait for a backup")
	}
	if code, answer := to.asks(http.MethodPut, "", password, strings.NewReader("nonsense")); code != http.StatusUnprocessableEntity {
		t.Errorf("what is no backup: %d: %s", code, answer)
	}
	if code, answer := take(); code != http.StatusOK || !bytes.Contains(answer, []byte(`{"zxid":"0x100000009"}`)) {
		t.Errorf("%d: %s", code, answer)
	}
	if code, answer := take(); code != http.StatusConflict {
		t.Errorf("a second time: %d: %s", code, answer)
	}
	if result := prepared(); result.AwaitsBackup || result.Blank {
		t.Errorf("the member does not begin with it: %+v", result)
	}
}

// Only the leader knows the committed zxid, and only the superuser may read data.
func TestBackupRequiresTheLeaderAndTheSuperuser(t *testing.T) {
	t.Parallel()
	follower, lost := newKeeper(t, realFiles, nil), newKeeper(t, realFiles, nil)
	follower.mockSrvr("follower", 0x200000004)
	for name, c := range map[string]struct {
		of              *keeper
		query, password string
		code            int
		mockSrvr        string
	}{
		"of a follower":                     {follower, "", password, http.StatusConflict, "is not the leader"},
		"of a server that does not run":     {lost, "", password, http.StatusConflict, "connection refused"},
		"of the disk of a member":           {newKeeper(t, realFiles, nil), "uncommitted=true", password, http.StatusOK, `"uncommitted": true`},
		"with another password":             {follower, "uncommitted=true", "guess", http.StatusUnauthorized, "superuser"},
		"without any password":              {follower, "uncommitted=true", "", http.StatusUnauthorized, "superuser"},
		"where no super user is mounted":    {newKeeperWithoutSuperuser(t), "uncommitted=true", "", http.StatusUnauthorized, "superuser"},
		"of a leader that was cut off":      {partitioned(t), "", password, http.StatusConflict, "the write check failed"},
		"where the log has not come so far": {lagging(t), "", password, http.StatusConflict, "zxid 0x200000fff is committed, but"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if code, answer := c.of.asks(http.MethodGet, c.query, c.password, http.NoBody); code != c.code || !strings.Contains(string(answer), c.mockSrvr) {
				t.Errorf("%d: %.300s", code, answer)
			}
		})
	}
}

func newKeeperWithoutSuperuser(t *testing.T) *keeper {
	t.Helper()
	k := newKeeper(t, realFiles, nil)
	k.must(os.Remove(filepath.Join(k.SuperuserDir, agentapi.Digest)))
	return k
}

// partitioned is a member that still reports itself as leader, but has lost its followers.
func partitioned(t *testing.T) *keeper {
	t.Helper()
	k := newKeeper(t, realFiles, nil)
	k.mockSrvr("leader", 0x200000004)
	k.checkWrite = func(context.Context, string) error { return context.DeadlineExceeded }
	return k
}

// The readable part of a disk is backed up, even if the server exits meanwhile.
func TestBackupSavesTheReadablePartOfACorruptDisk(t *testing.T) {
	t.Parallel()
	k := newKeeper(t, realFiles, nil)
	log := filepath.Join(k.LogDir, "version-2", "log.200000001")
	text, err := os.ReadFile(log)
	k.must(err)
	text[len(text)/8]++ // in the middle of its records
	k.must(os.WriteFile(log, text, 0o600))
	code, saved := k.asks(http.MethodGet, "uncommitted=true&version=3.9.5", password, http.NoBody)
	if code != http.StatusOK || !bytes.Contains(saved, []byte(`"damage": "log.200000001, offset `)) || !bytes.Contains(saved, []byte(`"version": "3.9.5"`)) {
		t.Errorf("%d: %.500s", code, saved)
	}
	k.uncommittedBackupMu.Lock()
	ended := make(chan struct{})
	go func() {
		k.awaitUncommittedBackup(t.Context())
		close(ended)
	}()
	select {
	case <-ended:
		t.Error("the member ends while its disk is saved")
	case <-time.After(50 * time.Millisecond):
	}
	k.uncommittedBackupMu.Unlock()
	<-ended
}

// lagging is a leader whose disk lacks what its quorum has committed.
func lagging(t *testing.T) *keeper {
	t.Helper()
	k := newKeeper(t, realFiles, nil)
	k.mockSrvr("leader", 0x200000fff)
	return k
}

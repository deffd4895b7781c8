package plugin

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/backupfile"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// backupArchive returns a backup as a member sends it.
func backupArchive(t *testing.T) []byte {
	t.Helper()
	files := os.DirFS("../../zkfiles/testdata/3.9.5")
	cut, err := zkfiles.PlanCut(files, files, 0x200000004)
	if err != nil {
		t.Fatal(err)
	}
	var text bytes.Buffer
	if err := backupfile.Write(&text, backupfile.Manifest{Member: "zk-1", Version: "3.9.5", Time: time.Date(2026, 12, 20, 10, 0, 0, 0, time.UTC)}, cut); err != nil {
		t.Fatal(err)
	}
	return text.Bytes()
}

// serveBackup starts the backup port of each agent. The second member is the leader, and the first accepts
// a restore.
func (d *fixture) serveBackup(pods *fakePods, saved []byte) (received *bytes.Buffer) {
	d.Helper()
	superuser := workload.Superuser{Password: "correct-horse"}
	received = &bytes.Buffer{}
	for i := range pods.backups {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			name, password, _ := r.BasicAuth()
			switch {
			case name != agentapi.Superuser || password != superuser.Password:
				http.Error(w, "who are you?", http.StatusUnauthorized)
			case r.Method == http.MethodPut && i == 0:
				received.Reset()
				if _, err := io.Copy(received, r.Body); err != nil {
					d.Error(err)
				}
				fmt.Fprint(w, `{"zxid":"0x200000004"}`)
			case r.Method == http.MethodGet && i == 1:
				_, _ = w.Write(saved)
			default:
				http.Error(w, "this member does not lead", http.StatusConflict)
			}
		}))
		d.Cleanup(server.Close)
		pods.backups[i] = strings.TrimPrefix(server.URL, "http://")
	}
	for _, name := range []string{"zk", "next"} {
		e := &v1alpha1.ZooKeeperEnsemble{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name}}
		secret := workload.SuperuserSecret(e, superuser)
		secret.OwnerReferences = nil
		d.must(d.Create(d.Context(), secret))
	}
	return received
}

func TestBackup(t *testing.T) {
	d := newFixture(t)
	pods, saved, folder := d.startMembers(), backupArchive(t), t.TempDir()
	d.serveBackup(pods, saved)
	d.now = time.Date(2026, 12, 20, 10, 0, 0, 0, time.UTC)
	for _, older := range []string{"zk-20261218-100000.tar.gz", "zk-20261219-100000.tar.gz", "zk-old-20261201-100000.tar.gz", "zk-notes.tar.gz"} {
		d.must(os.WriteFile(filepath.Join(folder, older), nil, 0o600))
	}
	d.must(os.Mkdir(filepath.Join(folder, "zk-20261217-100000"), 0o700)) // an unpacked backup
	// The status names another leader, as it does for a while after an election.
	got := d.run("", "backup zk --keep=2 -o "+folder)
	path := filepath.Join(folder, "zk-20261220-100000.tar.gz")
	written, err := os.Stat(path)
	if err != nil || got.code != exitOK ||
		!strings.HasPrefix(got.out, fmt.Sprintf("%s: %.1f KiB, the tree of 0x200000004 at 2026-12-20T10:00:00Z\n", path, float64(written.Size())/1024)) {
		t.Fatalf("%v: %+v", err, got)
	}
	file, err := os.Open(path)
	d.must(err)
	defer file.Close()
	plain, err := gzip.NewReader(file)
	d.must(err)
	if text, err := io.ReadAll(plain); err != nil || !bytes.Equal(text, saved) {
		t.Errorf("another backup is kept: %v", err)
	}
	entries, err := os.ReadDir(folder)
	d.must(err)
	var names []string
	for _, entry := range entries {
		names = append(names, entry.Name())
	}
	if want := "zk-20261217-100000 zk-20261219-100000.tar.gz zk-20261220-100000.tar.gz zk-notes.tar.gz zk-old-20261201-100000.tar.gz"; strings.Join(names, " ") != want {
		t.Errorf("the folder has %v", names)
	}

	clockBehind := filepath.Join(folder, "zk-20200101-000000.tar.gz")
	d.now = time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	if got := d.run("", "backup zk --keep=3 -o "+folder); got.code != exitOK || strings.Contains(got.out, "deleted") {
		t.Errorf("where the clock is behind: %+v", got)
	}
	d.must(os.Remove(clockBehind))
	d.now = time.Date(2026, 12, 20, 10, 0, 0, 0, time.UTC)

	if got := d.run("", "backup zk -o -"); got.code != exitOK || !strings.HasPrefix(got.out, "\x1f\x8b") || !strings.HasPrefix(got.err, "-: ") {
		t.Errorf("to standard output: %d, %q", got.code, got.err)
	}
	for line, want := range map[string]string{
		"backup zk -o " + path:                   "exists",
		"backup zk --keep=1 -o " + folder + "/x": "--keep takes",
		"backup zk --member=zk-9":                "has no such member",
		"backup zk --member=zk-2 -o " + folder:   "zk-2: this member does not lead",
	} {
		if got := d.run("", line); got.code != exitFailed || !strings.Contains(got.err, want) {
			t.Errorf("%s: exit status %d: %s", line, got.code, got.err)
		}
	}
	d.now = d.now.Add(time.Hour)
	d.serveTruncatedBackup(pods, saved)
	if got := d.run("", "backup zk -o "+folder); got.code != exitFailed || !strings.Contains(got.err, "not whole") {
		t.Errorf("half of a backup: %+v", got)
	}
	if now, err := os.ReadDir(folder); err != nil || len(now) != len(entries) {
		t.Errorf("half of a backup is left: %v, %v", now, err)
	}
}

// serveTruncatedBackup makes the leader abort in the middle of a backup.
func (d *fixture) serveTruncatedBackup(pods *fakePods, saved []byte) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write(saved[:len(saved)/2])
		panic(http.ErrAbortHandler)
	}))
	d.Cleanup(server.Close)
	pods.backups[1] = strings.TrimPrefix(server.URL, "http://")
}

func TestRestore(t *testing.T) {
	d := newFixture(t)
	pods, saved := d.startMembers(), backupArchive(t)
	received := d.serveBackup(pods, saved)
	path := filepath.Join(t.TempDir(), "zk.tar.gz")
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, err := w.Write(saved)
	d.must(err)
	d.must(w.Close())
	d.must(os.WriteFile(path, compressed.Bytes(), 0o600))

	next := &v1alpha1.ZooKeeperEnsemble{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "next"}}
	next.Spec.Version, next.Spec.Bootstrap.From = "3.8.6", v1alpha1.BootstrapBackup
	d.must(d.Create(t.Context(), next))
	restore := "restore next -f " + path
	for line, want := range map[string]string{
		restore:                               "next runs 3.8.6, which is older: set spec.version to 3.9.5",
		"restore zk -f " + path:               "does not wait for a backup",
		"restore zk -f " + path + " --to=now": "is neither a zxid",
		"restore zk -f backup_test.go":        "is no backup",
		"restore zk":                          "name either a backup with -f",
	} {
		if got := d.run("", line); got.code != exitFailed || !strings.Contains(got.err, want) {
			t.Errorf("%s: exit status %d: %s", line, got.code, got.err)
		}
	}
	next.Spec.Version = "3.9.5"
	d.must(d.Update(t.Context(), next))
	if got := d.run("", restore+" --timeout=3s"); got.code != exitFailed || !strings.Contains(got.err, "did not start within 3s") {
		t.Errorf("before the first member waits: %+v", got)
	}
	waits := next.DeepCopy()
	next.Status.ObservedGeneration = next.Generation
	next.Status.Conditions = []metav1.Condition{{
		Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonBackupAwaited, LastTransitionTime: metav1.Now(),
	}}
	d.must(d.Status().Patch(t.Context(), next, client.MergeFrom(waits)))
	got := d.run("", restore+" --to=0x200000004")
	if got.code != exitOK || !strings.Contains(got.out, "default/next: next-0 has the tree of 0x200000004") || !bytes.Equal(received.Bytes(), saved) {
		t.Errorf("%d bytes were sent: %+v", received.Len(), got)
	}
	cutShort := filepath.Join(t.TempDir(), "short.tar.gz")
	d.must(os.WriteFile(cutShort, compressed.Bytes()[:compressed.Len()/2], 0o600))
	if got := d.run("", "restore next -f "+cutShort); got.code != exitFailed || !strings.Contains(got.err, cutShort+" cannot be read: unexpected EOF") {
		t.Errorf("of a file that was cut off: %+v", got)
	}
	// The data directory of any server is accepted.
	got = d.run("", "restore next -f ../../zkfiles/testdata/3.8.6")
	if got.code != exitOK || !bytes.Contains(received.Bytes(), []byte(`"zxid": "0x200000011"`)) || !bytes.Contains(received.Bytes(), []byte("version-2/snapshot.0\x00")) {
		t.Errorf("of a folder %d bytes were sent: %+v", received.Len(), got)
	}
	d.must(d.Delete(t.Context(), &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "next-superuser"}}))
	if got := d.run("", restore); got.code != exitFailed || !strings.Contains(got.err, `"next-superuser" not found`) {
		t.Errorf("without the Secret: %+v", got)
	}
}

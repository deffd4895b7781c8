package agent

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/treemodel"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

// damage changes a file in place.
type damage func(path string) error

func truncateTo(size int64) damage { return func(path string) error { return os.Truncate(path, size) } }

// cutLastRecord keeps the header, and the size of the padded file.
func cutLastRecord(path string) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return errors.Join(os.Truncate(path, int64(len(bytes.TrimRight(content, "\x00"))-5)), os.Truncate(path, int64(len(content))))
}

func overwriteAt(offset int64) damage {
	return func(path string) error {
		file, err := os.OpenFile(path, os.O_WRONLY, 0)
		if err != nil {
			return err
		}
		_, err = file.WriteAt([]byte("overwritten"), offset)
		return errors.Join(err, file.Close())
	}
}

// copyTruncate rotates a log as logrotate does with copytruncate.
func copyTruncate(path string) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	return errors.Join(os.WriteFile(path+".1", content, 0o600), os.Truncate(path, 0))
}

func (m *realPod) damageFiles(pattern string, change damage) {
	m.t.Helper()
	paths, err := filepath.Glob(pattern)
	if err != nil || len(paths) == 0 {
		m.t.Fatalf("nothing matches %s: %v", pattern, err)
	}
	for _, path := range paths {
		require.NoError(m.t, change(path))
	}
}

func (m *realPod) killAndLaunch() {
	m.signalServer(syscall.SIGKILL)
	m.awaitExit()
	m.launch()
}

func killAll(all []*realPod) {
	signalAll(syscall.SIGKILL, all...)
	for _, m := range all {
		<-m.Done
	}
}

// awaitLoaded returns the highest zxid that the running server has loaded from its own files.
func (m *realPod) awaitLoaded() uint64 {
	m.t.Helper()
	var match []string
	line := regexp.MustCompile(`highest zxid is 0x(\w+),`)
	m.eventually("it has loaded its data", func() bool { match = line.FindStringSubmatch(m.OutputFrom(0)); return match != nil })
	zxid, err := strconv.ParseUint(match[1], 16, 64)
	require.NoError(m.t, err)
	return zxid
}

func (m *realPod) expectNoDeletedFiles() {
	m.t.Helper()
	if m.Logged("saves its data again") {
		m.t.Fatalf("zk-%d reported a deleted file:\n%s", m.ordinal, m.Tail())
	}
}

// TestRealDeletedFilesIncludeDamagedFiles has one voter, so that only its own files can keep the data.
func TestRealDeletedFilesIncludeDamagedFiles(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	for _, release := range zkserver.Sample(zkserver.Releases) {
		t.Run(release, func(t *testing.T) {
			m := realSpec{release: release}.start(t, 1)[0]
			in := func(pattern string) func() string {
				return func() string { return m.path("data/version-2/" + pattern) }
			}
			closedLog := func() string { // each start opens a new log
				closed := m.newestLog()
				m.killAndLaunch()
				m.create("/after-" + filepath.Base(closed))
				// The election snapshot covers this log, so the server reports the damage only if it has read the log before.
				pauseClient(2 * time.Second)
				return closed
			}
			for i, c := range []struct {
				name   string
				files  func() string
				change damage
				stops  bool
			}{
				{name: "the open log, emptied", files: m.newestLog, change: truncateTo(0)},
				{name: "the open log, with a hole", files: m.newestLog, change: cutLastRecord},
				{name: "the open log, overwritten", files: m.newestLog, change: overwriteAt(40)},
				{name: "a closed log", files: closedLog, change: cutLastRecord},
				{name: "all logs, partly", files: in("log.*"), change: truncateTo(30)},
				{name: "all snapshots", files: in("snapshot.*"), change: overwriteAt(100)},
				{name: "all files, before a stop", files: in("*"), change: truncateTo(0), stops: true},
				{name: "copytruncate", files: m.newestLog, change: copyTruncate},
			} {
				t.Log(c.name)
				before, after := fmt.Sprint("/before-", i), fmt.Sprint("/after-", i)
				m.create(before)
				files := c.files()
				m.expectNoDeletedFiles()
				m.damageFiles(files, c.change)
				m.create(after)
				if c.stops {
					m.Stop()
					m.launch()
				} else {
					m.awaitDeleted(func(d agentapi.DeletedFiles) bool { return savedAgain(d) && d.Overwritten })
					m.killAndLaunch()
				}
				m.expectNode(before)
				m.expectNode(after)
				if left, _ := filepath.Glob(in("damaged.*")()); len(left) > 0 {
					t.Errorf("%s: %v remain", c.name, left)
				}
			}
		})
	}
}

// The log is so long that the server reaches its end only seconds after it has loaded it. No later zxid shows where it must end.
func TestRealDeletedFilesIncludeALogThatWasCutAfterTheStart(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	for _, release := range zkserver.Sample(zkserver.Releases) {
		for name, others := range map[string]int{"without a quorum": 0, "in a new epoch": 2} {
			t.Run(release+"/"+name, func(t *testing.T) {
				all := realSpec{release: release}.start(t, 3)
				m := inMode(all, "follower")
				client, data := m.connect(), make([]byte, znodeSize)
				zkserver.Create(t, client, "/filler")
				for range 200 {
					require.NoError(t, second(client.Set("/filler", data, -1)))
				}
				m.create("/last")
				killAll(all)
				peers := slices.DeleteFunc(all, func(member *realPod) bool { return member == m })
				running := peers[:others]
				for _, member := range running {
					member.launch()
				}
				for _, member := range running {
					member.create(fmt.Sprint("/after-", member.ordinal))
				}

				log := m.newestLog()
				m.launch()
				loaded := m.awaitLoaded()
				require.NoError(t, cutLastRecord(log))
				m.awaitDeleted(func(d agentapi.DeletedFiles) bool { return savedAgain(d) && d.File == log })

				killAll(running)
				m.killAndLaunch()
				if reloaded := m.awaitLoaded(); reloaded < loaded {
					t.Fatalf("the member's files end at zxid %#x, but had %#x", reloaded, loaded)
				}
				peers[0].launch()
				m.expectNode("/last")
			})
		}
	}
}

// Once the damaged log is renamed, the one before it is the last, but it need not reach the loaded zxid.
func TestRealDeletedFilesExcludeTheLogBeforeADamagedOne(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	all := realSpec{release: zkserver.Newest}.start(t, 3)
	m := inMode(all, "follower")
	m.create("/first")
	intact := m.newestLog()
	m.killAndLaunch()
	m.create("/second")
	m.create("/third")
	killAll(all)

	m.launch()
	loaded := strconv.FormatUint(m.awaitLoaded(), 16)
	obstacle := m.path("data/version-2/snapshot." + loaded + ".tmp")
	require.NoError(t, os.MkdirAll(obstacle+"/taken", 0o700))
	require.NoError(t, cutLastRecord(m.newestLog()))
	m.eventually("the snapshot has failed twice", func() bool { return strings.Count(m.allOutput(), "Snapshotting: 0x"+loaded+" ") >= 2 })
	require.NoError(t, os.RemoveAll(obstacle))
	m.awaitDeleted(savedAgain)
	if _, err := os.Stat(intact); err != nil {
		t.Errorf("the intact log: %v", err)
	}
}

// TestRealDeletedFilesExcludeUsableFiles keeps a snapshot that was only touched, and a log that ends as after a crash.
func TestRealDeletedFilesExcludeUsableFiles(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	m := realSpec{release: zkserver.Newest}.start(t, 1)[0]
	m.create("/kept")
	torn := m.newestLog()
	m.signalServer(syscall.SIGKILL)
	m.awaitExit()
	require.NoError(t, appendTornRecord(torn))
	m.launch()
	m.create("/after")

	require.NoError(t, os.Remove(m.newestLog()))
	m.awaitDeleted(savedAgain)
	if _, err := os.Stat(torn); err != nil {
		t.Errorf("the log with the incomplete record: %v", err)
	}

	// The new snapshot begins the epoch, and cannot be written while a folder has its temporary name.
	m.killAndLaunch()
	m.awaitServing()
	epoch, err := os.ReadFile(m.path("data/version-2/currentEpoch"))
	require.NoError(t, err)
	require.NoError(t, os.MkdirAll(m.path(fmt.Sprintf("data/version-2/snapshot.%s00000000.tmp/taken", epoch)), 0o700))
	var touched []string
	m.damageFiles(m.path("data/version-2/snapshot.*[^p]"), func(path string) error {
		touched = append(touched, path)
		return os.Chtimes(path, time.Time{}, time.Now().Add(-time.Hour))
	})
	m.awaitDeleted(cannotSave)
	for _, path := range touched {
		if _, err := os.Stat(path); err != nil {
			t.Errorf("a touched snapshot that has no replacement: %v", err)
		}
	}
}

// appendTornRecord adds the first bytes of a record to a log.
func appendTornRecord(path string) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	const header, start = 16, 20
	copy(content[len(bytes.TrimRight(content, "\x00")):], content[header:header+start])
	return os.WriteFile(path, content, 0o600)
}

func TestRealDeletedFilesIncludeLogsTruncatedUnderLoad(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	all := realSpec{release: zkserver.Newest}.start(t, 3)
	load := startWorkload(t, all, treemodel.Options{Rate: 200, Fill: 200})
	for _, m := range all {
		m.expectNoDeletedFiles()
		m.damageFiles(m.path("data/version-2/log.*"), truncateTo(1000))
	}
	for _, m := range all {
		m.awaitDeleted(savedAgain)
	}
	for _, m := range all {
		m.signalServer(syscall.SIGKILL)
	}
	for _, m := range all {
		m.awaitExit()
		m.launch()
	}
	for _, m := range all {
		m.awaitServing()
	}
	for _, m := range all {
		require.NoError(t, m.compare(load))
		m.expectNoDeletedFiles()
	}
}

func TestRealDeletedFilesIncludeATruncatedLogWithoutTheLauncher(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	m := realSpec{release: zkserver.Newest, unprotected: true, properties: "snapCount=200\n"}.start(t, 1)[0]
	m.create("/before")
	log := m.newestLog()
	require.NoError(t, os.Truncate(log, 0))
	m.create("/after")
	m.awaitDeleted(func(d agentapi.DeletedFiles) bool { return cannotSave(d) && d.File == log })
	startWorkload(t, []*realPod{m}, treemodel.Options{Rate: 200})
	m.awaitDeleted(func(d agentapi.DeletedFiles) bool { return !d.Unsaved })
	if _, err := os.Stat(log); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("%s was not removed: %v", log, err)
	}
	m.killAndLaunch()
	m.expectNode("/after")
}

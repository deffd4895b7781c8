package prepare

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/backup/backupfile"
	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/datadir/snappystream"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// thisGeneration is the data generation of the Pods in these tests.
const thisGeneration agentapi.DataGeneration = 1 << 20

// generationCase is the state of the disk and the records at a start in a later data generation.
type generationCase struct {
	twoVolumes bool
	disk       string // blank, granted, first, raised (of the first data generation, with epochs of this one), copied (beside this data generation's file), earlier, this, later
	formation  string // absent, first, later, or of this data generation: backup, survivor, moved (another zxid), joins (another founder)
	members    string // absent, first, this, later
	serving    bool
}

// generationFixture is a case on real directories, with the files of a real server.
type generationFixture struct {
	*diskDir
	generationCase generationCase
}

func (l *generationFixture) options() Options {
	o := l.diskDir.options()
	o.DataGeneration = thisGeneration
	return o
}

// realLast is where the real files end.
func realLast(t *testing.T) zkfiles.Zxid {
	t.Helper()
	last, err := zkfiles.FindLast(os.DirFS(realFiles), os.DirFS(realFiles), 1<<62)
	if err != nil {
		t.Fatal(err)
	}
	return last.Zxid
}

func newGenerationFixture(t *testing.T, root string, c generationCase) *generationFixture {
	t.Helper()
	l := &generationFixture{build(t, root, diskCase{twoVolumes: c.twoVolumes, ids: "equal", serving: c.serving}), c}
	files, dataGeneration := l.volumes(t), thisGeneration.String()
	maps.Copy(files, map[string]map[string]string{
		"first":    {"formation/state": "open", "formation/servers": first + self + third},
		"later":    {"formation/state": "closed", "formation/servers": first, "formation/life": (thisGeneration + 1).String()},
		"backup":   {"formation/data": "backup", "formation/servers": self, "formation/life": dataGeneration},
		"survivor": {"formation/data": "backup", "formation/servers": self, "formation/life": dataGeneration, "formation/survivor": realLast(t).String()},
		"moved":    {"formation/data": "backup", "formation/servers": self, "formation/life": dataGeneration, "formation/survivor": (realLast(t) - 1).String()},
		"joins":    {"formation/data": "backup", "formation/servers": first, "formation/life": dataGeneration},
	}[c.formation])
	if c.members != absent {
		files["members/membership"] = first + self + third + "version=200000000\n"
		files["members/life"] = map[string]string{"this": dataGeneration, "later": (thisGeneration + 1).String()}[c.members]
	}
	for path, content := range files {
		if err := errors.Join(os.MkdirAll(filepath.Dir(l.path(path)), 0o755), os.WriteFile(l.path(path), []byte(content), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	l.configure(t, withTTL) // the real files have TTL znodes
	return l
}

func (l *generationFixture) volumes(t *testing.T) map[string]string {
	t.Helper()
	files := map[string]string{}
	switch l.generationCase.disk {
	case "blank":
		return files
	case "granted":
		return map[string]string{l.logVolume() + "/initialize": ourMarker}
	case "raised", "this", "later":
		files[l.logVolume()+"/version-2/"+zkfiles.Name{Kind: zkfiles.Log, Zxid: zkfiles.Zxid(thisGeneration+1)<<32 | 1}.String()] = ""
	}
	if dataGeneration, has := map[string]agentapi.DataGeneration{"copied": thisGeneration, "earlier": thisGeneration - 1, "this": thisGeneration, "later": thisGeneration + 1}[l.generationCase.disk]; has {
		files["data/"+dataGenerationFile] = dataGeneration.String()
	}
	for name, content := range look(t, realFiles) {
		if parsed, ours := zkfiles.ParseName(name); ours && parsed.Kind == zkfiles.Log {
			files[l.logVolume()+"/version-2/"+name] = content
		} else if ours {
			files["data/version-2/"+name] = content
		}
	}
	files["data/version-2/currentEpoch"] = "2"
	files["data/conf/zoo.cfg.dynamic.200000000"] = first + self + third
	if l.generationCase.disk == "this" {
		files[fmt.Sprintf("data/conf/zoo.cfg.dynamic.%x00000000", uint32(thisGeneration+1))] = first + self + third
	}
	files["data/conf/"+proposedList] = first + self + third + "version=300000000\n"
	return files
}

func eachGenerationCase(do func(generationCase)) {
	var c generationCase
	for _, c.twoVolumes = range []bool{false, true} {
		for _, c.disk = range []string{"blank", "granted", "first", "raised", "copied", "earlier", "this", "later"} {
			for _, c.formation = range []string{absent, "first", "later", "backup", "survivor", "moved", "joins"} {
				for _, c.members = range []string{absent, "first", "this", "later"} {
					for _, c.serving = range []bool{false, true} {
						do(c)
					}
				}
			}
		}
	}
}

func (c generationCase) holdsData() bool { return c.disk != "blank" && c.disk != "granted" }

// outcome is the result of a start: waits, awaits (a backup), founds, joins or continues.
func (c generationCase) outcome() string {
	founder := c.members != "this" && slices.Contains([]string{"backup", "survivor", "moved"}, c.formation)
	switch {
	case c.formation == "later" || c.members == "later" || c.disk == "later":
		return "waits"
	case c.disk == "this":
		return "continues"
	case founder && c.formation == "backup":
		return "awaits"
	case founder && c.formation == "survivor" && c.holdsData():
		return "founds"
	case founder || (c.holdsData() && !c.serving) || (c.members != "this" && c.formation != "joins"):
		return "waits"
	default:
		return "joins"
	}
}

func outcomeOf(result Result, err error) string {
	_, waits := errors.AsType[*WaitError](err)
	switch {
	case waits && result.AwaitsBackup:
		return "awaits"
	case waits:
		return "waits"
	case err != nil || result.Granted:
		return fmt.Sprintf("%+v, %v", result, err)
	case result.Joiner && result.Blank:
		return "joins"
	case result.List == agentapi.FromFormation && !result.Joiner && !result.Blank:
		return "founds"
	default:
		return map[bool]string{true: "continues"}[result.List == agentapi.FromVolume]
	}
}

// keeps asserts that every data file still exists, in place or moved aside.
func (l *generationFixture) keeps(t *testing.T, before map[string]string) {
	t.Helper()
	after := look(t, l.root)
	for path, content := range before {
		aside := strings.Replace(path, dataVersion, dataVersion+beforeSuffix+thisGeneration.String(), 1)
		if strings.Contains(path, dataVersion) && after[path] != content && after[aside] != content {
			t.Fatalf("%+v: %s is lost", l.generationCase, path)
		}
	}
}

// expectCurrentGeneration asserts that a server would find no earlier data except the state at a transaction, or none for 0.
func (l *generationFixture) expectCurrentGeneration(t *testing.T, at zkfiles.Zxid) {
	t.Helper()
	files := look(t, l.root)
	for _, old := range []string{"data/conf/" + proposedList, "data/conf/zoo.cfg.dynamic.200000000", "data/version-2/currentEpoch", l.logVolume() + "/initialize"} {
		if _, there := files[old]; there {
			t.Fatalf("%+v: the server would read %s", l.generationCase, old)
		}
	}
	disk := l.options().InspectDisk()
	last, _ := zkfiles.ParseZxid(disk.Last)
	if files["data/"+dataGenerationFile] != thisGeneration.String()+"\n" || disk.Earlier || disk.Problem != "" || (last.Epoch() > uint32(thisGeneration)) != (at > 0) {
		t.Fatalf("%+v: the disk is from another generation: %+v", l.generationCase, disk)
	}
	if data, logs := l.options().Files(); at > 0 {
		if before, err := zkfiles.FindLast(data, logs, zkfiles.Zxid(thisGeneration)<<32); err != nil || before.Zxid != at {
			t.Fatalf("%+v: the generation begins with %s, want %s: %v", l.generationCase, before.Zxid, at, err)
		}
	}
}

// No server starts on a disk from another data generation, and such a disk is unchanged until the new generation exists.
func TestEveryDiskStateInEveryDataGeneration(t *testing.T) {
	t.Parallel()
	prereq.Slow(t, "prepares about 900 volumes")
	root := scratch(t)
	eachGenerationCase(func(c generationCase) {
		l := newGenerationFixture(t, root, c)
		before := look(t, root)
		got := outcomeOf(Run(t.Context(), l.options()))
		if got != c.outcome() {
			t.Fatalf("%+v: it %s, want: it %s", c, got, c.outcome())
		}
		l.keeps(t, before)
		_, moved := look(t, root)["data/"+dataVersion+beforeSuffix+thisGeneration.String()+"/currentEpoch"]
		switch {
		case got == "founds":
			l.expectCurrentGeneration(t, realLast(t))
		case got == "joins":
			l.expectCurrentGeneration(t, 0)
		case moved && (got != "waits" || !c.serving):
			t.Fatalf("%+v: data is moved aside while it %s", c, got)
		}
	})
}

// A Pod of the first data generation has no flag. It must not join a later generation.
func TestPodOfTheFirstDataGenerationStartsNoServerInALaterOne(t *testing.T) {
	t.Parallel()
	for _, c := range []generationCase{{disk: "first", formation: "joins", members: "first"}, {disk: "first", formation: absent, members: "this"}} {
		if got := outcomeOf(Run(t.Context(), newGenerationFixture(t, scratch(t), c).diskDir.options())); got != "waits" {
			t.Errorf("%+v: it %s", c, got)
		}
	}
}

func TestNewDataGenerationSurvivesEveryCrash(t *testing.T) {
	t.Parallel()
	root := scratch(t)
	for _, twoVolumes := range []bool{false, true} {
		for formation, at := range map[string]zkfiles.Zxid{"survivor": realLast(t), "backup": earlier, "joins": 0} {
			c, crashes := generationCase{twoVolumes: twoVolumes, disk: "first", formation: formation, members: "first", serving: true}, 0
			for ; ; crashes++ {
				l := newGenerationFixture(t, root, c)
				before := look(t, root)
				if err := l.begin(t, crashes); err == nil {
					break
				} else if !errors.Is(err, errCrash) {
					t.Fatalf("%+v: %v", c, err)
				}
				l.keeps(t, before)
				l.expectNoPartialTree(t)
				if err := l.begin(t, -1); err != nil {
					t.Fatalf("%+v: after a crash before change %d: %v", c, crashes, err)
				}
				l.keeps(t, before)
				l.expectCurrentGeneration(t, at)
			}
			if crashes < 6 {
				t.Errorf("%+v: there are only %d changes", c, crashes)
			}
		}
	}
}

// expectNoPartialTree fails if a server would load a partial tree as if it were complete.
func (l *generationFixture) expectNoPartialTree(t *testing.T) {
	t.Helper()
	data, logs := must(namesIn(l.path("data", dataVersion))), must(namesIn(l.path(l.logVolume(), dataVersion)))
	if (len(data) > 0 && len(logs) == 0) || slices.ContainsFunc(slices.Concat(data, logs), zkfiles.IsStray) {
		t.Fatalf("%+v: a server would read %v and %v", l.generationCase, data, logs)
	}
}

// begin starts a member, sends a backup if it waits for one, and crashes before the nth write.
func (l *generationFixture) begin(t *testing.T, n int) error {
	t.Helper()
	d := disk{before: func(string) error {
		if n--; n == -1 {
			return errCrash
		}
		return nil
	}}
	return l.beginWith(t, d, savedAt(t, savedLast), earlier)
}

// beginWith starts a member and, if it waits for a backup, restores one up to a transaction.
func (l *generationFixture) beginWith(t *testing.T, d disk, archive []byte, at zkfiles.Zxid) error {
	t.Helper()
	result, err := run(t.Context(), l.options(), d)
	if !result.AwaitsBackup {
		return err
	}
	received, err := receive(l.options(), d, bytes.NewReader(archive), backupfile.Point{Zxid: at}, time.Now())
	if err == nil {
		err = received.Install()
	}
	if err == nil {
		_, err = run(t.Context(), l.options(), d)
	}
	return err
}

func TestInvalidBackupKeepsTheExistingData(t *testing.T) {
	t.Parallel()
	l := newGenerationFixture(t, scratch(t), generationCase{twoVolumes: true, disk: "first", formation: "backup", members: "first"})
	if got := outcomeOf(Run(t.Context(), l.options())); got != "awaits" {
		t.Fatalf("it %s", got)
	}
	before, archive := look(t, l.root), savedAt(t, savedLast)
	if _, err := Receive(l.options(), bytes.NewReader(archive[:len(archive)/2]), backupfile.Point{}, time.Now()); err == nil || !maps.Equal(before, look(t, l.root)) {
		t.Errorf("half of a backup changes the disk: %v", err)
	}
}

func TestRestoreOnAFullVolumeChangesNothing(t *testing.T) {
	t.Parallel()
	full := disk{before: func(change string) error {
		if strings.Contains(change, receivedDir+"/log.") { // the snapshot is there by then
			return &os.PathError{Op: "write", Path: change, Err: syscall.ENOSPC}
		}
		return nil
	}}
	for _, formation := range []string{"backup", "survivor"} {
		l := newGenerationFixture(t, scratch(t), generationCase{twoVolumes: true, disk: "first", formation: formation, members: "first"})
		must(l.options().identify(disk{}))
		before := look(t, l.root)
		result, err := run(t.Context(), l.options(), full)
		if waits, is := errors.AsType[*WaitError](err); result.AwaitsBackup {
			_, err = receive(l.options(), full, bytes.NewReader(savedAt(t, savedLast)), backupfile.Point{}, time.Now())
		} else if !is || !strings.Contains(waits.Reason, "must copy 1 MiB") || !strings.Contains(waits.Reason, "spec.storage") {
			t.Errorf("the survivor does not wait for room: %v", err)
		}
		if after := look(t, l.root); !errors.Is(err, ErrNoSpace) || !maps.Equal(before, after) {
			t.Errorf("%s: %d files have become %d: %v", formation, len(before), len(after), err)
		}
		if err := l.begin(t, -1); err != nil {
			t.Errorf("%s: with room: %v", formation, err)
		}
	}
}

// A snapshot without its logs is inconsistent, and lacks later writes.
func TestRecoveryRequiresTheLogVolume(t *testing.T) {
	t.Parallel()
	l := newGenerationFixture(t, scratch(t), generationCase{twoVolumes: true, disk: "first", formation: "survivor", members: "first"})
	if err := errors.Join(os.RemoveAll(l.path("log")), os.Mkdir(l.path("log"), 0o755)); err != nil {
		t.Fatal(err)
	}
	before := look(t, l.path("data", dataVersion))
	if got := outcomeOf(Run(t.Context(), l.options())); got != "waits" || !maps.Equal(before, look(t, l.path("data", asidePrefix+"1"))) {
		t.Errorf("it %s, or its snapshots are not kept", got)
	}
	if disk := l.options().InspectDisk(); disk.Last != "" {
		t.Errorf("the disk is offered with %+v", disk)
	}
}

func TestInspectDiskReportsTheDataOnDisk(t *testing.T) {
	t.Parallel()
	if disk := newGenerationFixture(t, scratch(t), generationCase{disk: "blank", members: absent}).options().InspectDisk(); disk.Last != "" || disk.Problem != "" {
		t.Errorf("a blank disk holds %+v", disk)
	}
	l := newGenerationFixture(t, scratch(t), generationCase{twoVolumes: true, disk: "first", members: absent})
	o := l.options()
	if disk := o.InspectDisk(); disk.Last != realLast(t).String() || !disk.Earlier || disk.Time.IsZero() || !slices.Equal(disk.Voters, []int64{1, 2, 3}) {
		t.Errorf("the disk holds %+v", disk)
	}
	logs, stamp := must(filepath.Glob(l.path("log", dataVersion, "log.*"))), o.DiskFingerprint()
	damaged := must(os.ReadFile(logs[len(logs)-1]))
	damaged[40]++
	if err := os.WriteFile(logs[len(logs)-1], append(damaged, 0), 0o644); err != nil {
		t.Fatal(err)
	}
	if disk := o.InspectDisk(); disk.Problem == "" || disk.Last != "" || o.DiskFingerprint() == stamp {
		t.Errorf("a log is corrupt, but the survey reports %+v", disk)
	}
}

// A server saves the server list that it receives in an election, even if it has no data.
func TestNewServerListChangesFingerprintOnlyIfDiskHasData(t *testing.T) {
	t.Parallel()
	for disk, want := range map[string]bool{"blank": false, "first": true} {
		o := newGenerationFixture(t, scratch(t), generationCase{disk: disk, members: absent}).options()
		before := o.DiskFingerprint()
		list := filepath.Join(o.confDir(), "zoo.cfg.dynamic.900000000")
		if err := errors.Join(os.MkdirAll(o.confDir(), 0o700), os.WriteFile(list, []byte(first+third), 0o600)); err != nil {
			t.Fatal(err)
		}
		if changed := o.DiskFingerprint() != before; changed != want {
			t.Errorf("%s disk: the fingerprint changed: %t, want %t", disk, changed, want)
		}
	}
}

// A disk that cannot be listed may have data, so the report that it is empty must not be reused.
func TestListingErrorChangesFingerprintOfEmptyDisk(t *testing.T) {
	t.Parallel()
	o := newGenerationFixture(t, scratch(t), generationCase{disk: "blank", members: absent}).options()
	folder, empty := filepath.Join(o.DataDir, dataVersion), o.DiskFingerprint()
	if err := os.MkdirAll(folder, 0o700); err != nil {
		t.Fatal(err)
	}
	if got := o.DiskFingerprint(); got != empty {
		t.Errorf("an empty folder has the fingerprint %q, want that of a missing one, %q", got, empty)
	}
	// Permissions would not stop a test that runs as root.
	if err := errors.Join(os.Remove(folder), os.WriteFile(folder, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	if disk := o.InspectDisk(); disk.Problem == "" || o.DiskFingerprint() == empty {
		t.Errorf("the folder cannot be listed: the report is %+v and the fingerprint %q, want a problem and a new fingerprint", disk, o.DiskFingerprint())
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestASurvivorWithSnappySnapshotsIsRecovered(t *testing.T) {
	t.Parallel()
	l := newGenerationFixture(t, t.TempDir(), generationCase{disk: "first", formation: "survivor", members: "first"})
	names, _ := filepath.Glob(l.path("data/version-2/snapshot.*"))
	for _, name := range names {
		var stream bytes.Buffer
		content, err := os.ReadFile(name)
		if !bytes.HasPrefix(content, []byte("ZKSN")) {
			_ = os.Remove(name) // compressed with gzip
			continue
		}
		_, _ = snappystream.NewWriter(&stream).Write(content)
		if err := errors.Join(err, os.Remove(name), os.WriteFile(name+".snappy", stream.Bytes(), 0o644)); err != nil {
			t.Fatal(err)
		}
	}
	if result, err := Run(t.Context(), l.options()); err != nil || len(names) == 0 || outcomeOf(result, err) != "founds" {
		t.Errorf("with %d snapshots: %+v, %v", len(names), result, err)
	}
}

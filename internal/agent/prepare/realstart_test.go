package prepare

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/google/go-cmp/cmp"

	"github.com/zkensemble/zookeeper-operator/internal/backupfile"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/fourletter"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// TestRealServersStartAfterEveryCrash begins a life on the disk of a real server, and looks at the volumes
// as they are before each change. A server that is started on them without the agent loads the old tree,
// the new one or none. After the agent has run again, it leads alone with the new one. The test runs
// where ZK_REAL_STARTS=1 is set, as hack/e2e.sh does.
func TestRealServersStartAfterEveryCrash(t *testing.T) {
	if os.Getenv("ZK_REAL_STARTS") == "" {
		t.Skip("starts real servers: set ZK_REAL_STARTS=1")
	}
	for _, release := range zkserver.Releases {
		for name, twoVolumes := range map[string]bool{"one volume": false, "two volumes": true} {
			t.Run(release+"/"+name, func(t *testing.T) {
				m := newRealMember(t, release, twoVolumes)
				m.crashEverywhere("survivor", m.last)
				m.crashEverywhere("backup", m.saved)
				t.Logf("%d servers were started", 1+len(m.loaded)+len(m.led))
			})
		}
	}
}

// znode is what tells one state of a node from another.
type znode struct {
	Data string
	Stat zk.Stat
}

// tree is the znodes by their paths, without the root, and of /zookeeper only a quota.
type tree map[string]znode

// treeAt is the tree after a transaction.
type treeAt struct {
	tree
	zxid zkfiles.Zxid
}

// realMember is a member whose disk of the first life was written by a real server.
type realMember struct {
	*living
	t    *testing.T
	jars string

	old         string // a copy of that disk
	last, saved treeAt // where it ends, and an earlier state
	archive     []byte // a backup that has both

	// A server is started once for each content of the files that it reads.
	loaded map[string]tree
	led    map[string]tree
}

// alone is the server list of the member. Each server gets free ports in the place of these.
const alone = "server.2=127.0.0.1:2888:3888:participant;127.0.0.1:2181\n"

func newRealMember(t *testing.T, release string, twoVolumes bool) *realMember {
	t.Helper()
	m := &realMember{
		living: &living{diskDir: build(t, filepath.Join(scratch(t), "member"), diskCase{twoVolumes: twoVolumes})},
		t:      t, jars: zkserver.Jars(t, release), loaded: map[string]tree{}, led: map[string]tree{},
	}
	m.write(map[string]string{"formation/state": "open", "formation/servers": alone, "config/zoo.cfg": m.folders() +
		"tickTime=500\ninitLimit=20\nsyncLimit=10\nmaxSessionTimeout=600000\nsnapCount=20\nstandaloneEnabled=false\nreconfigEnabled=true\n"})
	m.check(second(Run(t.Context(), m.diskDir.options())))
	server := m.launch(look(t, m.root)["data/conf/zoo.cfg"])
	client, open := server.connect(), zk.WorldACL(zk.PermAll)
	m.check(second(client.Create("/lock", nil, zk.FlagEphemeral, open)))
	m.check(second(client.Create("/zookeeper/quota/kept-0", nil, 0, open)))
	for i := range 50 {
		m.check(second(client.Create(fmt.Sprintf("/kept-%d", i), []byte("first"), 0, open)))
	}
	zkserver.Await(t, time.Minute, "a snapshot has a part of the tree", func() bool {
		return len(must(filepath.Glob(m.path("data", dataVersion, "snapshot.1*")))) > 0
	}, server.Server)
	m.saved = treeAt{server.read(client), server.zxid()}
	m.check(second(client.Set("/kept-1", []byte("second"), -1)))
	m.check(client.Delete("/kept-2", -1))
	m.check(second(client.Create("/later", nil, 0, open)))
	m.last = treeAt{server.read(client), server.zxid()}
	server.kill() // so the session stays open
	client.Close()

	// It was one of three, and died while a list was proposed.
	m.write(map[string]string{
		"data/conf/zoo.cfg.dynamic.100000000": first + self + third,
		"data/conf/" + proposedList:           first + self + third + "version=200000000\n",
	})
	m.old = scratch(t)
	m.check(copyVolumes(m.old, m.root))
	data, logs := m.options().Files()
	var archive bytes.Buffer
	m.check(backupfile.Write(&archive, backupfile.Manifest{}, must(zkfiles.PlanHistory(data, logs, m.last.zxid))))
	m.archive = archive.Bytes()
	return m
}

// crashEverywhere begins a life with a state, from the member's own disk or from a backup.
func (m *realMember) crashEverywhere(source string, with treeAt) {
	m.t.Helper()
	want := maps.Clone(with.tree)
	delete(want, "/lock")
	m.write(map[string]string{
		"formation/state": "closed", "formation/data": "backup", "formation/life": thisLife.String(),
		"formation/survivor": map[string]string{"survivor": with.zxid.String()}[source],
	})
	m.putBack(m.old)
	before, crashes := look(m.t, m.root), m.crashes(with.zxid)
	for _, c := range crashes {
		m.putBack(c.volumes)
		if got := m.load(); len(got) > 0 && !maps.Equal(got, m.last.tree) && !maps.Equal(got, want) {
			m.t.Errorf("%s, dead %s: a server loads neither the old tree nor the new one (-old +got):\n%s", source, c.when, cmp.Diff(m.last.tree, got))
		}
		m.putBack(c.volumes)
		m.runAgent(disk{}, with.zxid)
		m.keeps(m.t, before)
		if diff := cmp.Diff(want, m.lead()); diff != "" {
			m.t.Errorf("%s, dead %s: the life begins with another tree (-want +got):\n%s", source, c.when, diff)
		}
	}
	if len(crashes) < 12 {
		m.t.Errorf("%s: there are only %d crashes", source, len(crashes))
	}
}

// realCrash is a copy of the volumes at the moment of a crash. Unlike an error, that tidies nothing up.
type realCrash struct{ when, volumes string }

// crashes lets the agent begin the life, and returns the volumes before each change, within each write, and at the end.
func (m *realMember) crashes(at zkfiles.Zxid) (all []realCrash) {
	copies := scratch(m.t)
	note := func(when string) string {
		all = append(all, realCrash{when, filepath.Join(copies, fmt.Sprint(len(all)))})
		return all[len(all)-1].volumes
	}
	m.runAgent(disk{before: func(change string) error {
		change = strings.Replace(change, m.root+"/", "", 1)
		err := copyVolumes(note("before "+change), m.root)
		if file, isWrite := strings.CutPrefix(change, "write "); isWrite {
			torn := note("within " + change)
			err = errors.Join(err, copyVolumes(torn, m.root), os.WriteFile(filepath.Join(torn, file), []byte("half of some"), 0o600))
		}
		return err
	}}, at)
	m.check(copyVolumes(note("at the end"), m.root))
	return all
}

// runAgent runs with a clock that stands still, so that the same work writes the same bytes.
func (m *realMember) runAgent(d disk, at zkfiles.Zxid) {
	synctest.Test(m.t, func(t *testing.T) {
		if err := m.beginWith(t, d, m.archive, at); err != nil {
			t.Fatal(err)
		}
	})
}

// load returns the tree of a server that is started on the data as it lies, and none where it refuses that.
func (m *realMember) load() tree {
	key := m.contentOf("/" + dataVersion + "/")
	if _, known := m.loaded[key]; !known {
		server := m.launch(m.folders() + "clientPort=2181\nmaxSessionTimeout=600000\n")
		defer server.kill()
		if m.loaded[key] = nil; !server.Logged(refusal) && !strings.Contains(server.ask(), noData) {
			client := server.connect()
			defer client.Close()
			m.loaded[key] = server.read(client)
		}
	}
	return m.loaded[key]
}

// lead returns the tree of the server that the agent has prepared, which has to lead alone in an epoch of this life.
func (m *realMember) lead() tree {
	key := m.contentOf("/"+dataVersion+"/", "/conf/", "/initialize")
	if _, known := m.led[key]; !known {
		base := must(zkfiles.ReadFolder(os.DirFS(m.path("data", dataVersion)))).Snapshots[0]
		server := m.launch(look(m.t, m.root)["data/conf/zoo.cfg"])
		defer server.kill()
		client := server.connect()
		defer client.Close()
		m.led[key] = server.read(client)
		list, _, err := client.Get("/zookeeper/config") // which came with the data, and named other ports
		m.check(err)
		leads := strings.Contains(server.ask(), "Mode: leader") && server.zxid().Epoch() > uint32(thisLife)
		if !leads || bytes.Count(list, []byte("server.")) != 1 || !bytes.Contains(list, []byte(server.address)) {
			m.t.Errorf("the server does not lead alone in this life:\n%s\n%s", list, server.ask())
		}
		// A server says so of any snapshot that ends at its name, since it replays only what is later.
		const uncovered = "is not covering the snapshot digest zxid "
		if server.Logged(uncovered) && !server.Logged(uncovered+base.Zxid.String()+",") || server.Logged("Digests are not matching") {
			m.t.Errorf("the server says that its files do not fit together\n%s", server.Tail())
		}
	}
	return m.led[key]
}

// contentOf is all files whose paths have one of some parts, as one text.
func (m *realMember) contentOf(parts ...string) string {
	files := map[string]string{}
	for name, content := range look(m.t, m.root) {
		for _, part := range parts {
			if strings.Contains(name, part) {
				files[name] = content
			}
		}
	}
	return fmt.Sprint(files) // in the order of the paths
}

// folders is the part of zoo.cfg that all servers have.
func (m *realMember) folders() string {
	return fmt.Sprintf("dataDir=%s\ndataLogDir=%s\ndb.autocreate=false\npreAllocSize=64\nadmin.enableServer=false\n4lw.commands.whitelist=srvr\n",
		m.path("data"), m.path(m.logVolume()))
}

func (m *realMember) write(files map[string]string) {
	for name, content := range files {
		m.check(os.WriteFile(m.path(name), []byte(content), 0o644))
	}
}

func (m *realMember) putBack(volumes string) { m.check(copyVolumes(m.root, volumes)) }

// copyVolumes replaces the volumes in one folder by those in another.
func copyVolumes(to, from string) (err error) {
	for _, volume := range []string{"data", "log"} {
		err = errors.Join(err, os.RemoveAll(filepath.Join(to, volume)), os.CopyFS(filepath.Join(to, volume), os.DirFS(filepath.Join(from, volume))))
	}
	return err
}

func (m *realMember) check(err error) {
	if m.t.Helper(); err != nil {
		m.t.Fatal(err)
	}
}

func second[T any](_ T, err error) error { return err }

// realServer runs on the volumes of a member.
type realServer struct {
	*zkserver.Server
	m       *realMember
	address string
}

const (
	// refusal is why a server ends that finds logs and no snapshot.
	refusal = "No snapshot found, but there are log entries"
	// noData is what a server says that finds neither. It lets no client in.
	noData = "Zxid: 0xffffffffffffffff"
)

// launch starts a server with its zoo.cfg beside the lists of the data volume, and waits until it serves or refuses.
func (m *realMember) launch(config string) realServer {
	p := zkserver.FreePorts(m.t)
	config = strings.NewReplacer(
		":2888:3888:", fmt.Sprintf(":%d:%d:", p.Quorum, p.Election), "2181\n", fmt.Sprintln(p.Client),
	).Replace(config)
	s := realServer{zkserver.Launch(m.t, m.jars, m.path("data"), config, 2), m, fmt.Sprint("127.0.0.1:", p.Client)}
	zkserver.Await(m.t, 2*time.Minute, "the server serves", func() bool {
		return s.Logged(refusal) || strings.Contains(s.askWithin(3*time.Second), "Mode: ") // one that starts may never answer
	}, s.Server)
	return s
}

func (s realServer) kill() {
	_ = s.Command.Process.Kill() // it may have ended by itself
	<-s.Done
}

// ask returns what the server says of itself, "" while it does not serve.
func (s realServer) ask() string { return s.askWithin(time.Minute) }

func (s realServer) askWithin(patience time.Duration) string {
	ctx, cancel := context.WithTimeout(s.m.t.Context(), patience)
	defer cancel()
	says, _ := fourletter.Ask(ctx, s.address, "srvr")
	return says
}

func (s realServer) zxid() zkfiles.Zxid {
	_, rest, _ := strings.Cut(s.ask(), "Zxid: ")
	text, _, _ := strings.Cut(rest, "\n")
	return must(zkfiles.ParseZxid(text))
}

func (s realServer) connect() *zk.Conn {
	client, _, err := zk.Connect([]string{s.address}, 5*time.Minute, zk.WithLogger(log.New(io.Discard, "", 0)))
	s.m.check(err)
	return client
}

func (s realServer) read(client *zk.Conn) tree {
	names, _, err := client.Children("/")
	s.m.check(err)
	nodes := tree{}
	for _, name := range append(names, "zookeeper/quota/kept-0") {
		data, stat, err := client.Get("/" + name)
		s.m.check(err)
		nodes["/"+name] = znode{string(data), *stat}
	}
	delete(nodes, "/zookeeper")
	return nodes
}

package loadmix

import (
	"fmt"
	"maps"
	"path"
	"strings"
	"sync"

	"github.com/go-zookeeper/zk"
)

const (
	// znodeCost and aclEntryCost are about the heap that each needs beside its path and data.
	znodeCost, aclEntryCost = 330, 200
	// region is G1's unit at the default heap. An array of more than half a region occupies a whole one.
	region = 1 << 20
	// fullPercent is the least share of the heap that the data must use for a refusal to be correct.
	fullPercent = 70
	// fullSession is the same for the ephemeral paths of one session: three quarters of the default record limit.
	fullSession = (17 << 20) * 3 / 4
)

// counters are the fields of a stat that count the writes to a znode.
type counters struct{ Version, ACLVersion, Children int }

// change is a write, and its effect if it is acknowledged.
type change struct {
	request
	counted string // the znode whose counters it changes
	adds    counters
	events  int // for a recursive watch
	heap    int
	// ephemeral is the size of its paths in the record that closes the session.
	ephemeral int
}

func dataCost(bytes int) int {
	if bytes > region/2 {
		return region
	}
	return bytes
}

func create(name string, data, flags int) change {
	c := change{
		request: request{opCreate, record{}.text(name).zeros(data).acl(1, "").int(flags)},
		counted: path.Dir(name), adds: counters{Children: 1}, events: 1, heap: znodeCost + 2*len(name) + dataCost(data),
	}
	if flags == zk.FlagEphemeral {
		c.ephemeral = 4 + len(name)
	}
	return c
}

func remove(name string, data int) change {
	return change{
		request: request{opDelete, record{}.text(name).int(anyVersion)},
		counted: path.Dir(name), adds: counters{Children: -1}, events: 1, heap: -znodeCost - 2*len(name) - dataCost(data),
	}
}

// rewrite keeps the size of the data.
func rewrite(name string, data int) change {
	return change{request: request{opSetData, record{}.text(name).zeros(data).int(anyVersion)}, counted: name, adds: counters{Version: 1}, events: 1}
}

// setACL counts the whole ACL, because ZooKeeper keeps a replaced one until it loads a snapshot.
func setACL(name string, entries int, owner string) change {
	return change{
		request: request{opSetACL, record{}.text(name).acl(entries, owner).int(anyVersion)},
		counted: name, adds: counters{ACLVersion: 1}, heap: entries * aclEntryCost,
	}
}

// batch returns the changes from first to first+count-1 as one request. They must have the same parent.
func batch(first, count int, each func(i int) change) change {
	if count == 1 {
		return each(first)
	}
	var all change
	parts := make([]request, count)
	for i := range parts {
		c := each(first + i)
		parts[i], all.counted = c.request, c.counted
		all.adds.Children += c.adds.Children
		all.events, all.heap, all.ephemeral = all.events+c.events, all.heap+c.heap, all.ephemeral+c.ephemeral
	}
	all.request = multi(opMulti, parts)
	return all
}

// model is the sum of the acknowledged writes.
type model struct {
	heap int // of each member

	mutex    sync.Mutex
	znodes   map[string]counters
	events   int // below watchedRoot
	refused  int
	used     int // the heap for the data, including the growth in progress
	peakUsed int
}

// write sends a change, and calls done with whether it was acknowledged or correctly refused. owned is the size
// of the session's ephemeral paths with this change.
func (m *model) write(s *session, c change, owned int, done func(acknowledged bool)) error {
	m.mutex.Lock()
	m.used += max(c.heap, 0)
	m.peakUsed = max(m.peakUsed, m.used) // a refusal can arrive after other clients have deleted their znodes
	m.mutex.Unlock()
	r := c.request
	c.body = nil // the handler would keep it in memory
	return s.send(r, func(got response) error {
		if c.op == opMulti {
			got.code = got.multiCode()
		}
		err := m.settle(c, got.code, owned)
		if err == nil && done != nil {
			done(got.code == codeOK)
		}
		return err
	})
}

func (m *model) settle(c change, result code, owned int) error {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	switch {
	case result == codeOK:
		m.used += min(c.heap, 0)
		m.add(c.counted, c.adds, c.events)
	case result != codeFull || c.heap <= 0:
		return fmt.Errorf("operation %d on %s: %w", c.op, c.counted, result)
	case m.peakUsed < m.heap/100*fullPercent && owned < fullSession:
		return fmt.Errorf("growth was refused with about %d MiB of data, and %d bytes of ephemeral paths", m.peakUsed>>20, owned)
	default:
		m.used -= c.heap
		m.refused++
	}
	return nil
}

func (m *model) add(name string, adds counters, events int) {
	old := m.znodes[name]
	m.znodes[name] = counters{old.Version + adds.Version, old.ACLVersion + adds.ACLVersion, old.Children + adds.Children}
	if strings.HasPrefix(name, watchedRoot) {
		m.events += events
	}
}

// endSessions removes the ephemeral children of a znode.
func (m *model) endSessions(parent string) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	count := m.znodes[parent].Children
	m.add(parent, counters{Children: -count}, count)
}

func (m *model) snapshot() (znodes map[string]counters, events int) {
	m.mutex.Lock()
	defer m.mutex.Unlock()
	return maps.Clone(m.znodes), m.events
}

// compare checks a member's tree. No write may be in progress.
func (m *model) compare(s *session) error {
	if err := s.sync(); err != nil {
		return err
	}
	znodes, _ := m.snapshot()
	delete(znodes, "/") // the agents write there too
	for name, want := range znodes {
		err := s.send(read(opExists, name, false), func(r response) error {
			if r.code != codeOK {
				return fmt.Errorf("%w: %s: %w", ErrWrongTree, name, r.code)
			}
			if got := r.stat(); got != want {
				return fmt.Errorf("%w: %s has %+v, want %+v", ErrWrongTree, name, got, want)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return s.sync()
}

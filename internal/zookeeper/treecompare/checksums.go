package treecompare

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient"
)

const (
	// scanMemory bounds the znodes of one scan for paths. More would save no time, because another scan of sums is cheaper.
	scanMemory = 16 << 20
	// nomineeBytes estimates the memory of a znode in that scan.
	nomineeBytes = 4 * entryOverhead
)

// ErrNoChecksums means that [Options.ChecksumsOnly] is set, and that a member has provided none.
var ErrNoChecksums = errors.New("not all members provide checksums")

// checksums finds the znodes that may differ from sums that the servers compute. Reads then confirm them, as in a walk.
//
// A difference makes its bucket unequal in every scan, and a client's write only in a scan that it overlaps.
// So a bucket that was equal once needs no further scan.
type checksums struct {
	*comparison
	scan    func(m *member, scan *zkclient.Scan) (int64, error)
	zxid    int64   // every member has applied it
	orphans []int64 // by member
}

// compareByChecksums returns [ErrNoChecksums] if the first scan fails, which leaves the comparison unchanged.
func (c *comparison) compareByChecksums(ctx context.Context, client *zkclient.Client) error {
	if slices.ContainsFunc(c.members, func(m *member) bool { return m.AgentAddr == "" }) {
		return ErrNoChecksums
	}
	s := &checksums{comparison: c, zxid: c.newestZxid(), orphans: make([]int64, len(c.members))}
	s.scan = func(m *member, scan *zkclient.Scan) (int64, error) {
		return client.Checksums(ctx, m.AgentAddr, c.Password, scan)
	}
	if err := c.each(func(_ int, m *member) error { return m.reader.CatchUp(s.zxid) }); err != nil {
		return err
	}
	buckets := make([]uint16, agentapi.ChecksumBuckets)
	for i := range buckets {
		buckets[i] = uint16(i)
	}
	unequal, znodes, err := s.unequalBuckets(buckets)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrNoChecksums, err)
	}
	c.result.Znodes, c.result.Checksums = znodes, true
	perScan := max(int(int64(min(c.memory, scanMemory))/nomineeBytes*agentapi.ChecksumBuckets/max(znodes, 1)), 1)
	for len(unequal) > perScan && len(unequal) <= len(buckets)*9/10 { // while scans of sums still narrow it down
		buckets = unequal
		if unequal, _, err = s.unequalBuckets(buckets); err != nil {
			return err
		}
	}
	return s.compareBuckets(unequal, perScan)
}

func (s *checksums) compareBuckets(buckets []uint16, perScan int) error {
	for done := 0; done < len(buckets); done += perScan {
		s.setProgress(Progress{Compared: s.total * int64(agentapi.ChecksumBuckets-len(buckets)+done) / agentapi.ChecksumBuckets, Total: s.total})
		if err := s.compareZnodes(buckets[done:min(done+perScan, len(buckets))]); err != nil {
			return err
		}
	}
	s.addOrphans(s.orphans)
	// A member that has restarted since its scan has another tree.
	return s.each(func(_ int, m *member) error { return m.reader.Reconnect() })
}

// unequalBuckets returns the buckets whose sums differ or that have a defect, and the most znodes that a member has in all.
func (s *checksums) unequalBuckets(buckets []uint16) (unequal []uint16, znodes int64, err error) {
	type sum struct {
		value     int64
		defective bool
	}
	sums, counts, scanned := make([][]sum, len(s.members)), make([]int64, len(s.members)), make([]int64, len(s.members))
	s.setProgress(Progress{Total: s.total, Summing: true})
	err = s.each(func(i int, m *member) (err error) {
		sums[i] = make([]sum, agentapi.ChecksumBuckets)
		counts[i], err = s.scan(m, &zkclient.Scan{
			Zxid: s.zxid, Buckets: buckets,
			Sum: func(bucket uint16, value int64, defective bool) { sums[i][bucket] = sum{value, defective} },
			Progress: func(n int64) {
				s.report(func(p *Progress) { scanned[i], p.Compared = n, slices.Min(scanned) })
			},
		})
		return err
	})
	if err != nil {
		return nil, 0, err
	}
	for _, bucket := range buckets {
		if slices.ContainsFunc(sums, func(of []sum) bool { return of[bucket].defective || of[bucket] != sums[0][bucket] }) {
			unequal = append(unequal, bucket)
		}
	}
	return unequal, slices.Max(counts), nil
}

// nominee is a znode in an unequal bucket, as the members that have it describe it.
type nominee struct {
	hash                          int64
	having, unlisted, unreachable memberSet
	suspect                       bool    // the hashes differ, or an ACL is lost
	subtree                       []int64 // by member, if any does not list it
}

func (n *nominee) add(member, members int, znode zkclient.ZnodeChecksum) {
	if n.having == 0 {
		n.hash = znode.Hash
	}
	n.having |= 1 << member
	n.suspect = n.suspect || znode.Hash != n.hash || znode.Flags&agentapi.ZnodeLostACL != 0
	if znode.Flags&agentapi.ZnodeUnreachable != 0 {
		n.unreachable |= 1 << member
	}
	if znode.Flags&agentapi.ZnodeUnlisted != 0 {
		if n.unlisted == 0 {
			n.subtree = make([]int64, members)
		}
		n.unlisted, n.subtree[member] = n.unlisted|1<<member, znode.Subtree
	}
}

// compareZnodes fetches the hash of each znode in some buckets, and reads those that differ.
func (s *checksums) compareZnodes(buckets []uint16) error {
	nominees, fit, err := s.nominees(buckets)
	switch half := len(buckets) / 2; {
	case err != nil:
		return err
	case !fit && half == 0:
		s.skip("/", "the paths that share a checksum exceed the memory limit")
		return nil
	case !fit:
		if err := s.compareZnodes(buckets[:half]); err != nil {
			return err
		}
		return s.compareZnodes(buckets[half:])
	}
	var differing, orphans []entry
	for _, path := range slices.Sorted(maps.Keys(nominees)) {
		n := nominees[path]
		e := entry{path: path, listed: n.having &^ n.unlisted, unlisted: n.unlisted}
		switch {
		case e.listed == 0:
			orphans = append(orphans, e)
		case n.unreachable == n.having && n.unlisted == 0: // it counts for the subtree of an orphan
		case n.suspect || e.listed != s.all:
			differing = append(differing, e)
		}
	}
	for batch := range slices.Chunk(differing, batchSize) {
		if err := s.compareBatch(batch); err != nil {
			return err
		}
		s.advance(0)
	}
	return s.confirmOrphans(orphans, nominees)
}

func (s *checksums) nominees(buckets []uint16) (nominees map[string]*nominee, fit bool, err error) {
	var mu sync.Mutex
	nominees, memory := map[string]*nominee{}, s.memory/2
	err = s.each(func(i int, m *member) error {
		_, err := s.scan(m, &zkclient.Scan{
			Zxid: s.zxid, Buckets: buckets, Progress: func(int64) { s.advance(0) },
			Znode: func(znode zkclient.ZnodeChecksum) bool {
				mu.Lock()
				defer mu.Unlock()
				n := cmp.Or(nominees[znode.Path], &nominee{})
				if n.having == 0 && !memory.take(znode.Path) {
					return false
				}
				n.add(i, len(s.members), znode)
				nominees[znode.Path] = n
				return true
			},
		})
		return err
	})
	return nominees, memory >= 0, err
}

// confirmOrphans counts the subtrees of the znodes that no member lists. A scan also sees a znode unlisted
// while a client deletes it.
func (s *checksums) confirmOrphans(orphans []entry, nominees map[string]*nominee) error {
	for batch := range slices.Chunk(orphans, batchSize) {
		views, err := s.read(pathsOf(batch))
		if err != nil {
			return err
		}
		candidates := make([]*candidate, len(batch))
		for i := range batch {
			candidates[i] = &candidate{entry: &batch[i], before: views[i]}
		}
		if err := s.reread(candidates); err != nil {
			return err
		}
		for _, n := range candidates {
			for i := range s.members {
				if n.omitted[i] && n.kept(i) {
					s.orphans[i] += nominees[n.path].subtree[i]
				}
			}
		}
		s.advance(0)
	}
	return nil
}

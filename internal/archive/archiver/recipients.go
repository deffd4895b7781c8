package archiver

import (
	"cmp"
	"slices"

	"github.com/zkensemble/zookeeper-operator/internal/archive"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// lastOfOthers is the last transaction in an object of other recipients than the archiver's, zero
// where there is none. To be in clear counts as recipients of their own. It is found once, at the
// start, so two archivers with different recipients do not answer each other's bases.
func (a *Archiver) lastOfOthers(bases []archive.Base, segments []archive.Segment) (last zkfiles.Zxid) {
	for _, b := range bases {
		if !a.isOwn(b.Recipients) {
			last = max(last, b.Zxid)
		}
	}
	for _, s := range segments {
		if !a.isOwn(s.Recipients) {
			last = max(last, s.Zxid)
		}
	}
	return last
}

func (a *Archiver) isOwn(recipients string) bool { return recipients == a.recipients.Fingerprint() }

// needsOtherKey reports whether the latest state cannot be restored with a key of the archiver's
// recipients alone. The caller holds mu.
func (a *Archiver) needsOtherKey() bool {
	return !slices.ContainsFunc(a.bases, func(b archive.Base) bool { return a.isOwn(b.Recipients) && b.Zxid >= a.others })
}

// ownLast makes the archiver's own the newest of the bases of one zxid. An ensemble that is idle
// while its recipients change has such bases, and their names do not tell which came last.
func (a *Archiver) ownLast(bases []archive.Base) {
	rank := func(b archive.Base) int {
		if a.isOwn(b.Recipients) {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(bases, func(x, y archive.Base) int { return cmp.Or(cmp.Compare(x.Zxid, y.Zxid), rank(x)-rank(y)) })
}

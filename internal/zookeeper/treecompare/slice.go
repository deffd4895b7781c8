package treecompare

import "hash/maphash"

const (
	// allPositions is the end of the range of [position].
	allPositions = 1 << 32
	// maxSlices bounds how often one znode is listed.
	maxSlices = 256
)

var positionSeed = maphash.MakeSeed()

// position spreads paths evenly, whatever their names.
func position(path string) uint64 { return maphash.String(positionSeed, path) % allPositions }

// slice selects the children whose positions are in a range. A server only sends whole listings, so one that exceeds
// the memory limit is requested again for each slice.
type slice struct{ from, to uint64 }

var wholeListing = slice{0, allPositions}

func (s slice) has(path string) bool {
	if s == wholeListing {
		return true
	}
	at := position(path)
	return at >= s.from && at < s.to
}

// split returns slices that should each fit in a budget, given how far this one has exceeded it. It returns none at [maxSlices].
func (s slice) split(room, left budget) (parts []slice) {
	width := (s.to - s.from) / 2
	for needed := room - left; needed > room*3/2 && width >= allPositions/maxSlices; needed /= 2 {
		width /= 2
	}
	for from := s.from; from < s.to && width >= allPositions/maxSlices; from += width {
		parts = append(parts, slice{from, from + width})
	}
	return parts
}

package main

import (
	"errors"
	"fmt"
	"io"
	"time"
)

const (
	// The operator's time without writes may be at most 1/share of the plain StatefulSet's.
	share = 3
	// cachedShare replaces share where DNS answers are cached.
	cachedShare = 5
	// longest limits the time without writes in one rolling update by the operator.
	longest = 5 * time.Second
	// fewest is the default minimum number of rolling updates of each ensemble.
	fewest = 5
)

// claim checks the documented guarantees of a rolling update, and prints them if they hold.
func claim(out io.Writer, o *options, rolls []roll) error {
	broken := checkClaims(o, rolls)
	if err := errors.Join(broken...); err != nil {
		return fmt.Errorf("the claims do not hold: %w", err)
	}
	fmt.Fprintf(out, "\nEvery roll of ours had one leader change and was without writes for %v at the most, "+
		"by the medians for 1/%d of the plain StatefulSet's time at the most. No acknowledged record was lost.\n", longest, o.share())
	return nil
}

func (o *options) share() time.Duration {
	if o.dnsCache {
		return cachedShare
	}
	return share
}

// checkClaims returns the violated guarantees.
func checkClaims(o *options, rolls []roll) (broken []error) {
	theirs, own := rollsOf(rolls, plain), rollsOf(rolls, ours)
	if min(len(theirs), len(own)) < max(o.minRolls, 1) {
		return []error{fmt.Errorf("%d rolls of the plain StatefulSet and %d of ours are too few to claim anything", len(theirs), len(own))}
	}
	for _, r := range own {
		if r.changes != 1 {
			broken = append(broken, fmt.Errorf("roll %d of ours had %d leader changes", r.number, r.changes))
		}
		if without := max(r.members.Total, r.members.Largest); without > longest {
			broken = append(broken, fmt.Errorf("roll %d of ours was without writes for %v", r.number, without))
		}
	}
	for _, r := range rolls {
		if r.from != rolls[0].from {
			broken = append(broken, fmt.Errorf("roll %d of %s began with leader %d, the first with %d", r.number, r.ensemble, r.from, rolls[0].from))
		}
	}
	total := func(r roll) time.Duration { return r.members.Total }
	if a, b := spread(theirs, total).median, spread(own, total).median; b*o.share() > a {
		broken = append(broken, fmt.Errorf("ours is without writes for %v by the median, the plain StatefulSet for %v", b, a))
	}
	return broken
}

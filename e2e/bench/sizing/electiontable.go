package main

import (
	"fmt"
	"slices"
	"strconv"
	"time"
)

// samples are times without writes.
type samples []time.Duration

func (s samples) median() time.Duration {
	sorted := slices.Sorted(slices.Values(s))
	return (sorted[(len(s)-1)/2] + sorted[len(s)/2]) / 2
}

// String returns the median and the range.
func (s samples) String() string {
	return fmt.Sprintf("%.2f s (%.2f–%.2f)", s.median().Seconds(), slices.Min(s).Seconds(), slices.Max(s).Seconds())
}

// runs are repetitions of one kind of leader change.
type runs []leaderChange

func (r runs) each(value func(leaderChange) time.Duration) (s samples) {
	for _, change := range r {
		s = append(s, value(change))
	}
	return s
}

func (r runs) goClients() samples {
	return r.each(func(c leaderChange) time.Duration { return c.noWrites })
}

func (r runs) medianJavaClient() samples {
	return r.each(func(c leaderChange) time.Duration { return c.java.noWrites.median() })
}

func (r runs) worstJavaClient() samples {
	return r.each(func(c leaderChange) time.Duration { return slices.Max(c.java.noWrites) })
}

func (r runs) expired() string {
	var expired, sessions int
	for _, change := range r {
		expired, sessions = expired+change.java.expired, sessions+len(change.java.noWrites)
	}
	return fmt.Sprintf("%d of %d", expired, sessions)
}

// elections are the runs of one size. Each array has those of plain ZooKeeper first, and then the operator's.
type elections struct {
	znodes           int
	updates, crashes [2]runs
}

const electionsHead = "| Znodes | Clients | Update, plain | Update, operator | Crash, plain | Crash, operator |\n" +
	"| --- | --- | --- | --- | --- | --- |\n"

func (e *elections) rows() string {
	row := func(clients string, cell func(runs) string) string {
		return fmt.Sprintf("| %s | %s | %s | %s | %s | %s |\n",
			withCommas(e.znodes), clients, cell(e.updates[0]), cell(e.updates[1]), cell(e.crashes[0]), cell(e.crashes[1]))
	}
	return row("Go, all clients at once", func(r runs) string { return r.goClients().String() }) +
		row("Java, median client", func(r runs) string { return r.medianJavaClient().String() }) +
		row("Java, worst client", func(r runs) string { return r.worstJavaClient().String() }) +
		row("Java, expired sessions", runs.expired)
}

func withCommas(n int) string {
	if n < 1000 {
		return strconv.Itoa(n)
	}
	return fmt.Sprintf("%s,%03d", withCommas(n/1000), n%1000)
}

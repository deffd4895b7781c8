package archiver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/archive"
	"github.com/zkensemble/zookeeper-operator/internal/archive/link"
	"github.com/zkensemble/zookeeper-operator/internal/member"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// deposedRounds is for how many intervals a leader may be behind the archive before that is more
// than one that was deposed and does not know it yet.
const deposedRounds = 8

func (a *Archiver) keepShipping(ctx context.Context) {
	for behind := 0; ctx.Err() == nil; {
		more, err := a.ship(ctx)
		if behind++; !errors.Is(err, link.ErrBehind) {
			behind = 0
		}
		if behind > deposedRounds || errors.Is(err, zkfiles.ErrOtherHistory) {
			err = fmt.Errorf("%w: %w", errContradiction, err)
		}
		if !a.note(ctx, shipping, err) || !more {
			pause(ctx, a.Interval, nil)
		}
	}
}

// ship stores the next transactions, and reports whether to go on at once.
func (a *Archiver) ship(ctx context.Context) (more bool, err error) {
	var head archive.Point
	a.locked(func() {
		if a.head.Zxid == 0 {
			a.head = a.newest()
		}
		head = a.head
	})
	if head.Zxid == 0 {
		return false, nil // the first base comes first
	}
	at := head.Time
	if at.Nanosecond() == 0 {
		at = time.Time{} // it may be that of a base without a log, and of no transaction
	}
	var log []byte
	var committed zkfiles.Zxid
	err = a.members.AskLeader(ctx, func(address string) (err error) {
		log, committed, err = a.Client.Transactions(ctx, address, head.Zxid, at)
		return err
	})
	isGap := errors.Is(err, zkfiles.ErrGap)
	a.locked(func() { a.leads, a.gap = err == nil || isGap, a.gap && err != nil })
	switch {
	case isGap && a.leap():
		return true, nil
	case err != nil:
		return false, err
	case len(log) == 0:
		a.locked(func() { a.lags(committed != head.Zxid && committed.Counter() != 0, time.Now()) })
		return false, nil
	}
	batch, err := archive.NewBatch(head.Zxid, log)
	if err != nil {
		return false, err
	}
	a.locked(func() {
		a.behind = time.Time{}
		a.lags(true, batch.Since)
	})
	if err := a.archive.AddSegment(ctx, batch); err != nil {
		return false, err
	}
	a.locked(func() {
		a.head, a.chains, a.stored = batch.Point, a.chains.With(batch.After, batch.Point), a.stored+int64(len(batch.Content))
		a.behind = time.Time{}
		a.lags(batch.Zxid < committed, batch.Time)
	})
	return len(log) >= member.TransactionsLimit, nil
}

// lags notes whether something is committed and not stored, and since when unless that is known.
// The caller holds mu.
func (a *Archiver) lags(is bool, since time.Time) {
	switch now := time.Now(); {
	case !is:
		a.behind = time.Time{}
	case !a.behind.IsZero():
	case since.After(now): // by the leader's clock
		a.behind = now
	default:
		a.behind = since
	}
}

// leap goes on at the next base after a gap. Where there is none, it has one taken.
func (a *Archiver) leap() bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	next := slices.IndexFunc(a.bases, func(b archive.Base) bool { return b.Zxid > a.head.Zxid })
	if next < 0 {
		if a.lags(true, time.Now()); !a.gap {
			a.rouse()
		}
		a.gap = true
		return false
	}
	a.Log.Info("Going on after a gap", "after", a.head.Zxid, "base", a.bases[next].Name)
	a.head, a.gap = a.chains.Reach(a.bases[next].Point), false
	return true
}

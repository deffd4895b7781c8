// Package archiver keeps the archive of one ensemble: it ships committed transactions, takes bases,
// checks the newest chain, and deletes what retention lets go.
//
// The store is its only memory. It may be killed at any moment, and two may run at once: each goes
// on from what it has read back itself, and their segments overlap. The jobs run side by
// side, so a large base delays no transaction.
package archiver

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/robfig/cron/v3"

	"github.com/zkensemble/zookeeper-operator/internal/archive"
	"github.com/zkensemble/zookeeper-operator/internal/archive/contract"
	"github.com/zkensemble/zookeeper-operator/internal/archive/link"
	"github.com/zkensemble/zookeeper-operator/internal/archive/store"
	"github.com/zkensemble/zookeeper-operator/internal/backupcrypto"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// Options are what an archiver works with.
type Options struct {
	Config  contract.Config
	Store   *store.Store
	Client  link.Client
	Scratch string // a directory
	PodUID  string
	// Interval is how often the leader is asked for transactions. All other waits are multiples.
	Interval time.Duration
	Log      *slog.Logger
}

// job is one of the things that an archiver does again and again.
type job string

const (
	shipping  job = "ship transactions"
	basing    job = "take a base backup"
	listing   job = "list the store"
	auditing  job = "check the newest backups"
	retaining job = "delete expired backups"
)

// limits holds the constants that tests lower.
type limits struct {
	logBytes, auditBytes int64
	segments             int
}

// Archiver archives one ensemble.
type Archiver struct {
	Options
	archive    archive.Archive
	members    link.Members
	recipients backupcrypto.Recipients
	schedule   cron.Schedule // nil for none
	wake       chan struct{} // a base may be due
	checked    archive.Base  // the last that retention read back
	cleared    zkfiles.Zxid  // retention has left no segment up to here
	probed     bool          // the store has passed a probe since the leader last sent a base
	limits     limits
	auditor    auditor
	held       heartbeats
	// The store may have these, and did not say. They are settled before anything else of their kind
	// is written, so a store that cannot be read does not fill with tries.
	doubtfulBase  *archive.Base
	doubtfulBatch *archive.Batch

	// catalog is held while bases are listed or one is added, so that a list is never older than
	// what is known.
	catalog sync.Mutex

	mu       sync.Mutex
	surveyed time.Time       // when all segments were listed
	asked    time.Time       // since when a list of the bases is awaited
	bases    []archive.Base  // the oldest first
	unproved map[string]bool // the keys of bases that were not read back as they were written
	chains   archive.Chains
	head     archive.Point // where shipping goes on
	others   zkfiles.Zxid  // the last transaction that the start found stored for other recipients
	gap      bool          // the leader does not continue at head
	lastBase time.Time     // when this process took one
	leads    bool          // a leader answered the last question
	behind   time.Time     // since when something is committed and not stored
	wishes   []request
	problems map[job]contract.Problem
	stored   int64
	gaps     int64         // how many a base has closed
	lastGap  archive.Range // the states on both sides of the newest

	corrupt    map[string]archive.Object // by key
	resurvey   bool                      // damage was found since the last survey began
	shipped    map[job]archive.Chains    // what was shipped since a job began to list segments
	audited    time.Time                 // when the last complete audit began
	lastKnown  archive.Point             // of the newest base, even if that is lost
	lastDamage string
	damagedAt  time.Time // when lastDamage was last observed
	sizes      sizes
	earlier    []contract.EarlierArchive
	warning    string
}

// New returns an archiver that does nothing yet.
func New(o Options) (*Archiver, error) {
	a := &Archiver{
		Options: o, archive: archive.Of(o.Store, o.Config.Ensemble), members: link.Members{Hosts: o.Config.Servers},
		wake: make(chan struct{}, 1), unproved: map[string]bool{}, problems: map[job]contract.Problem{},
		corrupt: map[string]archive.Object{}, shipped: map[job]archive.Chains{}, sizes: sizes{segments: map[string]segmentSize{}},
		limits: limits{logBytes: minLogBytes, segments: maxSegments, auditBytes: auditBytes},
	}
	if o.Config.Servers == "" {
		return nil, errors.New("the configuration lists no servers")
	}
	var err error
	if a.recipients, err = backupcrypto.ParseRecipients(o.Config.Recipients); err != nil {
		return nil, fmt.Errorf("the recipient %w", err)
	}
	if o.Config.Schedule != "" {
		if a.schedule, err = cron.ParseStandard(o.Config.Schedule); err != nil {
			return nil, fmt.Errorf("the schedule %q: %w", o.Config.Schedule, err)
		}
	}
	return a, nil
}

// Run archives until the context ends.
func (a *Archiver) Run(ctx context.Context) {
	for !a.note(ctx, listing, a.start(ctx)) {
		if !pause(ctx, a.Interval, nil) {
			return
		}
	}
	var jobs sync.WaitGroup
	jobs.Go(func() { a.keepBasing(ctx) })
	jobs.Go(func() { a.keepHouse(ctx) })
	jobs.Go(func() { a.keepAuditing(ctx) })
	if a.Config.Continuous {
		jobs.Go(func() { a.keepShipping(ctx) })
	}
	jobs.Wait()
}

// pause waits, and reports whether there is still work to do.
func pause(ctx context.Context, d time.Duration, wake <-chan struct{}) bool {
	select {
	case <-ctx.Done():
	case <-wake:
	case <-time.After(d):
	}
	return ctx.Err() == nil
}

// note keeps how a job went for the state, logs a change, and reports whether it went well.
func (a *Archiver) note(ctx context.Context, j job, err error) bool {
	if ctx.Err() != nil {
		return false
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	before, had := a.problems[j]
	if err == nil {
		if delete(a.problems, j); had {
			a.Log.Info("Recovered", "job", j)
		}
		return true
	}
	problem := contract.Problem{Kind: kindOf(j, err), Message: fmt.Sprintf("%s: %v", j, err)}
	if a.problems[j] = problem; problem.Kind != before.Kind {
		a.Log.Warn("Failed", "job", j, "kind", problem.Kind, "why", err)
	}
	return false
}

var errContradiction = errors.New("the archive does not match this ensemble's history, so nothing is added or deleted; give the ensemble another prefix")

// isDamage reports whether the store has answered, with other bytes than it was given.
func isDamage(err error) bool {
	_, damaged := errors.AsType[*archive.Damage](err)
	return damaged
}

func kindOf(j job, err error) contract.Kind {
	switch {
	case errors.Is(err, errContradiction):
		return contract.Contradiction
	case isDamage(err):
		return contract.StoreNotSafe
	case errors.Is(err, store.ErrFailed):
		return contract.StoreUnreachable
	case errors.Is(err, zkfiles.ErrGap):
		return contract.Gap
	case j == basing && !errors.Is(err, link.ErrNoLeader):
		return contract.BaseFailed
	default:
		return contract.NoLeader
	}
}

// contradicts reports whether a job has found another history in the store than the ensemble has.
// The caller holds mu.
func (a *Archiver) contradicts(j job) bool { return a.problems[j].Kind == contract.Contradiction }

// newest is the last state in the store, zero where there is no base. The caller holds mu.
func (a *Archiver) newest() archive.Point {
	if len(a.bases) == 0 {
		return archive.Point{}
	}
	return a.chains.Reach(a.bases[len(a.bases)-1].Point)
}

func (a *Archiver) locked(do func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	do()
}

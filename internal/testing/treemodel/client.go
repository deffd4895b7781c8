package treemodel

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/go-zookeeper/zk"
)

// client is the only writer of the subtree at root.
type client struct {
	workload *Workload
	conn     *zk.Conn
	id       int
	root     string
	random   *rand.Rand
	busy     chan struct{} // full during a step or a pause
	exited   chan struct{} // closed when run returns

	steps     int
	filled    int
	recreated int
	// sessionEnded holds the time at which the client noticed the end of each earlier session.
	sessionEnded map[int64]time.Time
	session      int64
}

func (c *client) run(ctx context.Context) {
	defer close(c.exited)
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
			return
		case c.busy <- struct{}{}:
		}
		next, requests := time.Now(), c.nextStep()
		for _, r := range requests {
			if err := c.commit(ctx, r); err != nil {
				c.workload.model.reject(r[0].path, err)
				break
			}
		}
		<-c.busy
		if o := c.workload.options; o.Rate > 0 {
			next = next.Add(time.Duration(len(requests)*o.Clients) * time.Second / time.Duration(o.Rate))
		}
		select {
		case <-ctx.Done():
		case <-time.After(time.Until(next)):
		}
	}
}

// commit makes a request take effect once, and applies it to the model. An earlier attempt cannot
// take effect later, because the leader rejects the requests of a session that has moved or expired.
func (c *client) commit(ctx context.Context, r request) error {
	by, attempts := owner{c, c.conn.SessionID()}, 0
	err := untilAnswered(ctx, func() error {
		attempts++
		return r.send(c.conn)
	})
	if attempts > 1 {
		c.workload.repeated.Add(1)
	}
	if err != nil && (attempts == 1 || !errors.Is(err, r.errorWhenRepeated())) {
		return fmt.Errorf("%s %s failed on %s: %w", r[0].verb, r[0].path, c.conn.Server(), err)
	}
	if session := c.conn.SessionID(); session != c.session {
		c.sessionEnded[c.session], c.session = time.Now(), session
	}
	if by.session != c.session {
		by.session = 0
	}
	c.workload.model.apply(r, by)
	c.workload.acknowledged.Add(1)
	return nil
}

// alive reports whether the leader still accepts the owner's session.
func (o owner) alive(ctx context.Context) (bool, error) {
	conn := o.client.conn
	if o.session == 0 || o.session != conn.SessionID() || o.client.workload.isStopped() {
		return false, nil
	}
	// Unlike a read, a write that changes nothing is validated by the leader.
	err := untilAnswered(ctx, func() error { return conn.Delete(o.client.root+"/absent", 0) })
	if errors.Is(err, errNoResponse) {
		return false, err
	}
	return o.session == conn.SessionID(), nil
}

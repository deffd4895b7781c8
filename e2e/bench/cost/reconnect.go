package main

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"sync"
	"time"

	"github.com/zkensemble/zookeeper-operator/e2e/bench/load"
	"github.com/zkensemble/zookeeper-operator/e2e/bench/loopback"
)

const (
	// sessionTimeout is the longest that the operator's servers grant.
	sessionTimeout = 40 * time.Second
	// retryPause is what Java's client waits on average before it tries again.
	retryPause = 500 * time.Millisecond
)

// compareReconnects measures each subject in each round, and prints each run when it is over.
func compareReconnects(ctx context.Context, out io.Writer, o *options, turns []string) error {
	fmt.Fprintf(out, "Heap of %d MiB, %d clients take their sessions to one server at the same moment.\n\n", o.HeapMiB, o.reconnects)
	fmt.Fprintln(out, "| round | with | server | half are back, ms | all are back, ms | failed attempts | expired sessions |")
	fmt.Fprintln(out, "| --- | --- | --- | --- | --- | --- | --- |")
	for n := range o.pairs {
		for turn := range turns {
			subject := turns[(turn+n)%len(turns)]
			// All clients have one address here, and each its own in a cluster.
			properties := both(subjects[subject], setting("maxClientCnxns", "0"))
			err := withServers(ctx, o, properties, func(ctx context.Context, e *loopback.Ensemble, securePort string) error {
				for _, server := range []string{"cold", "warm"} {
					s, err := reconnect(ctx, e, o.reconnects, securePort)
					if err != nil {
						return err
					}
					fmt.Fprintf(out, "| %d | %s | %s | %d | %d | %d | %d |\n", n+1, subject, server,
						s.took[len(s.took)/2].Milliseconds(), s.took[len(s.took)-1].Milliseconds(), s.failed, s.expired)
				}
				return nil
			})
			if err != nil {
				return fmt.Errorf("round %d, %s: %w", n+1, subject, err)
			}
		}
	}
	return nil
}

// reconnectResult describes how the clients of one server reconnected to another.
type reconnectResult struct {
	took            []time.Duration // until each had an answer, the shortest first
	failed, expired int
}

// reconnect opens sessions at one follower, cuts their connections, and has all resume at the other
// follower at once, as after the restart of a member; by TLS where a port is given.
func reconnect(ctx context.Context, e *loopback.Ensemble, clients int, securePort string) (s reconnectResult, err error) {
	ctx, cancel := context.WithTimeout(ctx, loopback.Patience)
	defer cancel() // which closes the connections
	states, err := e.Await(ctx, loopback.Patience, loopback.States.InSync)
	if err != nil {
		return s, err
	}
	followers := slices.DeleteFunc(slices.Clone(e.Servers), func(s *loopback.Server) bool { return s.ID == states.Leader() })
	sessions, err := abandon(ctx, followers[0].ClientAddr(), clients)
	if err != nil {
		return s, err
	}
	addr, dial := followers[1].ClientAddr(), new(net.Dialer).DialContext
	if securePort != "" {
		host, _, _ := net.SplitHostPort(addr)
		addr, dial = net.JoinHostPort(host, securePort), (&tls.Dialer{Config: &tls.Config{InsecureSkipVerify: true}}).DialContext
	}
	var mu sync.Mutex
	var group sync.WaitGroup
	began := time.Now()
	for _, session := range sessions {
		group.Go(func() {
			failed := 0
			answer, err := session.at(ctx, dial, addr)
			for ; err != nil && load.Pause(ctx, retryPause) == nil; failed++ {
				answer, err = session.at(ctx, dial, addr)
			}
			mu.Lock()
			defer mu.Unlock()
			s.took, s.failed = append(s.took, time.Since(began)), s.failed+failed
			if answer.ID != session.ID {
				s.expired++
			}
		})
	}
	group.Wait()
	slices.Sort(s.took)
	return s, context.Cause(ctx)
}

// abandon opens sessions in plain text, and closes their connections.
func abandon(ctx context.Context, addr string, clients int) ([]credentials, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	const atOnce = 25 // below the server's listen backlog, or the first sessions would approach their timeout
	sessions, errs := make([]credentials, clients), make([]error, clients)
	for first := 0; first < clients; first += atOnce {
		var group sync.WaitGroup
		for i := first; i < min(first+atOnce, clients); i++ {
			group.Go(func() {
				sessions[i], errs[i] = credentials{PasswordLength: 16}.at(ctx, new(net.Dialer).DialContext, addr)
			})
		}
		group.Wait()
	}
	return sessions, errors.Join(errs...)
}

// credentials are those of a session, as they are on the wire. No library resumes a session at a
// given moment and counts its attempts.
type credentials struct {
	ID             int64 // 0 requests a new session; in a response it means expired
	PasswordLength int32
	Password       [16]byte
}

// at asks a server for the session. The connection stays until the context ends.
func (c credentials) at(ctx context.Context, dial func(context.Context, string, string) (net.Conn, error), addr string) (credentials, error) {
	conn, err := dial(ctx, "tcp", addr)
	if err != nil {
		return credentials{}, err
	}
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	request := struct {
		Length, Protocol int32
		LastZxid         int64
		Timeout          int32
		Session          credentials
	}{Length: 44, Timeout: int32(sessionTimeout.Milliseconds()), Session: c}
	var answer struct {
		Length, Protocol, Timeout int32
		Session                   credentials
	}
	if err = binary.Write(conn, binary.BigEndian, request); err == nil {
		err = binary.Read(conn, binary.BigEndian, &answer)
	}
	return answer.Session, err
}

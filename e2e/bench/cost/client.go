package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/e2e/bench/load"
	"github.com/zkensemble/zookeeper-operator/e2e/bench/loopback"
	"github.com/zkensemble/zookeeper-operator/e2e/session"
)

// client has one request in flight at a time, through a session that it shares.
type client struct {
	conn *zk.Conn
	path string
}

func (c *client) write() error {
	_, err := c.conn.Set(c.path, make([]byte, 256), -1)
	return err
}

func (c *client) read() error {
	_, _, err := c.conn.Get(c.path)
	return err
}

// connect opens a session at each server, shared by clients with one znode each. It uses TLS if securePort is set.
func connect(ctx context.Context, e *loopback.Ensemble, each int, securePort string) ([]*client, error) {
	open := session.Connect
	if securePort != "" {
		open = func(ctx context.Context, addr string) (*zk.Conn, func(), error) {
			host, _, _ := net.SplitHostPort(addr)
			return session.ConnectSecurely(ctx, &tls.Config{InsecureSkipVerify: true}, net.JoinHostPort(host, securePort))
		}
	}
	var clients []*client
	for _, s := range e.Servers {
		conn, _, err := open(ctx, s.ClientAddr())
		if err != nil {
			return nil, err
		}
		for n := range each {
			c := &client{conn: conn, path: fmt.Sprintf("/client-%d-%d", s.ID, n)}
			if _, err := conn.Create(c.path, nil, 0, zk.WorldACL(zk.PermAll)); err != nil {
				return nil, fmt.Errorf("create %s: %w", c.path, err)
			}
			clients = append(clients, c)
		}
	}
	return clients, nil
}

// rate is how fast requests were answered.
type rate struct {
	perSecond float64
	p99       time.Duration
}

// drive has all clients make requests as fast as they are answered.
func drive(ctx context.Context, clients []*client, length time.Duration, request func(*client) error) (rate, error) {
	var all []time.Duration
	var mu sync.Mutex
	var failure error
	var group sync.WaitGroup
	began := time.Now()
	for _, c := range clients {
		group.Go(func() {
			var took []time.Duration
			var err error
			for start := time.Now(); err == nil && ctx.Err() == nil && start.Sub(began) < length; start = time.Now() {
				err = request(c)
				took = append(took, time.Since(start))
			}
			mu.Lock()
			defer mu.Unlock()
			all = append(all, took...)
			if err != nil {
				failure = err
			}
		})
	}
	group.Wait()
	if failure != nil || len(all) == 0 {
		return rate{}, fmt.Errorf("%d requests were answered: %w", len(all), failure)
	}
	slices.Sort(all)
	return rate{perSecond: float64(len(all)) / time.Since(began).Seconds(), p99: all[len(all)*99/100]}, context.Cause(ctx)
}

// scrapeInterval is shorter than that of most installations.
const scrapeInterval = 5 * time.Second

// scrape reads the metrics of all servers periodically, as an agent does.
func scrape(ctx context.Context, e *loopback.Ensemble) {
	for ctx.Err() == nil {
		for _, s := range e.Servers {
			if size, err := metricsOf(ctx, s); err != nil || size == 0 {
				log.Printf("server %d has %d bytes of metrics: %v", s.ID, size, err)
			}
		}
		_ = load.Pause(ctx, scrapeInterval) // which fails when the measurement is over
	}
}

func metricsOf(ctx context.Context, s *loopback.Server) (int64, error) {
	host, _, err := net.SplitHostPort(s.ClientAddr())
	if err != nil {
		return 0, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet,
		fmt.Sprintf("http://%s:%d/metrics", host, metricsPort), nil)
	if err != nil {
		return 0, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	return io.Copy(io.Discard, response.Body)
}

// Command hostile replaces the ZooKeeper server in a member's container and sends invalid responses, so that the e2e suite
// can check that other ensembles are unaffected. The agent runs it as zkServer.sh.
//
// The environment variable HOSTILE selects the mode:
//
//	words     malformed or endless responses to four-letter words
//	sessions  the first member leads, and sends malformed session frames
//	silence   the first member leads, and never responds to sessions
//	members   the first member leads, commits, and reports a forged membership
//
// It cycles through the mode's responses. It logs each one's name at startup, and after sending it to a client outside its Pod.
package main

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

const clientPort = ":2181"

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	err := run(ctx)
	if ctx.Err() == nil {
		fmt.Fprintf(os.Stderr, "hostile: %v\n", err)
		os.Exit(1)
	}
}

// run serves until the context is canceled or an error occurs.
func run(ctx context.Context) error {
	s, err := newServer(os.Getenv("HOSTILE"), os.Getenv("POD_NAME"), os.Stdout)
	if err != nil {
		return err
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", clientPort)
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	return s.serve(listener)
}

// server is one hostile member.
type server struct {
	ordinal         int // of the member
	words, sessions []response
	statuses        []response // the answers to srvr
	began           time.Time

	mu   sync.Mutex
	out  io.Writer
	turn map[string]int // responses sent, by kind and host
}

// response is a named way to handle a connection.
type response struct {
	name  string
	write func(c *caller)
}

func newServer(mode, pod string, out io.Writer) (*server, error) {
	ordinal, err := strconv.Atoi(pod[strings.LastIndex(pod, "-")+1:])
	if err != nil {
		return nil, fmt.Errorf("POD_NAME=%q ends in no ordinal", pod)
	}
	s := &server{ordinal: ordinal, statuses: []response{followerStatus}, began: time.Now(), out: out, turn: map[string]int{}}
	valid := response{"an honest word", s.validWord}
	switch mode {
	case "words":
		s.words, s.sessions, s.statuses = garbage, garbage, garbledStatuses()
	case "sessions":
		// The operator opens more sessions if the leader is unstable.
		s.words, s.sessions = []response{valid, {"a word of no quorum", sends(notServing)}}, frames
	case "silence":
		s.words, s.sessions = []response{valid}, []response{{"no session", (*caller).hang}}
	case "members":
		s.words, s.sessions = []response{valid}, forgedMemberships
	default:
		return nil, fmt.Errorf("HOSTILE=%q is none of words, sessions, silence, members", mode)
	}
	for _, t := range slices.Concat(s.words, s.sessions, s.statuses) {
		s.log("knows", t.name)
	}
	return s, nil
}

func (s *server) log(what, name string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	fmt.Fprintf(s.out, "hostile: %s: %s\n", what, name)
}

// serve accepts connections until the listener is closed.
func (s *server) serve(listener net.Listener) error {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return err
		}
		go s.answer(conn)
	}
}

// callLimit is the maximum duration of a connection.
const callLimit = 20 * time.Second

// next cycles through responses per host, so that the local agent does not consume the operator's. Each member starts at a
// different offset.
func (s *server) next(who string, responses []response) response {
	s.mu.Lock()
	defer s.mu.Unlock()
	const members = 3
	at := s.turn[who] + s.ordinal*len(responses)/members
	s.turn[who]++
	return responses[at%len(responses)]
}

// answer sends the next response for the kind of request.
func (s *server) answer(conn net.Conn) {
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(callLimit))
	c := &caller{Conn: conn}
	if _, err := io.ReadFull(conn, c.first[:]); err != nil {
		return
	}
	kind, responses := "session", s.sessions
	if string(c.first[:]) == "srvr" {
		kind, responses = "status", s.statuses
	} else if c.asksWord() {
		kind, responses = "word", s.words
	}
	host, _, _ := net.SplitHostPort(conn.RemoteAddr().String())
	next := s.next(kind+" for "+host, responses)
	next.write(c)
	if ip := net.ParseIP(host); ip != nil && !ip.IsLoopback() {
		s.log("told", next.name)
	}
}

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/zkensemble/zookeeper-operator/e2e/history"
	"github.com/zkensemble/zookeeper-operator/e2e/session"
	"github.com/zkensemble/zookeeper-operator/internal/testing/treemodel"
)

const (
	// workloadSocket connects "probe workload" to the process that has the model.
	workloadSocket  = "/probe/workload.sock"
	workloadTimeout = 6 * time.Minute
)

// workloadReply is the response to a command.
type workloadReply struct {
	Error string
	// Lost has an entry for each member that differs from the model.
	Lost []history.Entry
}

// serveWorkload runs the workload that PROBE_WORKLOAD describes, and executes commands on it.
func serveWorkload(ctx context.Context, servers ...string) error {
	var options treemodel.Options
	if err := json.Unmarshal([]byte(os.Getenv("PROBE_WORKLOAD")), &options); err != nil {
		return fmt.Errorf("read the options in PROBE_WORKLOAD: %w", err)
	}
	options.Servers, options.Connect = servers, session.ConnectAny
	listener, err := net.Listen("unix", workloadSocket)
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, func() { _ = listener.Close() })
	workload, err := treemodel.Start(ctx, options)
	if err != nil {
		return err
	}
	defer workload.Stop()
	for {
		conn, err := listener.Accept()
		if errors.Is(err, net.ErrClosed) {
			return nil
		} else if err != nil {
			return err
		}
		var args []string
		var reply workloadReply
		if err = json.NewDecoder(conn).Decode(&args); err == nil {
			reply.Lost, err = execute(ctx, workload, args)
		}
		if err != nil {
			reply.Error = err.Error()
		}
		_ = json.NewEncoder(conn).Encode(reply) // the caller reports a missing reply
		_ = conn.Close()
	}
}

func execute(ctx context.Context, workload *treemodel.Workload, args []string) ([]history.Entry, error) {
	ctx, cancel := context.WithTimeout(ctx, workloadTimeout)
	defer cancel()
	switch command, args := first(args); command {
	case "check":
		return checkMembers(ctx, workload, args)
	case "pause":
		return nil, workload.Pause(ctx)
	case "resume":
		workload.Resume()
	default:
		return nil, errUsage
	}
	return nil, nil
}

func checkMembers(ctx context.Context, workload *treemodel.Workload, args []string) (lost []history.Entry, err error) {
	members, err := parseMembers(args)
	if err != nil {
		return nil, err
	}
	results := make([]error, len(members))
	var checks sync.WaitGroup
	for i, m := range members {
		checks.Go(func() { results[i] = workload.Check(ctx, m.addr) })
	}
	checks.Wait()
	for i, result := range results {
		if _, differs := errors.AsType[treemodel.Differences](result); differs {
			lost = append(lost, history.Entry{Kind: history.Lost, Member: members[i].name, Text: result.Error()})
		} else {
			err = errors.Join(err, result)
		}
	}
	return lost, err
}

// commandWorkload sends a command to the running probe, and prints the members that differ.
func commandWorkload(out io.Writer, args []string) error {
	conn, err := net.Dial("unix", workloadSocket)
	if err != nil {
		return err
	}
	defer conn.Close()
	var reply workloadReply
	err = errors.Join(conn.SetDeadline(time.Now().Add(workloadTimeout+10*time.Second)),
		json.NewEncoder(conn).Encode(args), json.NewDecoder(conn).Decode(&reply))
	if err != nil {
		return fmt.Errorf("no reply to %s; the workload may not have filled its tree: %w", strings.Join(args, " "), err)
	}
	if reply.Error != "" {
		return errors.New(reply.Error)
	}
	return json.NewEncoder(out).Encode(reply.Lost)
}

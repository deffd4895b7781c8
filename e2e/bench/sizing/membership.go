package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/zkensemble/zookeeper-operator/e2e/fourletter"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// scaleUp starts new members together, and makes them voters when they have copied the data.
func (e *ensemble) scaleUp(ctx context.Context, count int) error {
	order, err := e.awaitSync(ctx)
	if err != nil {
		return err
	}
	servers, leader := &zkclient.Client{}, order[len(order)-1].Addr
	committed, err := servers.Membership(ctx, leader)
	if err != nil {
		return err
	}
	joining, err := e.startJoiners(ctx, committed, count)
	if err != nil {
		return err
	}
	for _, m := range e.members[len(order):] {
		if err := m.awaitFollowing(ctx); err != nil {
			return err
		}
	}
	for i := range joining {
		change := zkclient.Change{Version: committed.Version, Joining: joining[i : i+1]}
		if committed, err = servers.Reconfig(ctx, leader, e.password, change); err != nil {
			return err
		}
	}
	if _, err := e.awaitSync(ctx); err != nil {
		return err
	}
	return e.recordMembers(ctx)
}

// startJoiners starts new members, and returns their entries as voters.
func (e *ensemble) startJoiners(ctx context.Context, committed zkconfig.Membership, count int) ([]zkconfig.Server, error) {
	for range count {
		if err := e.addMember(); err != nil {
			return nil, err
		}
	}
	joiners := e.members[len(e.members)-count:]
	joining, err := zkconfig.ParseMembership(zkserver.ServerList(joiners...))
	if err != nil {
		return nil, err
	}
	// A member that the record does not name would listen on its Pod's host name.
	record := zkconfig.Membership{Version: committed.Version, Servers: slices.Clone(committed.Servers)}
	for _, line := range joining.Servers {
		line.Role = zkconfig.Observer
		record.Servers = append(record.Servers, line)
	}
	err = e.mount("members/"+agentapi.MembershipKey, record.String())
	for _, m := range joiners {
		err = errors.Join(err, m.start(ctx))
	}
	return joining.Servers, err
}

func (m *member) awaitFollowing(ctx context.Context) error {
	return await(ctx, 150*time.Millisecond, []*member{m}, func(ctx context.Context) error {
		answer, err := fourletter.Ask(ctx, fourletter.Timeout, m.Addr, "mntr")
		if state := fourletter.ParseMonitor(answer); state.Role != fourletter.Following || !state.Broadcasting {
			return errors.Join(errors.New("the member does not follow the leader"), err)
		}
		return nil
	})
}

// awaitBackup replaces all members with one that waits for a backup, as with spec.bootstrap.from: Backup.
func (e *ensemble) awaitBackup(ctx context.Context) error {
	e.stop()
	err := os.RemoveAll(filepath.Join(e.mounts, "members"))
	for _, m := range e.members {
		err = errors.Join(err, os.RemoveAll(m.Dir))
	}
	e.members = e.members[:1]
	first := e.members[0]
	err = errors.Join(err,
		e.mount("formation/"+agentapi.FormationDataKey, agentapi.FormationBackup),
		e.mount("formation/"+agentapi.FormationServersKey, zkserver.ServerList(first)),
		first.start(ctx))
	if err != nil {
		return err
	}
	return await(ctx, 50*time.Millisecond, e.members, func(ctx context.Context) error {
		state, err := zkclient.AskAgent(ctx, first.addr(agentapi.AgentPort))
		if err == nil && !state.AwaitsBackup {
			err = errors.New("the member does not wait for a backup")
		}
		return err
	})
}

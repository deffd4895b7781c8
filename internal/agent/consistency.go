package agent

import (
	"context"
	"errors"
	"os"

	"github.com/zkensemble/zookeeper-operator/internal/agent/consistency"
	"github.com/zkensemble/zookeeper-operator/internal/agent/repair"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

func (a *Agent) consistencyVolumes() consistency.Volumes {
	return consistency.Volumes{DataDir: a.DataDir, LogDir: a.LogDir, Logf: logf}
}

// protectRestart repairs the snapshot that the server will load, if it needs that.
func (a *Agent) protectRestart() {
	volumes := a.consistencyVolumes()
	err := volumes.Protect()
	if errors.Is(err, consistency.ErrNotRepaired) {
		// The operator schedules a repair only for a server that serves, and this one may never do so.
		err = errors.Join(err, repair.Note(a.DataDir, agentapi.Diagnosis{Reason: agentapi.Diverged, Message: volumes.Defect()}))
	}
	if err != nil {
		logf("this start is not protected against a lost ACL or child znode: %v", err)
	}
}

// watchDigests compares the server's data with the leader's until the context ends.
func (a *Agent) watchDigests(ctx context.Context, configFile string) {
	text, err := os.ReadFile(configFile)
	var properties zkconfig.Properties
	if err == nil {
		properties, err = zkconfig.Parse(string(text))
	}
	if err != nil {
		logf("digests are not compared: %v", err)
		return
	}
	a.digests.Addr, a.digests.Disabled = a.clientAddr, !consistency.DigestsEnabled(properties, a.JVMFlags)
	a.digests.Commit = func(ctx context.Context) error { return a.checkWrite(ctx, a.clientAddr) }
	go a.digests.Run(ctx)
}

// consistency returns the member's consistency for the operator.
func (a *Agent) consistency() *agentapi.Consistency {
	result := a.digests.Result()
	volumes := a.consistencyVolumes()
	if err := a.launcher.CollectLostACL(volumes.RecordLostACL); err != nil {
		result.Defect = "a znode lacks its ACL, and that could not be recorded: " + err.Error()
		return &result
	}
	result.Defect = volumes.Defect()
	result.LostACL = consistency.LostACL(result.Defect)
	return &result
}

package agent

import (
	"encoding/json"
	"os"
	"path/filepath"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// terminationLog is where the kubelet reads why a container ended.
const terminationLog = "/dev/termination-log"

// failureFile holds the last [agentapi.Failure] of this Pod, in the state directory.
const failureFile = "last-failure"

// recordFailure records why this container exits, for the kubelet and the next agent.
func (c *Config) recordFailure(d agentapi.Diagnosis) *agentapi.Failure {
	logf("%s", d.TerminationMessage())
	writeTerminationLog(c.terminationLog, d.TerminationMessage())
	failure := &agentapi.Failure{Diagnosis: d, Time: time.Now().UTC().Truncate(time.Second)}
	content, err := json.Marshal(failure)
	if err == nil {
		err = os.WriteFile(filepath.Join(c.StateDir, failureFile), content, 0o600)
	}
	if err != nil {
		logf("cannot record the failure: %v", err)
	}
	return failure
}

// loadFailure returns the last recorded failure, or nil.
func (c *Config) loadFailure() *agentapi.Failure {
	var failure agentapi.Failure
	content, err := os.ReadFile(filepath.Join(c.StateDir, failureFile))
	if err != nil || json.Unmarshal(content, &failure) != nil || failure.Reason == "" {
		return nil
	}
	return &failure
}

// writeTerminationLog does nothing outside a Pod, where the file does not exist. Callers also log the message.
func writeTerminationLog(path, message string) {
	if file, err := os.OpenFile(path, os.O_WRONLY|os.O_TRUNC, 0); err == nil {
		_, _ = file.WriteString(message)
		_ = file.Close()
	}
}

// Command zookeeper-agent is process 1 of each member.
package main

import (
	"context"
	"os"

	"github.com/zkensemble/zookeeper-operator/internal/agent"
	"github.com/zkensemble/zookeeper-operator/internal/version"
)

func main() {
	if version.PrintIfRequested(os.Stdout, "zookeeper-agent", os.Args[1:]) {
		return
	}
	os.Exit(agent.Command(context.Background(), os.Args[1:]))
}

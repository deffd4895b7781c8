// Command kubectl-zk inspects and manages ensembles, and checks and explains ZooKeeper
// configuration, as the kubectl plugin "kubectl zk" or as a plain program.
package main

import (
	"os"

	_ "golang.org/x/crypto/x509roots/fallback" // The image has no CA bundle.

	"github.com/zkensemble/zookeeper-operator/internal/plugin"
	"github.com/zkensemble/zookeeper-operator/internal/version"
)

func main() {
	if version.PrintIfRequested(os.Stdout, "kubectl-zk", plugin.Arguments(os.Args)) {
		return
	}
	os.Exit(plugin.Run(plugin.Arguments(os.Args), os.Stdin, os.Stdout, os.Stderr))
}

package observe

import (
	"context"
	"io"
	"net"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/treecompare"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient"
)

// queryTimeout limits one query of a server.
const queryTimeout = 10 * time.Second

// Cluster is the access to the namespace of a migration.
type Cluster struct {
	API
	Namespace string
	Pods      PortForwarder
	Commands  CommandRunner
}

// API is a client of the API server.
type API interface {
	client.Client
	GetIfExists(ctx context.Context, namespace, name string, into client.Object) (exists bool, err error)
	SuperuserPassword(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble) (string, error)
	DialSuperuser(ctx context.Context, member client.ObjectKey, password string) (net.Conn, error)
	WaitForPod(ctx context.Context, out io.Writer, key client.ObjectKey) error
	CompareTrees(
		ctx context.Context, forwarded *zkclient.Client, servers []treecompare.Member, sourcePorts map[string]int32, o treecompare.Options, note func(string),
	) (*treecompare.Result, error)
}

// PortForwarder returns a local address for a port of a Pod.
type PortForwarder interface {
	PortForward(ctx context.Context, pod client.ObjectKey, port int32) (addr string, err error)
}

// CommandRunner runs a command in a container.
type CommandRunner interface {
	Exec(ctx context.Context, pod client.ObjectKey, container string, command []string, out io.Writer) error
}

// shell returns the command that runs a script with arguments.
func shell(script string, arguments ...string) []string {
	return append([]string{"sh", "-c", script, "sh"}, arguments...)
}

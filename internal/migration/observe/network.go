package observe

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// dialTargets prints each HOST:PORT among its arguments with open, refused or timeout. zkServer.sh needs bash too.
// It leaves no process that holds the output open, because the container runtime would wait for that.
const dialTargets = `exec 2>/dev/null
for target; do (
  exec 3< <(if true <"/dev/tcp/${target%:*}/${target##*:}"; then echo open; else echo refused; fi)
  read -r -t 5 result <&3 || { result=timeout; kill -KILL $!; }
  echo "$target $result"
) & done; wait`

const dialTimeout = 30 * time.Second

// Connection is the result of connecting to a port. A name that does not resolve counts as refused.
type Connection string

// The results of [Cluster.Dial].
const (
	Open     Connection = "open"
	Refused  Connection = "refused"
	TimedOut Connection = "timeout"
)

// Dial connects to each HOST:PORT from a container, and closes the connections at once.
func (c *Cluster) Dial(ctx context.Context, pod, container string, targets []string) (map[string]Connection, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	var out strings.Builder
	command := append([]string{"bash", "-c", dialTargets, "bash"}, targets...)
	err := c.Commands.Exec(ctx, client.ObjectKey{Namespace: c.Namespace, Name: pod}, container, command, &out) // complete output counts despite an error
	results := map[string]Connection{}
	for line := range strings.Lines(out.String()) {
		target, result, _ := strings.Cut(strings.TrimSpace(line), " ")
		results[target] = Connection(result)
	}
	for _, target := range targets {
		if results[target] == "" {
			return nil, fmt.Errorf("run bash in %s: %w", pod, cmp.Or(err, io.ErrUnexpectedEOF))
		}
	}
	return results, nil
}

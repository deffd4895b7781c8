package agent

import (
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	"github.com/zkensemble/zookeeper-operator/internal/agent/keys"
	"github.com/zkensemble/zookeeper-operator/internal/agent/sasl"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// runClient converts the mounted credentials for ZooKeeper's client, and replaces this process with that client. It
// returns only on failure.
func runClient(args []string) error {
	flags := flag.NewFlagSet(agentapi.Client, flag.ContinueOnError)
	certificate := flags.Bool(agentapi.FlagCertificate, false, "present a client certificate")
	user := flags.String(agentapi.FlagUser, "", "SASL user to authenticate as")
	certificateDir := flags.String("client-tls-dir", agentapi.ClientTLSDir, "directory with the client certificate")
	saslDir := flags.String("sasl-dir", agentapi.SASLDir, "directory with the password")
	dir := flags.String("tls-dir", agentapi.TLSDir, "in-memory directory from which the client reads its credentials")
	if err := flags.Parse(args); err != nil {
		return fmt.Errorf("%w: %w", fs.ErrInvalid, err)
	}
	program, err := exec.LookPath(flags.Arg(0))
	if err != nil {
		return fmt.Errorf("%w: %w", fs.ErrInvalid, err)
	}
	files := map[string][]byte{}
	if *certificate {
		if files[agentapi.ClientPair], err = keys.PairIn(*certificateDir); err != nil {
			return fmt.Errorf("the Secret with the client's certificate: %w", err)
		}
	}
	if *user != "" {
		if files[agentapi.JAAS], err = sasl.Login(*user, sasl.Read(*saslDir)); err != nil {
			return err
		}
	}
	for name, content := range files {
		if err := os.WriteFile(filepath.Join(*dir, name), content, 0o600); err != nil {
			return err
		}
	}
	return syscall.Exec(program, flags.Args(), os.Environ())
}

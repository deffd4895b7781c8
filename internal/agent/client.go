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

// runClient writes mounted credentials in the forms that ZooKeeper's own client reads, and replaces
// this process by that client. It returns only where it cannot.
func runClient(args []string) error {
	flags := flag.NewFlagSet(agentapi.Client, flag.ContinueOnError)
	certificate := flags.Bool(agentapi.FlagCertificate, false, "the client shows a certificate")
	user := flags.String(agentapi.FlagUser, "", "as whom the client logs in by SASL")
	certificateDir := flags.String("client-tls-dir", agentapi.ClientTLSDir, "mount of the certificate")
	saslDir := flags.String("sasl-dir", agentapi.SASLDir, "mount of the password")
	dir := flags.String("tls-dir", agentapi.TLSDir, "directory in memory from which the client reads them")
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

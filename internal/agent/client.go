package agent

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"

	"github.com/zkensemble/zookeeper-operator/internal/agent/keys"
	"github.com/zkensemble/zookeeper-operator/internal/agent/sasl"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient/tunnel"
)

// runClient converts the mounted credentials for ZooKeeper's client, and runs that client. Unless it relays
// the client's connections, the client replaces this process.
func runClient(ctx context.Context, args []string) error {
	flags := flag.NewFlagSet(agentapi.Client, flag.ContinueOnError)
	certificate := flags.Bool(agentapi.FlagCertificate, false, "present a client certificate")
	user := flags.String(agentapi.FlagUser, "", "SASL user to authenticate as")
	certificateDir := flags.String("client-tls-dir", agentapi.ClientTLSDir, "directory with the client certificate")
	saslDir := flags.String("sasl-dir", agentapi.SASLDir, "directory with the password")
	dir := flags.String("tls-dir", agentapi.TLSDir, "in-memory directory from which the client reads its credentials")
	relayTo := flags.String(agentapi.FlagRelayTo, "", "address of the members' tunnels, to which the client's connections are relayed")
	relayFrom := flags.String("listen", fmt.Sprintf("127.0.0.1:%d", agentapi.ClientPort), "address to which the client connects to be relayed")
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
	if *relayTo != "" {
		return runRelayed(ctx, flags.Args(), *relayFrom, *relayTo)
	}
	return syscall.Exec(program, flags.Args(), os.Environ())
}

// runRelayed runs a client, and relays its connections through a member's tunnel until it exits.
func runRelayed(ctx context.Context, command []string, from, to string) error {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", from)
	if err != nil {
		return err
	}
	defer listener.Close()
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go func() {
				if err := tunnel.Forward(ctx, conn, to, os.Getenv(agentapi.EnvSuperuserPassword)); err != nil {
					logf("cannot connect to a member at %s: %v", to, err)
				}
			}()
		}
	}()
	client := exec.CommandContext(ctx, command[0], command[1:]...)
	client.Stdin, client.Stdout, client.Stderr = os.Stdin, os.Stdout, os.Stderr
	return client.Run()
}

// clientExitCode returns the exit code of a client, which has printed its own error, or reports why it did not run.
func clientExitCode(err error) int {
	if exit, ran := errors.AsType[*exec.ExitError](err); ran && exit.Exited() {
		return exit.ExitCode()
	}
	if err != nil {
		return fail(err)
	}
	return 0
}

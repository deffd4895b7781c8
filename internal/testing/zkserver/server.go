// Package zkserver runs real ZooKeeper servers on loopback for tests and benchmarks.
// Most tests use an [Ensemble]. A test that writes the whole zoo.cfg calls [Launch].
// The benchmark commands use [Peer], [JVM] and [Process], on which both are built.
package zkserver

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/testing/poll"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
)

// Server is the process of a server, or of an agent that runs one. It stops when the test ends.
type Server struct {
	*Process

	tb     testing.TB
	mutex  sync.Mutex
	output bytes.Buffer
}

// Launch writes zoo.cfg and myid below dir, and starts a server with additional JVM flags.
func Launch(tb testing.TB, jars, dir, config string, id int, flags ...string) *Server {
	tb.Helper()
	require.NoError(tb, configure(dir, config, id))
	logging := filepath.Join(root(tb), "hack/lib/zookeeper/conf")
	jvm := SmallJVM(jars, append([]string{
		"-Djava.net.preferIPv4Stack=true",
		"-Dlogback.configurationFile=" + logging + "/logback.xml",
		"-Dlog4j.configuration=file:" + logging + "/log4j.properties", // for 3.7 and earlier
	}, flags...)...)
	return start(tb, jvm.Command(tb.Context(), dir))
}

// LaunchAgent runs an agent's command line with additional environment variables.
func LaunchAgent(tb testing.TB, line []string, env ...string) *Server {
	tb.Helper()
	return start(tb, AgentCommand(tb.Context(), line, env...))
}

func start(tb testing.TB, command *exec.Cmd) *Server {
	tb.Helper()
	s := &Server{tb: tb}
	command.Stdout, command.Stderr = s, s
	var err error
	s.Process, err = startProcess(command)
	require.NoError(tb, err)
	tb.Cleanup(func() { <-s.Done })
	return s
}

// WriteFiles writes files by their paths below dir, and creates their directories.
func WriteFiles[T string | []byte](tb testing.TB, dir string, files map[string]T) {
	tb.Helper()
	require.NoError(tb, WriteTree(dir, 0o644, files))
}

// WriteTree is [WriteFiles] with a file mode, and without a test.
func WriteTree[T string | []byte](dir string, mode os.FileMode, files map[string]T) error {
	for name, content := range files {
		path := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o755), os.WriteFile(path, []byte(content), mode)); err != nil {
			return err
		}
	}
	return nil
}

// Kill kills the server and waits for its exit. It fails the test if the process has already exited.
func (s *Server) Kill() {
	s.tb.Helper()
	require.NoError(s.tb, s.Command.Cancel())
	<-s.Done
}

// Stop is [Server.Kill] for a server that may have exited, or is nil.
func (s *Server) Stop() {
	if s != nil {
		s.Process.Stop()
	}
}

// Signal sends a signal to the process.
func (s *Server) Signal(signal syscall.Signal) {
	s.tb.Helper()
	require.NoError(s.tb, s.Command.Process.Signal(signal))
}

// Write appends to the server's output.
func (s *Server) Write(p []byte) (int, error) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return s.output.Write(p)
}

// Logged reports whether the server has logged a text.
func (s *Server) Logged(text string) bool {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return bytes.Contains(s.output.Bytes(), []byte(text))
}

// OutputFrom returns what the server has logged after a number of bytes.
func (s *Server) OutputFrom(offset int) string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return string(s.output.Bytes()[offset:])
}

// Tail returns the end of the server's output.
func (s *Server) Tail() string {
	text := s.OutputFrom(0)
	return text[max(0, len(text)-6000):]
}

// Await polls a condition. After the timeout, it logs the output of the servers and fails the test.
func Await(tb testing.TB, timeout time.Duration, what string, condition func() bool, servers ...*Server) {
	tb.Helper()
	err := poll.Until(tb.Context(), 200*time.Millisecond, timeout, func(context.Context) error {
		if condition() {
			return nil
		}
		return fmt.Errorf("waited %v until %s", timeout, what)
	})
	for _, server := range servers {
		if err != nil && server != nil {
			tb.Log(server.Tail())
		}
	}
	require.NoError(tb, err)
}

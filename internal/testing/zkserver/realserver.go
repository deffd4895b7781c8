// Package zkserver starts real ZooKeeper servers for tests that want to know
// what a server makes of a configuration.
package zkserver

import (
	"bytes"
	"context"
	"encoding/binary"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/testing/ports"
	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
)

// Server is a running JVM and what it logged.
type Server struct {
	Command *exec.Cmd
	// Done is closed when the process has ended.
	Done chan struct{}

	mutex  sync.Mutex
	output bytes.Buffer
}

// Launch writes the files of a server and starts it, with further flags for the JVM. It ends
// with the test.
func Launch(tb testing.TB, jars, folder, config string, id int, flags ...string) *Server {
	tb.Helper()
	for name, text := range map[string]string{"data/myid": strconv.Itoa(id) + "\n", "log/.keep": "", "conf/zoo.cfg": config} {
		path := filepath.Join(folder, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			tb.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			tb.Fatal(err)
		}
	}
	server := &Server{Done: make(chan struct{})}
	server.Command = exec.CommandContext(tb.Context(), "java", slices.Concat([]string{
		"-Xmx128m", "-XX:TieredStopAtLevel=1", "-Djava.net.preferIPv4Stack=true",
		"-Dlogback.configurationFile=" + filepath.Join(root(tb), "hack/lib/zookeeper/conf/logback.xml"),
		"-Dlog4j.configuration=file:" + filepath.Join(root(tb), "hack/lib/zookeeper/conf/log4j.properties"), // for 3.7 and earlier
	}, flags, []string{"-cp", jars + "/*", "org.apache.zookeeper.server.quorum.QuorumPeerMain", filepath.Join(folder, "conf/zoo.cfg")})...)
	server.Command.Dir = folder
	server.Command.Stdout, server.Command.Stderr = server, server
	if err := server.Command.Start(); err != nil {
		tb.Fatal(err)
	}
	go func() {
		defer close(server.Done)
		_ = server.Command.Wait() // the exit code is in ProcessState
	}()
	tb.Cleanup(func() { <-server.Done })
	return server
}

// Releases are those of each line that the operator supports with which the tests
// are made.
var Releases = []string{"3.7.2", "3.8.6", "3.9.7"}

// AllReleases adds other patch releases, for tests of what a patch release may change.
var AllReleases = slices.Concat(Releases, []string{"3.8.7", "3.9.5"})

// OldReleases are unsupported releases that users migrate from. Only hack/lib/real-servers.sh provides
// their jars, so tests that start them must require ZK_REAL_STARTS.
var OldReleases = []string{"3.4.10", "3.5.10", "3.6.4"}

// Jars returns the directory with a release's jars. It ends the test as [prereq.Jars] does.
func Jars(tb testing.TB, release string) string {
	tb.Helper()
	if slices.Contains(OldReleases, release) {
		return prereq.OldJars(tb, release)
	}
	return prereq.Jars(tb, release)
}

// root is the directory of the module. The go command is asked, since a test that is built with
// -trimpath does not know where its source is.
func root(tb testing.TB) string {
	tb.Helper()
	module, err := exec.CommandContext(tb.Context(), "go", "env", "GOMOD").Output()
	if err != nil {
		tb.Fatalf("find the module: %v", err)
	}
	return filepath.Dir(string(module))
}

// Write takes what the server logs.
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

// Tail is the end of what the server logged.
func (s *Server) Tail() string {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	text := s.output.String()
	return text[max(0, len(text)-6000):]
}

// Await waits until something is so, and shows what the servers logged where it does not come.
func Await(tb testing.TB, within time.Duration, what string, is func() bool, servers ...*Server) {
	tb.Helper()
	for deadline := time.After(within); !is(); {
		select {
		case <-deadline:
			for _, server := range servers {
				tb.Log(server.Tail())
			}
			tb.Fatalf("waited in vain until %s", what)
		case <-time.After(200 * time.Millisecond):
		}
	}
}

// Ports are those of one server.
type Ports struct{ Client, Quorum, Election, Admin, Secure int }

// FreePorts reserves the ports of one server until the test ends.
func FreePorts(tb testing.TB) Ports {
	tb.Helper()
	return Ports{Client: ports.Reserve(tb), Quorum: ports.Reserve(tb), Election: ports.Reserve(tb), Admin: ports.Reserve(tb), Secure: ports.Reserve(tb)}
}

// Dial connects to a port of this machine, for five seconds.
func Dial(ctx context.Context, port int) (net.Conn, error) {
	dialer := net.Dialer{Timeout: 5 * time.Second}
	connection, err := dialer.DialContext(ctx, "tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	if err == nil {
		err = connection.SetDeadline(time.Now().Add(5 * time.Second))
	}
	return connection, err
}

// HasSession asks for a session, which only a server that serves and can write
// its log gives.
func HasSession(ctx context.Context, port int) bool {
	connection, err := Dial(ctx, port)
	if err != nil {
		return false
	}
	defer connection.Close()
	request := struct {
		Length, Protocol int32
		LastZxid         int64
		Timeout          int32
		Session          int64
		PasswordLength   int32
		Password         [16]byte
	}{Length: 44, Timeout: 10_000, PasswordLength: 16}
	if err := binary.Write(connection, binary.BigEndian, request); err != nil {
		return false
	}
	var answer struct {
		Length, Protocol, Timeout int32
		Session                   int64
	}
	err = binary.Read(connection, binary.BigEndian, &answer)
	return err == nil && answer.Session != 0
}

package zkserver

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
)

// S3 is a real S3 server with one bucket whose objects are files.
type S3 struct {
	Endpoint, Bucket string
	// Folder has the objects of the bucket.
	Folder string
	// Credentials is a directory with the files accessKeyId and secretAccessKey.
	Credentials string

	tb      testing.TB
	program string
	port    int
	process *Server
}

// Keys that an [S3] accepts.
const (
	AccessKey = "the-access-key"
	SecretKey = "the-secret-key"
)

// LaunchS3 starts versitygw. It stops when the test ends.
func LaunchS3(tb testing.TB) *S3 {
	tb.Helper()
	s := &S3{tb: tb, program: prereq.Tool(tb, "versitygw"), port: FreePorts(tb).Client, Bucket: "backups", Credentials: tb.TempDir()}
	s.Endpoint, s.Folder = fmt.Sprintf("http://127.0.0.1:%d", s.port), filepath.Join(tb.TempDir(), "buckets", s.Bucket)
	require.NoError(tb, os.MkdirAll(s.Folder, 0o700), os.Mkdir(filepath.Join(s.Folder, "../../attributes"), 0o700))
	WriteFiles(tb, s.Credentials, map[string]string{"accessKeyId": AccessKey, "secretAccessKey": SecretKey + "\n"})
	s.Start()
	return s
}

// Start restarts the server after [S3.Stop].
func (s *S3) Start() {
	s.tb.Helper()
	s.process = start(s.tb, exec.CommandContext(s.tb.Context(), s.program, "--quiet", "--port", fmt.Sprintf("127.0.0.1:%d", s.port),
		"--access", AccessKey, "--secret", SecretKey, "posix", "--sidecar", filepath.Join(s.Folder, "../../attributes"), filepath.Dir(s.Folder)))
	awaitListening(s.tb, s.port, s.process)
}

// Stop kills the server.
func (s *S3) Stop() { s.process.Stop() }

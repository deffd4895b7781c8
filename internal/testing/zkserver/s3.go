package zkserver

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
)

// S3 is a real server of that protocol, with one bucket whose objects are files.
type S3 struct {
	Endpoint, Bucket string
	// Folder has the objects of the bucket.
	Folder string
	// Credentials is a directory with the files accessKeyId and secretAccessKey.
	Credentials string

	tb      testing.TB
	program string
	port    int
	command *exec.Cmd
}

// Keys that an [S3] lets in.
const (
	AccessKey = "the-access-key"
	SecretKey = "the-secret-key"
)

// LaunchS3 starts versitygw. It ends with the test.
func LaunchS3(tb testing.TB) *S3 {
	tb.Helper()
	s := &S3{tb: tb, program: prereq.Tool(tb, "versitygw"), port: FreePorts(tb).Client, Bucket: "backups", Credentials: tb.TempDir()}
	s.Endpoint, s.Folder = fmt.Sprintf("http://127.0.0.1:%d", s.port), filepath.Join(tb.TempDir(), "buckets", s.Bucket)
	for _, err := range []error{
		os.MkdirAll(s.Folder, 0o700), os.Mkdir(filepath.Join(s.Folder, "../../attributes"), 0o700),
		os.WriteFile(filepath.Join(s.Credentials, "accessKeyId"), []byte(AccessKey), 0o600),
		os.WriteFile(filepath.Join(s.Credentials, "secretAccessKey"), []byte(SecretKey+"\n"), 0o600),
	} {
		if err != nil {
			tb.Fatal(err)
		}
	}
	tb.Cleanup(s.Stop)
	s.Start()
	return s
}

// Start brings the server back after [S3.Stop].
func (s *S3) Start() {
	s.tb.Helper()
	s.command = exec.CommandContext(s.tb.Context(), s.program, "--quiet", "--port", fmt.Sprintf("127.0.0.1:%d", s.port),
		"--access", AccessKey, "--secret", SecretKey, "posix", "--sidecar", filepath.Join(s.Folder, "../../attributes"), filepath.Dir(s.Folder))
	if err := s.command.Start(); err != nil {
		s.tb.Fatal(err)
	}
	Await(s.tb, time.Minute, "the store listens", func() bool {
		conn, err := Dial(s.tb.Context(), s.port)
		return err == nil && conn.Close() == nil
	})
}

// Stop kills the server.
func (s *S3) Stop() {
	if s.command != nil && s.command.Process != nil {
		_ = s.command.Process.Kill() // it may have ended with the test
		_ = s.command.Wait()
	}
	s.command = nil
}

package zkserver

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// S3 is a real server of that protocol, with one bucket whose objects are files.
type S3 struct {
	Endpoint, Bucket string
	// Folder has the objects of the bucket.
	Folder string
	// Credentials is a directory with the files accessKeyId and secretAccessKey.
	Credentials string

	t       *testing.T
	program string
	port    int
	command *exec.Cmd
}

// Keys that an [S3] lets in.
const (
	AccessKey = "the-access-key"
	SecretKey = "the-secret-key"
)

// LaunchS3 starts versitygw, which it builds once. It ends with the test.
func LaunchS3(t *testing.T) *S3 {
	t.Helper()
	program, err := exec.CommandContext(t.Context(), filepath.Join(root(t), "hack/lib/tool.sh"), "versitygw").Output()
	if err != nil {
		t.Fatal(err)
	}
	s := &S3{t: t, program: strings.TrimSpace(string(program)), port: FreePorts(t).Client, Bucket: "backups", Credentials: t.TempDir()}
	s.Endpoint, s.Folder = fmt.Sprintf("http://127.0.0.1:%d", s.port), filepath.Join(t.TempDir(), "buckets", s.Bucket)
	for _, err := range []error{
		os.MkdirAll(s.Folder, 0o700), os.Mkdir(filepath.Join(s.Folder, "../../attributes"), 0o700),
		os.WriteFile(filepath.Join(s.Credentials, "accessKeyId"), []byte(AccessKey), 0o600),
		os.WriteFile(filepath.Join(s.Credentials, "secretAccessKey"), []byte(SecretKey+"\n"), 0o600),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	t.Cleanup(s.Stop)
	s.Start()
	return s
}

// Start brings the server back after [S3.Stop].
func (s *S3) Start() {
	s.t.Helper()
	s.command = exec.CommandContext(s.t.Context(), s.program, "--quiet", "--port", fmt.Sprintf("127.0.0.1:%d", s.port),
		"--access", AccessKey, "--secret", SecretKey, "posix", "--sidecar", filepath.Join(s.Folder, "../../attributes"), filepath.Dir(s.Folder))
	if err := s.command.Start(); err != nil {
		s.t.Fatal(err)
	}
	Await(s.t, time.Minute, "the store listens", func() bool {
		conn, err := Dial(s.t.Context(), s.port)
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

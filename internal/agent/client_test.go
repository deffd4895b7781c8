package agent

import (
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/certs"
	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
)

// The client starts only with credentials in the formats that it reads.
func TestAClientIsGivenItsCredentials(t *testing.T) {
	t.Parallel()
	prereq.Programs(t, "coreutils dash", "cat", "sh")
	company, err := certs.New("company")
	if err != nil {
		t.Fatal(err)
	}
	pair, err := company.Issue("alice", time.Hour) // in PKCS #1, as by cert-manager
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]string{agentapi.Certificate: string(pair.Certificate), agentapi.PrivateKey: string(pair.Key), "alice": `a "b"`, "bob": "his\n"}
	for name, c := range map[string]struct {
		flag, mockSrvr string
		mounted        map[string]string
		starts         bool
	}{
		"a certificate":     {"--certificate", "BEGIN PRIVATE KEY", all, true},
		"a user":            {"--user=alice", "Client {\n  org.apache.zookeeper.server.auth.DigestLoginModule required\n  username=\"alice\"\n  password=\"a \\\"b\\\"\";", all, true},
		"a missing Secret":  {"--certificate", "tls.crt is missing", nil, false},
		"an unknown user":   {"--user=carol", "no user carol", all, false},
		"an unfit password": {"--user=bob", "line break", all, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p, dir := &pod{t: t, root: t.TempDir()}, t.TempDir()
			for file, content := range c.mounted {
				p.write(file, content, 0o600)
			}
			agent := exec.CommandContext(t.Context(), os.Args[0], agentapi.Client, c.flag,
				"--client-tls-dir="+p.root, "--sasl-dir="+p.root, "--tls-dir="+dir, "--", "sh", "-c", `cat "$0"/*`, dir)
			agent.Env = append(os.Environ(), asAgent+"=1")
			if out, err := agent.CombinedOutput(); (err == nil) != c.starts || !strings.Contains(string(out), c.mockSrvr) {
				t.Errorf("want %q, got %v:\n%s", c.mockSrvr, err, out)
			}
		})
	}
}

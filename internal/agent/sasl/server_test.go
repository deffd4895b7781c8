package sasl

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/certs"
)

func TestARestartedServerKeepsValidCredentials(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ principal, file, content string }{{"", "alice", "hers"}, {"zookeeper/_HOST@A", agentapi.Keytab, certs.Keytab}} {
		s := Server{Mounted: t.TempDir(), Installed: t.TempDir(), Principal: c.principal, Host: "zk-0"}
		install := func(content string, works bool) map[string][]byte {
			t.Helper()
			if err := os.WriteFile(filepath.Join(s.Mounted, c.file), []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
			if got, err := s.Install(); err != nil || got.Usable != works || (got.Problem == nil) != works {
				t.Errorf("%s with %q: %+v, %v", c.file, content, got, err)
			}
			return Read(s.Installed)
		}
		install("", false)
		valid := install(c.content, true)
		if !cmp.Equal(valid, install("", true)) || strings.Contains(string(valid[agentapi.JAAS]), s.Mounted) {
			t.Errorf("the server depends on the mounted %s", c.file)
		}
	}
}

func TestAKeytabNeedsTheServersKey(t *testing.T) {
	t.Parallel()
	usable := func(keytab, host string) bool {
		return agentapi.CheckKeytab([]byte(keytab), "zookeeper/_HOST@A", host) == nil
	}
	afterDeletedEntry := "\x05\x02\xff\xff\xff\xfe\x00\x00" + certs.Keytab[2:]
	for host, want := range map[string]bool{"zk-0": true, "ZK-0": true, agentapi.AnyHost: true, "zk-1": false} {
		if usable(certs.Keytab, host) != want || usable(afterDeletedEntry, host) != want {
			t.Errorf("%s: want %t", host, want)
		}
	}
	for i := range len(certs.Keytab) {
		if usable(certs.Keytab[:i], "zk-0") || usable(certs.Keytab[:i]+"\xff"+certs.Keytab[i+1:], "zk-1") {
			t.Errorf("a keytab that is damaged at byte %d is accepted", i)
		}
	}
}

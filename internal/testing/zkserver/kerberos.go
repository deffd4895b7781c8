package zkserver

import (
	"fmt"
	"os"
	"os/exec"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/ports"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
)

// NewRealm creates the Kerberos realm EXAMPLE.ORG. It writes krb5.conf to the path config, and adds each
// principal to its keytab. It needs the Debian packages krb5-kdc and krb5-admin-server.
func NewRealm(tb testing.TB, config string, keytabs map[string]string) (startKDC func()) {
	tb.Helper()
	port := ports.Reserve(tb) // the KDC listens on TCP only, because the reservation holds the UDP port
	require.NoError(tb, os.WriteFile(config, fmt.Appendf(nil, "[libdefaults]\ndefault_realm = EXAMPLE.ORG\nudp_preference_limit = 1\n[realms]\nEXAMPLE.ORG = {\n"+
		"kdc = 127.0.0.1:%[1]d\nkdc_listen = \"\"\nkdc_tcp_listen = 127.0.0.1:%[1]d\ndatabase_name = %[2]s/principals\nkey_stash_file = %[2]s/stash\n}\n", port, tb.TempDir()), 0o600))
	tb.Setenv("PATH", os.Getenv("PATH")+":/usr/sbin")
	tb.Setenv("KRB5_CONFIG", config)
	tb.Setenv("KRB5_KDC_PROFILE", config)
	Run(tb, "kdb5_util", "create", "-s", "-P", "master")
	for principal, keytab := range keytabs {
		Run(tb, "kadmin.local", "addprinc", "-randkey", principal)
		Run(tb, "kadmin.local", "ktadd", "-k", keytab, principal)
	}
	return func() { awaitListening(tb, port, start(tb, exec.CommandContext(tb.Context(), "krb5kdc", "-n"))) }
}

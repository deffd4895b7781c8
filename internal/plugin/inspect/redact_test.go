package inspect

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Each line contains a secret in a format that programs commonly use.
func TestRedactor(t *testing.T) {
	t.Parallel()
	const secret = "correct-horse"
	for _, line := range []string{
		"Picked up JAVA_TOOL_OPTIONS: -Djavax.net.ssl.keyStorePassword=" + secret, `{"error":"cannot log in: password=` + secret + `"}`,
		"GET https://vault/v1/login?user=zk&token=" + secret, "SERVER_JVMFLAGS=-Dzookeeper.ssl.keyStore.password=" + secret,
		`{"spec":"{\"password\":\"` + secret + `\"}"}`, "-Dserver.ssl.key-store-password=" + secret,
		`{"password":"` + secret, `{\"password\":\"` + secret,
		`{"message":"password={}","arguments": ["]` + secret + `"]}`, `{"message":"{}={}","arguments":["x.password","` + secret + `"]}`,
		"ssl.keyStore.password=" + secret, "-Dmy.token=" + secret + " -Xmx1g", `{"password":"` + secret + `"}`, `{"apiKey": "a \"` + secret + `\" b"}`,
		"password: '" + secret + " x'", "PWD: " + secret, "credentials=" + secret, "Authorization: Bearer " + secret, "got basic " + secret + " from a client",
		"connect to https://admin:" + secret + "@store/x", "-----BEGIN EC PRIVATE KEY-----\n" + secret,
	} {
		r := redactor{}
		if clean := r.text(line); strings.Contains(clean, "horse") || r.removed == 0 {
			t.Errorf("%q becomes %q", line, clean)
		}
	}
	r := redactor{}
	arguments := []any{"--password", secret, "--port", "2181"}
	if diff := cmp.Diff([]any{"--password", redacted, "--port", "2181"}, r.object(arguments)); diff != "" {
		t.Errorf("the arguments of a program (-want +got):\n%s", diff)
	}
}

func TestRedactorRemovesCredentialsFromDebugLogs(t *testing.T) {
	t.Parallel()
	for line, secret := range map[string]string{
		"Client credentials: ['ip,'127.0.0.1\n, 'super,'\n, 'digest,'super:SECRET\n]":    "0123456789abcdefghij+/ABCDE=",
		`{"message":"ACLs for node: {}","arguments": ["[31,s{'digest,'app:SECRET}\n]"]}`: `0123456789abcdefghij+\/ABCDE=`,
		"TRACE [nioEventLoopGroup-4-1:NettyServerCnxn@376] - 0x1000a buf SECRET":         "73757065723a78",
		`{"message":"after readbytes 0x{} bb {}","arguments": ["1000a","SECRET"]}`:       "73757065723a78",
	} {
		r := redactor{}
		if got := r.text(strings.Replace(line, "SECRET", secret, 1)); strings.Contains(got, secret[:10]) || r.removed == 0 {
			t.Errorf("%q becomes %q", line, got)
		}
	}
}

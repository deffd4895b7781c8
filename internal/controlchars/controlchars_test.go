package controlchars_test

import (
	"encoding/json"
	"io"
	"strings"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/controlchars"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
)

func TestEscape(t *testing.T) {
	t.Parallel()
	for text, want := range map[string]string{
		"grüße\t世界 🙂 \ufffd\n":   "grüße\t世界 🙂 \ufffd\n",
		"\x1b[2J\a\b\r\x00\x7f":  `\u001b[2J\u0007\u0008\u000d\u0000\u007f`,
		"\u009b2J \x9b2J":        `\u009b2J \ufffd2J`,
		"\u202e\u2028\U000e0001": `\u202e\u2028\udb40\udc01`,
	} {
		if got := controlchars.Escape(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestEscapedJSONKeepsItsValue(t *testing.T) {
	t.Parallel()
	const value = "\\\x7f\u009b\x1b\u202e\U000e0001"
	encoded, err := json.Marshal(value)
	require.NoError(t, err)
	var got string
	require.NoError(t, json.Unmarshal([]byte(controlchars.Escape(string(encoded))), &got))
	if got != value {
		t.Errorf("got %q, want %q", got, value)
	}
}

func TestWriterGivesTheSameOutputForEverySplit(t *testing.T) {
	t.Parallel()
	const (
		text = "ü世🙂\u202e\t\x1b\u009b\xe4\xb8\x1b\xc2\n"
		want = "ü世🙂\u202e\t" + `\u001b\u009b\ufffd\ufffd\u001b\ufffd` + "\n"
	)
	for size := 1; size <= len(text); size++ {
		var got strings.Builder
		w := controlchars.NewWriter(&got)
		for at := 0; at < len(text); at += size {
			_, err := io.WriteString(w, text[at:min(at+size, len(text))])
			require.NoError(t, err)
		}
		if got.String() != want {
			t.Errorf("writes of %d bytes: got %q, want %q", size, &got, want)
		}
	}
}

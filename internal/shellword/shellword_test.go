package shellword

import (
	"os/exec"
	"strings"
	"testing"
)

func TestShellReadsOneUnchangedWord(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"", "a/b-1.gz", "old copy (2)", "it's", `$HOME "\`, "~", "*", "#a", "{a,b}", "Zürich", "a\n'1\\", "\xfc"} {
		out, err := exec.CommandContext(t.Context(), "bash", "-c", "printf '<%s>' "+Quote(text)+" end").Output()
		if err != nil || string(out) != "<"+text+"><end>" || strings.Contains(Quote(text), "\n") {
			t.Errorf("%s is read as %q: %v", Quote(text), out, err)
		}
	}
}

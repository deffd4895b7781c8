package reasons

import (
	"regexp"
	"strings"
	"testing"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
)

// Every reason has an offline explanation without Markdown markup.
func TestText_EveryReason(t *testing.T) {
	t.Parallel()
	markup := regexp.MustCompile("`|\\*\\*|\\]\\(|^#")
	for _, reason := range plan.Reasons() {
		text, known := Text(cli.Streams{}, string(reason))
		if !known || len(text) < 40 {
			t.Errorf("%s is not explained: %q", reason, text)
		}
		if found := markup.FindString(text); found != "" {
			t.Errorf("%s is explained with the markup %q:\n%s", reason, found, text)
		}
		for line := range strings.SplitSeq(text, "\n") {
			if len([]rune(line)) > cli.DefaultWidth && !strings.HasPrefix(line, "  ") {
				t.Errorf("%s: a line of %d characters: %s", reason, len([]rune(line)), line)
			}
		}
	}
}

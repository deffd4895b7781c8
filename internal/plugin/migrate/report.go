package migrate

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/shellword"
)

// report is the state of a migration and what to do next.
type report struct {
	status          string
	problems, notes []string
	// waiting means that the previous step has not taken effect, or that the problems may resolve themselves.
	waiting bool

	next     []step
	instead  []step // make a live migration possible
	rollback []step
}

// step is an instruction with its commands.
type step struct {
	text     string
	commands []string
	action   *action // nil if the step is left to the user
}

func manual(text string, commands ...string) step { return step{text: text, commands: commands} }

// needing adds the problems that keep a report's steps from being performed.
func (r report) needing(problems []string) report {
	r.problems = append(r.problems, problems...)
	return r
}

// print writes the report, and returns [cli.ErrFindings] if there are problems, or if strict is set and the
// next step has to wait. Scripts rely on the format: a command is a line that begins with two spaces and kubectl.
func (r report) print(s cli.Streams, strict bool) error {
	var b strings.Builder
	paragraph := func(label, text string) {
		if s.Width == 0 {
			b.WriteString(label + strings.Join(strings.Fields(s.Target.Qualify(text)), " ") + "\n")
		} else {
			b.WriteString(s.HangingIndent(label, text) + "\n")
		}
	}
	paragraph("", r.status)
	for _, note := range r.notes {
		paragraph("note: ", note)
	}
	for _, problem := range r.problems {
		paragraph("error: ", problem)
	}
	section := func(title string, steps []step) {
		for i, step := range steps {
			if i == 0 {
				b.WriteString("\n" + title + "\n")
			}
			paragraph(fmt.Sprintf("%d. ", i+1), step.text)
			for _, command := range step.commands {
				b.WriteString("  " + command + "\n")
			}
		}
	}
	section("Next steps:", r.next)
	section("To migrate live instead:", r.instead)
	section("To roll back instead:", r.rollback)
	if _, err := io.WriteString(s.Out, b.String()); err != nil {
		return err
	}
	if len(r.problems) > 0 || strict && r.waiting {
		return cli.ErrFindings
	}
	return nil
}

// kubectl returns a command line for the migration's cluster and namespace.
func (r *request) kubectl(words ...string) string {
	words = slices.Concat([]string{"kubectl"}, words, []string{"-n", r.namespace}, r.clusterFlags)
	for i, word := range words {
		words[i] = shellword.Quote(word)
	}
	return strings.Join(words, " ")
}

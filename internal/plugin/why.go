package plugin

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/docs/operations"
)

func newWhyCommand(s streams, connect connector) *cobra.Command {
	command := &cobra.Command{
		Use:     "why NAME",
		Aliases: []string{"explain-wait"},
		Short:   "Explain what an ensemble waits for, and what you can do",
		Long:    "Explain what an ensemble waits for, what ends it, and what you can do.",
		Example: "  kubectl zk why zk",
		Args:    cobra.ExactArgs(1),
	}
	return withCluster(command, connect, func(ctx context.Context, c *cluster, arguments []string) error {
		e, err := c.getEnsemble(ctx, arguments[0])
		if err != nil {
			return err
		}
		return s.writeWhy(e)
	})
}

// writeWhy prints the reason of the Ready condition, its age and its explanation.
func (s streams) writeWhy(e *v1alpha1.ZooKeeperEnsemble) error {
	ready := conditionOf(e, v1alpha1.ConditionReady)
	p := painter(s.colour)
	text := fmt.Sprintf("%s for %s\n\n%s\n", p.paint(bold, ready.Reason), s.age(ready.LastTransitionTime), s.wrap(ready.Message, ""))
	if meaning, known := s.reasonText(ready.Reason); known && ready.Status != metav1.ConditionTrue {
		text += "\n" + meaning + "\n"
	}
	_, err := io.WriteString(s.out, text)
	return err
}

// reasonText returns the documentation of a reason without Markdown markup, and whether there is any.
func (s streams) reasonText(reason string) (string, bool) {
	_, section, known := strings.Cut(operations.Steps, "\n### `"+reason+"`\n")
	if !known {
		_, section, known = strings.Cut(operations.Steps, "\n#### `"+reason+"`\n")
	}
	if !known {
		return "", false
	}
	if end := heading.FindStringIndex(section); end != nil {
		section = section[:end[0]]
	}
	p := painter(s.colour)
	var out []string
	var notes footnotes
	code := false
	for paragraph := range strings.SplitSeq(strings.TrimSpace(section), "\n\n") {
		if strings.HasPrefix(paragraph, "```") || code {
			// A code block is printed unchanged, so that it can be copied.
			code = strings.Count(paragraph, "```")%2 == 1 != code
			out = append(out, indented(fence.ReplaceAllString(paragraph, "")))
			continue
		}
		var lines []string
		for i, item := range items.Split("\n"+paragraph, -1) {
			item = link.ReplaceAllStringFunc(strings.TrimSpace(item), notes.add)
			item = emphasis.ReplaceAllStringFunc(item, func(text string) string { return p.paint(bold, strings.Trim(text, "*")) })
			switch item = strings.ReplaceAll(item, "`", ""); {
			case i > 0:
				lines = append(lines, s.wrap("- "+item, "  "))
			case item != "": // text before a list, or a plain paragraph
				lines = append(lines, s.wrap(item, ""))
			}
		}
		out = append(out, strings.Join(lines, "\n"))
	}
	if len(notes) > 0 {
		out = append(out, indented(strings.Join(notes, "\n")))
	}
	return strings.Join(out, "\n\n"), true
}

// footnotes are the numbered URLs of the links in a text.
type footnotes []string

// add records the URL of a Markdown link in steps.md, and returns the link's text with its number.
func (f *footnotes) add(markdown string) string {
	match := link.FindStringSubmatch(markdown)
	text, target := match[1], match[2]
	if reference, err := url.Parse(target); err == nil {
		page := url.URL{Scheme: "https", Host: "github.com", Path: "/zkensemble/zookeeper-operator/blob/main/docs/operations/steps.md"}
		target = page.ResolveReference(reference).String()
	}
	*f = append(*f, fmt.Sprintf("[%d] %s", len(*f)+1, target))
	return fmt.Sprintf("%s [%d]", text, len(*f))
}

var (
	heading  = regexp.MustCompile(`(?m)^#{2,4} `)
	fence    = regexp.MustCompile("(?m)^```.*\n?")
	link     = regexp.MustCompile(`\[([^\]]*)\]\(([^)]*)\)`)
	emphasis = regexp.MustCompile(`\*{1,2}[^*\n]+\*{1,2}`)
	items    = regexp.MustCompile(`\n[*-] `)
)

func indented(text string) string {
	return "  " + strings.ReplaceAll(strings.TrimRight(text, "\n"), "\n", "\n  ")
}

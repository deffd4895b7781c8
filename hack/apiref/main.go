// Command apiref rewrites the field tables that crd-ref-docs generates. That tool knows only the
// schema's defaults, whereas most are applied by the operator and stated in the fields' comments.
package main

import (
	"log"
	"os"
	"regexp"
	"strings"
)

// page is relative to api/v1alpha1, where go generate runs this command.
const page = "../../docs/reference/api.md"

var (
	fieldRow = regexp.MustCompile("(?m)^\\| (`\\w+` _.*?_) \\| (.*) \\| (.*) \\| (.*) \\|$")
	// wrapped matches a line break of a comment, unless a list item follows.
	wrapped = regexp.MustCompile(`<br />([^-*]|[-*]\S)`)
	// defaultSentence ends at a period that is not part of a value, such as ca.crt.
	defaultSentence = regexp.MustCompile(` (?:Defaults to|By default,|If unset,) (.+?)\.( |$)`)
	markers         = strings.NewReplacer(`Optional: \{\} <br />`, "", `Required: \{\}`, "Required")
)

func main() {
	text, err := os.ReadFile(page)
	if err != nil {
		log.Fatal(err)
	}
	if err := os.WriteFile(page, []byte(rewrite(string(text))), 0o600); err != nil { //nolint:gosec // The path is a constant.
		log.Fatal(err)
	}
}

// rewrite moves each field's default from its description to its column, and omits "Optional".
func rewrite(text string) string {
	return fieldRow.ReplaceAllStringFunc(text, func(row string) string {
		cells := fieldRow.FindStringSubmatch(row)
		description, value := wrapped.ReplaceAllString(cells[2], " $1"), cells[3]
		if sentence := defaultSentence.FindStringSubmatch(description); sentence != nil {
			description = strings.Replace(description, sentence[0], sentence[2], 1)
			value = strings.ReplaceAll(sentence[1], ", and to ", ", and ")
			value = strings.ReplaceAll(value, "*", `\*`) // in cron schedules
		}
		validation := strings.TrimSuffix(markers.Replace(cells[4]), " <br />")
		return "| " + strings.Join([]string{cells[1], description, value, validation}, " | ") + " |"
	})
}

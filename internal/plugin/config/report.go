package config

import (
	"encoding/json"
	"io"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/zkconfig/lint"
)

func (r report) write(output string, s cli.Streams) error {
	var err error
	if output == "json" {
		err = r.writeJSON(s.Out)
	} else {
		err = r.writeText(s)
	}
	if err == nil && r.Errors > 0 {
		return cli.ErrFindings
	}
	return err
}

// report is the result of lint, in the form of its JSON output.
type report struct {
	Version  string          `json:"version"`
	Errors   int             `json:"errors"`
	Warnings int             `json:"warnings"`
	Hints    int             `json:"hints"`
	Findings []reportFinding `json:"findings"`

	sources map[lint.File]source
}

type reportFinding struct {
	Path string `json:"path"`
	lint.Finding
}

func newReport(sources map[lint.File]source, version string, findings []lint.Finding) report {
	r := report{Version: version, Findings: []reportFinding{}, sources: sources}
	for _, finding := range findings {
		r.Findings = append(r.Findings, reportFinding{Path: sources[finding.File].path, Finding: finding})
		switch finding.Severity {
		case lint.Error:
			r.Errors++
		case lint.Warning:
			r.Warnings++
		case lint.Hint:
			r.Hints++
		}
	}
	return r
}

func (r report) writeJSON(w io.Writer) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	return encoder.Encode(r)
}

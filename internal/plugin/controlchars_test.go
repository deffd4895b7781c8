package plugin

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
)

// controlText sets the window title, clears the screen in two ways, and uses one of the plugin's own colours.
const controlText = "<\x1b]0;title\a\x1b[2J\u009b2J\x7f\b\x1b[31;1mred>"

func expectNoControls(t *testing.T, name, text string) {
	t.Helper()
	if strings.ContainsFunc(text, func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }) || !strings.Contains(text, "title") {
		t.Errorf("%s must show the text without control characters: %q", name, text)
	}
}

// startMembersWithControls has controlText in a log, an event and the status.
func (d *fixture) startMembersWithControls() {
	d.Helper()
	pods := d.startMembers()
	pods.currentLogs = map[string]string{"zk-0": "2026-12-20T10:00:00Z scheme " + controlText + "\rzk-1  forged\u202e\n", "zk-1": "", "zk-2": ""}
	e := &v1alpha1.ZooKeeperEnsemble{}
	d.must(d.Get(d.Context(), client.ObjectKey{Namespace: "default", Name: "zk"}, e))
	e.Status.Activity, e.Status.Warnings = controlText, []string{controlText}
	for i := range e.Status.Conditions {
		e.Status.Conditions[i].Message = controlText
	}
	d.must(d.Status().Update(d.Context(), e))
	d.must(d.Create(d.Context(), &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Namespace: "default", GenerateName: "event-"},
		InvolvedObject: corev1.ObjectReference{Namespace: "default", Name: "zk"}, Message: controlText,
	}))
}

func TestControlCharacters_ReachNoOutput(t *testing.T) {
	inPipeAndTerminal(t, func(t *testing.T, d *fixture) {
		t.Helper()
		d.startMembersWithControls()
		for _, line := range []string{"logs zk", "status zk", "status zk -o json", "status zk -o yaml", "why zk", "why zk -o yaml", "status " + controlText} {
			got := d.run("", line)
			expectNoControls(t, line, got.out+got.err)
		}
		if got := d.run("", "logs zk").out; !strings.HasSuffix(got, `\u000dzk-1  forged\u202e`+"\n") {
			t.Errorf("the log line can pass for that of another member: %q", got)
		}
	})
}

func TestControlCharacters_ReachNoBundle(t *testing.T) {
	d := newFixture(t)
	d.startMembersWithControls()
	file := filepath.Join(t.TempDir(), "zk.zip")
	if got := d.run("", "bundle zk -o "+file); got.code != exitOK {
		t.Fatalf("%+v", got)
	}
	files := unzip(t, file)
	for _, name := range []string{"members/zk-0.log", "status.txt", "objects/ensemble.yaml", "objects/events.yaml"} {
		expectNoControls(t, name, files[name])
	}
}

func TestControlCharacters_OnlyThePluginSetsColours(t *testing.T) {
	d := newFixture(t)
	d.startMembersWithControls()
	d.width = cli.DefaultWidth
	got := d.run("", "status zk").out
	rest, bold := strings.CutPrefix(got, "\x1b[1mdefault/zk\x1b[0m")
	if !bold {
		t.Errorf("the heading is not bold: %q", got)
	}
	expectNoControls(t, "status", rest)
}

func TestControlCharacters_StructuredOutputKeepsItsValues(t *testing.T) {
	const value = controlText + "\r\u0085\u202e"
	for _, format := range []string{cli.JSON, cli.YAML} {
		var out strings.Builder
		if err := cli.Encode(cli.Streams{Out: &out}.Filtered().Out, []string{value, "plain\u202e"}, format); err != nil {
			t.Fatal(err)
		}
		var got []string
		if err := yaml.Unmarshal([]byte(out.String()), &got); err != nil || len(got) != 2 || got[0] != value || got[1] != "plain\u202e" {
			t.Errorf("%s: got %q: %v", format, got, err)
		}
	}
}

func TestControlCharacters_ShellCommandIsFilteredAtATerminal(t *testing.T) {
	d := newFixture(t)
	d.createEnsemble("zk")
	folder := t.TempDir()
	d.must(os.WriteFile(filepath.Join(folder, "kubectl"), []byte("#!/bin/sh\nprintf %s '"+controlText+"'\n"), 0o700))
	t.Setenv("PATH", folder)
	if got := d.run("", "shell zk -- get /a"); got.out != controlText {
		t.Errorf("a pipe must get the data unchanged: %+v", got)
	}
	d.width = cli.DefaultWidth
	expectNoControls(t, "a command", d.run("", "shell zk -- get /a").out)
	if got := d.run("", "shell zk"); got.out != controlText {
		t.Errorf("the line editor must control the terminal: %+v", got)
	}
}

func TestControlCharacters_BackupIsNotWrittenToATerminal(t *testing.T) {
	d := newFixture(t)
	d.createEnsemble("zk")
	d.width = cli.DefaultWidth
	d.expectWords("backup zk -o -", exitFailed, "standard output is a terminal")
}

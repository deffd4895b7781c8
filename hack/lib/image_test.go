package hack_test

import (
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.yaml.in/yaml/v3"

	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
)

// This needs no container engine. image-check.sh builds the Dockerfile and compares the files too.
func TestDockerfileConfiguresTheImageLikeThePacker(t *testing.T) {
	t.Parallel()
	prereq.Scripts(t)
	archive := filepath.Join(t.TempDir(), "image.tar")
	output(t, "env", "IMAGE=localhost/test:1", prereq.Tool(t, "release"), "archive", t.TempDir(), archive)
	var image struct {
		Config struct {
			User, WorkingDir string
			Env, Entrypoint  []string
			Labels           map[string]string
		}
	}
	if err := json.Unmarshal([]byte(output(t, "tar", "--extract", "--to-stdout", "--wildcards", "--file", archive, "sha256:*")), &image); err != nil {
		t.Fatal(err)
	}
	c := image.Config
	var want []string
	for _, name := range slices.Sorted(maps.Keys(c.Labels)) {
		want = append(want, "LABEL "+name+"="+c.Labels[name])
	}
	want = append(want, "COPY --from=build /out/ /", "ENV "+strings.Join(c.Env, " "), "WORKDIR "+c.WorkingDir, "USER "+c.User,
		`ENTRYPOINT ["`+strings.Join(c.Entrypoint, `", "`)+`"]`)
	_, stage, _ := strings.Cut(text(t, "Dockerfile"), "\nFROM scratch\n")
	if diff := cmp.Diff(want, strings.Split(strings.TrimSpace(stage), "\n")); diff != "" {
		t.Errorf("the last stage of the Dockerfile (-want +got):\n%s", diff)
	}
}

func TestDockerfileUsesTheGoOfTheModule(t *testing.T) {
	t.Parallel()
	version := regexp.MustCompile(`(?m)^go (\d+\.\d+)`).FindStringSubmatch(text(t, "go.mod"))[1]
	if want := "/golang:" + version + "\n"; !strings.Contains(text(t, "Dockerfile"), want) {
		t.Errorf("the Dockerfile does not build with %s", want)
	}
}

// The Dockerfile and image.sh build all of cmd. A release names each program.
func TestReleaseBuildsEveryProgram(t *testing.T) {
	t.Parallel()
	var release struct{ Builds []struct{ Main string } }
	if err := yaml.Unmarshal([]byte(text(t, ".goreleaser.yaml")), &release); err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, build := range release.Builds {
		got = append(got, module+strings.TrimPrefix(build.Main, "."))
	}
	slices.Sort(got)
	if diff := cmp.Diff(strings.Fields(output(t, "go", "list", "./cmd/...")), got); diff != "" {
		t.Errorf("the programs of .goreleaser.yaml (-want +got):\n%s", diff)
	}
}

// The image has no CA files. The agent is exempt, because it connects only to members.
func TestProgramsHavePublicCARoots(t *testing.T) {
	t.Parallel()
	for line := range strings.Lines(output(t, "go", "list", "-f", `{{.ImportPath}} {{join .Imports " "}}`, "./cmd/...")) {
		packages := strings.Fields(line)
		if packages[0] != module+"/cmd/zookeeper-agent" && !slices.Contains(packages, "golang.org/x/crypto/x509roots/fallback") {
			t.Errorf("%s does not import the public CA roots", packages[0])
		}
	}
}

// The SDKs are large, and neither the operator nor the agent has credentials for a store.
func TestOnlyTheArchiverAndThePluginLinkCloudSDKs(t *testing.T) {
	t.Parallel()
	for line := range strings.Lines(output(t, "go", "list", "-f", `{{.ImportPath}} {{join .Deps " "}}`, "./cmd/...")) {
		program, _, _ := strings.Cut(line, " ")
		for _, sdk := range []string{"gocloud.dev", "github.com/aws", "cloud.google.com", "github.com/Azure/azure-sdk-for-go"} {
			if got, want := strings.Contains(line, " "+sdk+"/"), program == module+"/cmd/zookeeper-archiver" || program == module+"/cmd/kubectl-zk"; got != want {
				t.Errorf("%s links %s: %t, want %t", program, sdk, got, want)
			}
		}
	}
}

// output runs a program in the root of the project, and returns what it prints.
func output(t *testing.T, program string, arguments ...string) string {
	t.Helper()
	var errors strings.Builder
	command := exec.CommandContext(t.Context(), program, arguments...)
	command.Dir, command.Stderr = root, &errors
	out, err := command.Output()
	if err != nil {
		t.Fatalf("%s %v: %v\n%s", program, arguments, err, &errors)
	}
	return strings.TrimSpace(string(out))
}

// text returns a file of the project.
func text(t *testing.T, name string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(root, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

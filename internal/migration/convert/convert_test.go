package convert

import (
	"os"
	"regexp"
	"testing"
)

// The test cluster pulls these versions from the official repository, so each of them has an image.
func TestConvertDefaultsToTheNewestVersionOfTheTestCluster(t *testing.T) {
	t.Parallel()
	script, err := os.ReadFile("../../../hack/lib/lib.sh")
	if err != nil {
		t.Fatal(err)
	}
	if !regexp.MustCompile(`ZOOKEEPER_VERSIONS=\(.* ` + regexp.QuoteMeta(NewestVersion) + `\)`).Match(script) {
		t.Errorf("%s is not the last of ZOOKEEPER_VERSIONS in hack/lib/lib.sh", NewestVersion)
	}
}

func TestTheDefaultVersionIsNotVulnerable(t *testing.T) {
	t.Parallel()
	if isVulnerable(NewestVersion) {
		t.Errorf("%s has a published vulnerability", NewestVersion)
	}
}

func TestTheAdapterRunsTheVersionThatItsResourceNames(t *testing.T) {
	t.Parallel()
	for tag, want := range map[string]string{"3.8.4-0.2.15": "3.8.4", "0.2.15": NewestVersion, "latest": NewestVersion, "": NewestVersion} {
		e, _, err := Pravega([]byte(`{"metadata": {"name": "old"}, "spec": {"image": {"tag": "` + tag + `"}}}`))
		if err != nil {
			t.Fatal(err)
		}
		if e.Spec.Version != want {
			t.Errorf("the tag %q gives %s, want %s", tag, e.Spec.Version, want)
		}
	}
}

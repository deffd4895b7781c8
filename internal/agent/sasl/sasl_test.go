package sasl

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestInvalidUserIsOmittedAndReported(t *testing.T) {
	t.Parallel()
	for name, password := range map[string]string{"super": "secret", "empty": "", "broken": "secret\n", "foreign": "secretä", "expanded": "secret${x}"} {
		mount := t.TempDir()
		for name, password := range map[string]string{"alice": `a"; b\`, name: password} {
			if err := os.WriteFile(filepath.Join(mount, name), []byte(password), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		config, leftOut := Users(Read(mount))
		if want := "required\n" + `  user_alice="a\"; b\\";` + "\n};\n"; !strings.HasSuffix(config, want) {
			t.Errorf("with %s the configuration is\n%s", name, config)
		}
		if leftOut == nil || !strings.Contains(leftOut.Error(), "user "+name) || strings.Contains(leftOut.Error(), "secret") {
			t.Errorf("of %s it says: %v", name, leftOut)
		}
	}
}

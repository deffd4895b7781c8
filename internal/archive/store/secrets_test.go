package store

import (
	"os"
	"path/filepath"
	"testing"
)

func TestCredentialsSavedOnWindowsAreRead(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "key"), []byte("\ufeffsecret\r\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if read, _ := secretAt(dir); read("key") != "secret" {
		t.Errorf("the value is %q", read("key"))
	}
}

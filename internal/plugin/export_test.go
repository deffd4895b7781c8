package plugin

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/zkensemble/zookeeper-operator/internal/testing/golden"
)

func TestExportDiffAndImport(t *testing.T) {
	d := newFixture(t)
	d.serveBackup(d.startMembers(), backupArchive(t))
	exported := d.run("", "export zk --path /first")
	if exported.code != exitOK || !strings.HasSuffix(exported.err, " znodes of /first at 0x200000004\n") {
		t.Fatalf("%+v", exported)
	}
	golden.Compare(t, "testdata/export.txt", exported.out)
	if got := d.run("", "export -f ../../zkfiles/testdata/3.9.5 --path /first --to 0x200000004"); got.out != exported.out {
		t.Errorf("of the server's folder: %+v", got)
	}

	same := writeFile(t, "same.json", exported.out)
	other := writeFile(t, "other.json", strings.NewReplacer(`"/first/n0/in"`, `"/first/new"`, `"multi"`, `"other"`).Replace(exported.out))
	for line, want := range map[string]struct {
		code int
		out  string
	}{
		"diff zk -f " + same:                   {exitOK, ""},
		"import zk -f " + same:                 {exitOK, "default/zk: 0 writes\n"},
		"diff zk -f " + other:                  {exitFindings, "~ /first/n0 (data)\n- /first/n0/in\n+ /first/new\n"},
		"import zk --dry-run -f " + other:      {exitOK, "create  /first/new\ndefault/zk: 1 write (dry run)\n2 differences left, see kubectl zk diff\n"},
		"import zk --prune -f " + other:        {exitFailed, "create  /first/new\ndelete  /first/n0/in\n"}, // no terminal to prompt at
		"import zk --overwrite -f " + other:    {exitFailed, "setData /first/n0\ncreate  /first/new\n"},
		"export zk --path /first -o " + same:   {exitFailed, ""},
		"export zk --path /first -f " + same:   {exitFailed, ""},
		"export zk --path /first/":             {exitFailed, ""},
		"export zk --path /nothing":            {exitFailed, ""},
		"export zk --path /first --to=0xf0000": {exitFailed, ""},
	} {
		got := d.run("", line)
		if got.code != want.code || got.out != want.out || want.code == exitFailed && want.out != "" && !strings.Contains(got.err, "Add --yes") {
			t.Errorf("%s: %+v", line, got)
		}
	}
}

func TestBackup_Encrypted(t *testing.T) {
	d := newFixture(t)
	d.serveBackup(d.startMembers(), backupArchive(t))
	d.now = time.Date(2026, 12, 20, 10, 0, 0, 0, time.UTC)
	keys := make([]*age.X25519Identity, 3)
	for i := range keys {
		var err error
		keys[i], err = age.GenerateX25519Identity()
		d.must(err)
	}
	folder := t.TempDir()
	older, path := filepath.Join(folder, "zk-20261219-100000.tar.gz.age"), filepath.Join(folder, "zk-20261220-100000.tar.gz.age")
	d.must(os.WriteFile(older, nil, 0o600))
	got := d.run("", "backup zk --keep=1 -o "+folder+" -r "+keys[0].Recipient().String()+" -r "+keys[1].Recipient().String())
	content, err := os.ReadFile(path)
	if err != nil || !bytes.HasPrefix(content, []byte("age-encryption.org/")) || !strings.Contains(got.out, older+": deleted") {
		t.Fatalf("%+v, %v", got, err)
	}

	identity := func(text string) string { return " -i " + writeFile(t, "key.txt", text+"\n") }
	export, secret := "export --path /first -f ", keys[0].String()
	for _, key := range keys[:2] {
		if got := d.run("", export+path+identity(key.String())); got.code != exitOK || !strings.Contains(got.out, `"/first/n0"`) {
			t.Errorf("with its key: %+v", got)
		}
	}
	short := writeFile(t, "short.age", string(content[:len(content)-1]))
	for _, c := range []struct{ line, want string }{
		{export + path, "is encrypted"},
		{"restore zk -f " + path, "is encrypted"},
		{export + path + identity(keys[2].String()), "cannot be decrypted"},
		{export + path + identity(secret+"X"), "is no file of private keys"},
		{export + path + " -i " + secret, "not the key itself"},
		{"backup zk -o " + t.TempDir() + " -r " + secret, "is no public key"},
		{export + short + identity(secret), "short.age"},
	} {
		if got := d.run("", c.line); got.code != exitFailed || got.out != "" || !strings.Contains(got.err, c.want) || strings.Contains(got.err, secret) {
			t.Errorf("want %s: %+v", c.want, got)
		}
	}
}

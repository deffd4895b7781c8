package zkserver

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
)

// StartScript installs a release in the layout of the test images, and returns the path of its zkServer.sh.
func StartScript(tb testing.TB, release string) string {
	tb.Helper()
	home := tb.TempDir()
	const smallJVM = `SERVER_JVMFLAGS="-Xmx256m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC ${SERVER_JVMFLAGS:-}" JMXDISABLE=${JMXDISABLE:-true}`
	if err := errors.Join(
		os.Symlink(Jars(tb, release), filepath.Join(home, "lib")),
		os.CopyFS(home, os.DirFS(filepath.Join(root(tb), "hack/lib/zookeeper"))),
		os.WriteFile(filepath.Join(home, "conf/java.env"), []byte(smallJVM+"\n"), 0o600),
	); err != nil {
		tb.Fatal(err)
	}
	return filepath.Join(home, "bin/zkServer.sh")
}

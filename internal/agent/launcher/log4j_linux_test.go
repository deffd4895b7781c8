package launcher

import (
	"regexp"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

// log4jRelease is the only supported release that logs with log4j.
var log4jRelease = zkserver.Releases[0]

func TestClientCannotForgeALineInLog4j(t *testing.T) {
	e := zkserver.NewEnsemble(t, log4jRelease, 1, "")
	launchQueried(t, e[0], false)
	e.AwaitSessions()
	e[0].ForgeLogLine()
	e[0].ExpectNoForgedLine("")
}

func TestExceptionCannotForgeALineInLog4j(t *testing.T) {
	m := zkserver.NewMember(t, log4jRelease, zkserver.ForgingConfig)
	launchQueried(t, m, false)
	<-m.Done
	m.ExpectNoForgedLine("")
	trace := regexp.MustCompile(`exiting abnormally\norg\..*ConfigException: .*\n(\tat .*\n)+Caused by: .*NumberFormatException: .*\n(\t.*\n)+Invalid config`)
	if log := m.OutputFrom(0); len(trace.FindAllString(log, -1)) != 1 {
		t.Errorf("the stack trace must keep its lines:\n%s", log)
	}
}

package state

import (
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// A number is read as the server reads it, whatever blanks stand around it: a patience of
// seconds would end a member in the middle of a long copy.
func TestThePatienceIsThatOfTheServers(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"600", " 600", "600\n", "0600", "600\r\n"} {
		got := downAfterWith(zkconfig.Properties{{Key: "tickTime", Value: "2000"}, {Key: "initLimit", Value: text}})
		if got != 40*time.Minute {
			t.Errorf("initLimit=%q gives a patience of %v", text, got)
		}
	}
}

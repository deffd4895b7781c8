package agent

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// What a survey tells is of the files as they are, and is read once.
func TestASurveyIsOfTheFilesAsTheyAre(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		files, answers, readings := "one", make(chan string), 0
		s := &survey{stamp: func() string { return files }, read: func() *agentapi.Disk {
			readings++
			return &agentapi.Disk{Last: <-answers}
		}}
		now := time.Now()
		tells := func(after time.Duration, want string, read int) {
			t.Helper()
			synctest.Wait()
			now = now.Add(after)
			got := s.tell(now)
			synctest.Wait()
			if (got == nil) != (want == "") || got != nil && got.Last != want || readings != read {
				t.Fatalf("it tells %+v after %d readings, want %q after %d", got, readings, want, read)
			}
		}
		tells(0, "", 0)
		tells(time.Second, "", 0) // an election costs no reading
		tells(stillFor, "", 1)
		files = "two"
		tells(stillFor, "", 1)
		answers <- "of files that have changed since"
		tells(stillFor, "", 2)
		answers <- "0x2"
		tells(0, "0x2", 2)
		tells(time.Hour, "0x2", 2)
		files = "three"
		tells(0, "", 2)
	})
}

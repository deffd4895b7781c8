//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/e2e/chaos"
)

var _ = Describe("Stalls", Serial, Label("chaos", "chaos-stalls"), func() {
	if chaosCases == 0 {
		return // only hack/chaos.sh runs this spec, which is in no shard
	}

	It("are detected, and writes resume", func(ctx SpecContext) {
		stalls := chaos.Stalls()
		Expect(chaosCase).To(BeNumerically("<=", len(stalls)), "CASE")
		numbers := make(chan int, len(stalls))
		for i := range stalls {
			if chaosCase == 0 || chaosCase == i+1 {
				numbers <- i + 1
			}
		}
		close(numbers)
		run, cases := newChaosRun(), len(numbers)
		run.print("\n`make chaos PART=stalls SEED=%d ENSEMBLES=%d` with ZooKeeper %s\n\n%s", chaosSeed, chaosEnsembles, zookeeperVersion, chaos.StallHeader)
		inParallel(run.lanes, func(lane *chaosLane) {
			// These cases need the default timeouts, and no archiver.
			lane.overrides = []Change{Config(nil), func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Backup = newSpec().Backup }}
			for number := range numbers {
				if ctx.Err() == nil && time.Since(run.began) <= chaosDuration {
					run.playStall(ctx, lane, number, stalls[number-1])
				}
			}
		})
		summary, ok := chaos.Summarize(run.results, cases)
		run.print("\n%s The run took %s.", summary, time.Since(run.began).Round(time.Second))
		if !ok {
			run.print("To repeat a case, run: make chaos PART=stalls CASE=NUMBER")
			Fail(summary)
		}
	}, NodeTimeout(chaosDuration+chaosOvertime), GracePeriod(2*time.Minute))
})

func (r *chaosRun) playStall(ctx context.Context, lane *chaosLane, number int, stall chaos.Stall) {
	t, began := &stallTrial{chaosLane: lane, Stall: stall, name: fmt.Sprintf("stall-%03d", number)}, time.Now()
	t.result.Result = chaos.Result{Case: chaos.Case{Number: number, Fault: stall.Fault}, Target: string(stall.Role), Verdict: chaos.Passed}
	if err := lane.conclude(ctx, filepath.Join(r.dir, t.name), began, t.run(ctx)); err != nil {
		t.result.Verdict, t.result.Detail = chaos.Failed, err.Error()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.results = append(r.results, t.result.Result)
	r.print("%s", t.result.Row())
}

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"math"
	"os"
	"path/filepath"
	"time"

	"github.com/zkensemble/zookeeper-operator/e2e/session"
	"github.com/zkensemble/zookeeper-operator/internal/testing/testtree"
)

const (
	// baselinePairs is how often both ensembles start anew, because each JVM compiles its code differently.
	baselinePairs = 3
	// baselineWarmUp and baselineRounds are the times for which a pair takes turns, before and during the measurement.
	baselineWarmUp, baselineRounds = 45 * time.Second, 35 * time.Second
	// roundReads and roundWrites each take about half a second.
	roundReads, roundWrites = 10_000, 3000
)

const baselineHead = "| Requests per second | Baseline | This tree | Ratio | Noise | Ratio of each pair | Ratio of the servers' CPU time |\n| --- | --- | --- | --- | --- | --- | --- |\n"

// round is the cost of the same requests for the baseline and for this tree, which ran next to each other.
type round [2]requestCost

// compareWithBaseline measures small reads and writes with the agent of an earlier commit, which contains its launcher.
func compareWithBaseline(ctx context.Context, out io.Writer, o *options) error {
	var reads, writes [][]round
	for pair := range baselinePairs {
		log.Printf("pair %d of %d", pair+1, baselinePairs)
		pairReads, pairWrites, err := measurePair(ctx, o, pair%2)
		if err != nil {
			return err
		}
		reads, writes = append(reads, pairReads), append(writes, pairWrites)
	}
	fmt.Fprint(out, baselineHead, baselineRow("Reads", reads), baselineRow("Writes", writes))
	return nil
}

func measurePair(ctx context.Context, o *options, first int) (reads, writes []round, err error) {
	folder, err := os.MkdirTemp("", "baseline-")
	if err != nil {
		return nil, nil, err
	}
	defer os.RemoveAll(folder)
	load := *o
	load.writes = roundWrites
	var ensembles [2]*ensemble
	for _, i := range []int{first, 1 - first} {
		load.agent = []string{o.baseline, o.agent}[i]
		if ensembles[i], err = newEnsemble(&load, filepath.Join(folder, fmt.Sprint(i)), defaultHeapMiB, defaultServer); err != nil {
			return nil, nil, err
		}
		defer ensembles[i].stop()
		if _, err := ensembles[i].form(ctx, writtenZnodes, o.dataBytes, 2); err != nil {
			return nil, nil, err
		}
		for _, m := range ensembles[i].members {
			if err := m.checkLauncher(ctx); err != nil {
				return nil, nil, err
			}
		}
	}
	for began := time.Now(); time.Since(began) < baselineWarmUp+baselineRounds || len(reads) < 2; first = 1 - first {
		warm := time.Since(began) >= baselineWarmUp
		var read, written round
		var errs [4]error
		read[first], errs[0] = ensembles[first].measureReads(ctx)
		read[1-first], errs[1] = ensembles[1-first].measureReads(ctx)
		written[first], errs[2] = ensembles[first].measureWrites(ctx, &load)
		written[1-first], errs[3] = ensembles[1-first].measureWrites(ctx, &load)
		if err := errors.Join(errs[:]...); err != nil {
			return nil, nil, err
		}
		if warm {
			reads, writes = append(reads, read), append(writes, written)
		}
	}
	return reads, writes, nil
}

// measureReads reads from a follower, with as many requests in flight as measureWrites has.
func (e *ensemble) measureReads(ctx context.Context) (requestCost, error) {
	return e.measureCost(roundReads, func() error {
		conn, done, err := session.Connect(ctx, e.members[0].Addr)
		if err != nil {
			return err
		}
		defer done()
		return testtree.Repeat(ctx, roundReads, 64, func(i int) error {
			_, _, err := conn.Get(pathOf(i % writtenZnodes))
			return err
		})
	})
}

// baselineRow has geometric means. The noise is twice the standard error of the ratio, among the rounds or
// among the pairs, whichever is larger.
func baselineRow(name string, pairs [][]round) string {
	var baseline, current, ratios, cpu, pairRatios []float64
	var eachPair string
	for _, rounds := range pairs {
		for _, r := range rounds {
			baseline, current = append(baseline, 1/r[0].elapsed.Seconds()), append(current, 1/r[1].elapsed.Seconds())
			ratios, cpu = append(ratios, float64(r[0].elapsed)/float64(r[1].elapsed)), append(cpu, float64(r[1].cpu)/float64(r[0].cpu))
		}
		ratio := geometricMean(ratios[len(ratios)-len(rounds):])
		pairRatios, eachPair = append(pairRatios, ratio), fmt.Sprintf("%s %.3f", eachPair, ratio)
	}
	return fmt.Sprintf("| %s, %d rounds | %.0f | %.0f | %.3f | ±%.1f%% |%s | %.3f |\n", name, len(ratios), geometricMean(baseline), geometricMean(current),
		geometricMean(ratios), 2*100*max(relativeError(ratios), relativeError(pairRatios)), eachPair, geometricMean(cpu))
}

func geometricMean(values []float64) float64 {
	var sum float64
	for _, value := range values {
		sum += math.Log(value)
	}
	return math.Exp(sum / float64(len(values)))
}

// relativeError is the standard error of the geometric mean of at least two values, as a fraction of that mean.
func relativeError(values []float64) float64 {
	var squares float64
	mean, n := geometricMean(values), float64(len(values))
	for _, value := range values {
		squares += math.Log(value/mean) * math.Log(value/mean)
	}
	return math.Sqrt(squares / (n - 1) / n)
}

package prereq

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"strconv"
	"sync"
	"testing"
)

// seed returns ZK_TEST_SEED, or 0 if it is not set.
func seed() uint64 {
	value, err := strconv.ParseUint(cmp.Or(os.Getenv("ZK_TEST_SEED"), "0"), 10, 64)
	if err != nil {
		panic(fmt.Errorf("ZK_TEST_SEED must be a non-negative decimal integer: %w", err))
	}
	return value
}

// printSeed writes to the package's output, which go test shows after a failure.
var printSeed = sync.OnceFunc(func() {
	fmt.Fprintf(os.Stderr, "To repeat this sample of cases, set ZK_TEST_SEED=%d\n", seed())
})

// Rotation returns an offset below n by which a test rotates its sample. Any n consecutive values of
// ZK_TEST_SEED give every offset. If the test fails, it logs how to repeat it.
func Rotation(tb testing.TB, n int) int {
	tb.Helper()
	tb.Cleanup(func() {
		if tb.Failed() {
			tb.Logf("To repeat: ZK_TEST_SEED=%d go test -run %q", seed(), tb.Name())
		}
	})
	return int(seed() % uint64(n))
}

// Sample returns a function that a test calls once for each case of a cross product,
// to learn whether to run that case. It selects about one case in n, depending only on
// ZK_TEST_SEED. It selects five times fewer under -short, and all if [Exhaustive].
func Sample(n int) func() bool {
	printSeed()
	switch {
	case Exhaustive():
		n = 1
	case testing.Short():
		n *= 5
	}
	// Unlike a fixed stride, a generator does not fall into step with an inner loop.
	random := rand.New(rand.NewPCG(1, 1+seed())) //nolint:gosec // the sequence must repeat
	return func() bool { return random.IntN(n) == 0 }
}

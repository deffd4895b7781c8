package prereq

import (
	"math/rand/v2"
	"testing"
)

// Sample returns a function that a test calls once for each case of a cross product,
// to learn whether to run that case. It selects about one case in n, the same ones in
// every run. It selects five times fewer under -short, and all if [Exhaustive].
func Sample(n int) func() bool {
	switch {
	case Exhaustive():
		n = 1
	case testing.Short():
		n *= 5
	}
	// Unlike a fixed stride, a generator does not fall into step with an inner loop.
	random := rand.New(rand.NewPCG(1, 1)) //nolint:gosec // the sequence must repeat
	return func() bool { return random.IntN(n) == 0 }
}

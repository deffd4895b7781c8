// Package poll waits for a condition in tests and benchmarks.
package poll

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
)

// Until calls check, with a pause between calls, until it returns nil.
// After a timeout or a cancellation, the error wraps the last one of check.
func Until(ctx context.Context, pause, timeout time.Duration, check func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var last error
	const immediate, sliding = true, true
	err := wait.Backoff{Duration: pause}.DelayFunc().Until(ctx, immediate, sliding, func(ctx context.Context) (bool, error) {
		last = check(ctx)
		return last == nil, nil
	})
	if err != nil {
		return fmt.Errorf("%w: %w", context.Cause(ctx), last)
	}
	return nil
}

package cli

import (
	"context"
	"os"
	"os/signal"
	"syscall"
)

// WithInterrupt returns a context that a termination signal cancels, so that the program can clean up.
func WithInterrupt(ctx context.Context) (context.Context, context.CancelFunc) {
	return signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
}

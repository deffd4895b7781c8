// Package require ends a test at an unexpected error.
package require

import (
	"errors"
	"testing"
)

// NoError fails the test at once unless all errors are nil.
func NoError(tb testing.TB, errs ...error) {
	tb.Helper()
	if err := errors.Join(errs...); err != nil {
		tb.Fatal(err)
	}
}

// Err returns the error of a call with two results.
func Err[T any](_ T, err error) error { return err }

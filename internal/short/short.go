// Package short sorts the tests by their cost. `go test -short` is quick, and free of installed servers and other
// languages. The default suite fits a pull request, and MQLAB_TEST=full runs everything.
package short

import (
	"os"
	"testing"
)

// Skip leaves a test out of `go test -short`. Call it in a test, or in its helper, that takes
// seconds or needs more than Go and a shell.
func Skip(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("left out by -short")
	}
}

// IsFull reports whether the full suite runs.
func IsFull() bool { return os.Getenv("MQLAB_TEST") == "full" }

// OnlyInFull leaves out a test that costs more than a pull request can afford.
func OnlyInFull(t testing.TB) {
	t.Helper()
	if !IsFull() {
		t.Skip("runs with MQLAB_TEST=full")
	}
}

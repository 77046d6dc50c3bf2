// Package short keeps `go test -short` quick, and free of installed servers and other languages.
package short

import "testing"

// Skip leaves a test out of `go test -short`. Call it in a test, or in its helper, that takes
// seconds or needs more than Go and a shell.
func Skip(t testing.TB) {
	t.Helper()
	if testing.Short() {
		t.Skip("left out by -short")
	}
}

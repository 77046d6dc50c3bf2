// Package start shortens the start-up of mqlab, which matters because a run has about
// eight processes. During package initialization, testcontainers lists every process of
// the machine; pointing HOST_PROC to a missing folder prevents the scan. A higher GC
// target keeps the allocations of other packages' initializers from causing collections.
//
// Among the packages whose imports are initialized, Go picks the first by import path
// (https://go.dev/ref/spec#Program_initialization). Keep this package's imports minimal,
// so that it precedes testcontainers. ../testdata/script/start.txtar checks the order.
package start

import (
	"runtime/debug"
	"syscall"
)

const variable = "HOST_PROC"

// GCPercent replaces Go's default of 100, with which the first collection starts at 4 MB. GOMAXPROCS=1
// and a prefaulted heap give no measurable gain.
const GCPercent = 400

func init() {
	if _, found := syscall.Getenv("GOGC"); !found {
		debug.SetGCPercent(GCPercent)
	}
}

var before, found = hide()

func hide() (before string, found bool) {
	before, found = syscall.Getenv(variable)
	syscall.Setenv(variable, "/nowhere") //nolint:errcheck // a failure only slows down the start
	return before, found
}

// Done restores HOST_PROC. The main function must call Done first.
func Done() {
	if found {
		syscall.Setenv(variable, before) //nolint:errcheck // the name and the value are valid
		return
	}
	syscall.Unsetenv(variable) //nolint:errcheck // never fails on Unix
}

//go:build !linux || !(amd64 || arm64)

package tracer

import "errors"

// Check returns an error: programs cannot be traced on this system.
func Check() error { return errors.New("tracing needs Linux on x86-64 or arm64") }

// Start returns the error of Check.
func Start(Options) (*Process, error) { return nil, Check() }

func movable() error { return Check() }

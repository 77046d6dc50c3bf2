package main

import (
	"errors"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/assert"
)

// The exit codes. With several labs, precedence decides between them.
const (
	exitHeld         = 0
	exitViolated     = 1
	exitUsage        = 2
	exitEnvironment  = 3
	exitInconclusive = 4
	exitInterrupted  = 130
)

// exitMeaning returns the table of exit codes for the help and the docs.
func exitMeaning() []struct {
	Code int
	Text string
} {
	return []struct {
		Code int
		Text string
	}{
		{exitHeld, "every assertion held; SAFE or PASSED"},
		{exitViolated, "an assertion was violated; NOT SAFE"},
		{exitUsage, "invalid usage or an invalid lab file"},
		{exitEnvironment, "environment error, such as no broker or an unwritable folder"},
		{exitInconclusive, "inconclusive: nothing was proved, or every selected lab was skipped"},
		{exitInterrupted, "interrupted"},
	}
}

// precedence lists the exit codes from highest to lowest priority.
func precedence() []int {
	return []int{exitInterrupted, exitUsage, exitViolated, exitEnvironment, exitInconclusive, exitHeld}
}

// worst returns the code with the highest priority.
func worst(codes ...int) int {
	for _, c := range precedence() {
		if slices.Contains(codes, c) {
			return c
		}
	}
	return exitHeld
}

// codeError is an error with an exit code. If err is nil, mqlab exits without a message.
type codeError struct {
	code int
	err  error
}

func (e codeError) Error() string {
	if e.err == nil {
		return ""
	}
	return e.err.Error()
}

func (e codeError) Unwrap() error { return e.err }

func environment(err error) error { return codeError{exitEnvironment, err} }

func usage(format string, a ...any) error { return codeError{exitUsage, fmt.Errorf(format, a...)} }

// code returns the exit code for err. Unclassified errors count as usage errors, because they
// come from cobra (flags and arguments) or from package labs (lab files).
func code(err error) int {
	var c codeError
	switch {
	case err == nil:
		return exitHeld
	case errors.As(err, &c):
		return c.code
	}
	return exitUsage
}

// codeOf returns the exit code of a judged run.
func codeOf(o assert.Outcome) int {
	switch o {
	case assert.Violated:
		return exitViolated
	case assert.Inconclusive, assert.Skipped:
		return exitInconclusive
	}
	return exitHeld
}

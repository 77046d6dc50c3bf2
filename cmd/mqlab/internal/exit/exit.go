// Package exit has mqlab's exit codes, and the errors that carry them.
package exit

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/assert"
)

// The exit codes. With several labs, precedence decides between them.
const (
	Held         = 0
	Violated     = 1
	Usage        = 2
	Environment  = 3
	Inconclusive = 4
	Interrupted  = 130
)

// Meanings returns the table of exit codes for the help and the docs.
func Meanings() []struct {
	Code int
	Text string
} {
	return []struct {
		Code int
		Text string
	}{
		{Held, "every assertion passed; SAFE, or PASSED with only the omissions that flags have chosen"},
		{Violated, "an assertion failed; NOT SAFE"},
		{Usage, "invalid usage or an invalid lab file"},
		{Environment, "environment error, such as no broker or an unwritable folder"},
		{Inconclusive, "inconclusive: nothing was proved, or every selected lab was skipped; any other PASSED"},
		{Interrupted, "interrupted"},
	}
}

// Precedence lists the exit codes from highest to lowest priority.
func Precedence() []int {
	return []int{Interrupted, Usage, Violated, Environment, Inconclusive, Held}
}

// Worst returns the code with the highest priority.
func Worst(codes ...int) int {
	for _, c := range Precedence() {
		if slices.Contains(codes, c) {
			return c
		}
	}
	return Held
}

// codeError is an error with an exit code.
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

// With gives an error an exit code. If err is nil, mqlab exits without a message.
func With(code int, err error) error { return codeError{code, err} }

// EnvironmentError gives an error the code Environment.
func EnvironmentError(err error) error { return With(Environment, err) }

// Usagef formats an error with the code Usage.
func Usagef(format string, a ...any) error { return With(Usage, fmt.Errorf(format, a...)) }

// Code returns the exit code for err. Unclassified errors count as usage errors, because they
// come from cobra (flags and arguments) or from package scenario (lab files).
func Code(err error) int {
	var c codeError
	switch {
	case err == nil:
		return Held
	case errors.As(err, &c):
		return c.code
	}
	return Usage
}

// CodeOf returns the exit code of a judged run.
func CodeOf(o assert.Outcome) int {
	switch o {
	case assert.Violated:
		return Violated
	case assert.Inconclusive, assert.Skipped:
		return Inconclusive
	}
	return Held
}

// Help describes the exit codes. words replaces the meanings of some codes.
func Help(words map[int]string) string {
	var b strings.Builder
	b.WriteString("Exit codes:\n")
	for _, e := range Meanings() {
		fmt.Fprintf(&b, "  %3d  %s\n", e.Code, cmp.Or(words[e.Code], e.Text))
	}
	return b.String()
}

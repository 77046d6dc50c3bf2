package ledger

import (
	"slices"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/sources"
)

// This file has the questions that several parts of the engine put to the ledger.

// Locked calls f with the ledger's lock, which guards the fields of trials, messages and instances.
func Locked[T any](l *Ledger, f func() T) T {
	return Read(l, func(*Records) T { return f() })
}

// Trials returns all trials so far, beginning with the baseline run.
func Trials(l *Ledger) []*Trial {
	return Read(l, func(r *Records) []*Trial { return r.Trials })
}

// Current returns the trial that gets the program's moments.
func Current(l *Ledger) *Trial {
	return Read(l, func(r *Records) *Trial { return r.Current })
}

// ContactOf returns what the proxy knows about the program's connections.
func ContactOf(l *Ledger) Contact {
	return Read(l, func(r *Records) Contact { return r.Contact })
}

// ClocksOf returns what is known about the clocks on which the program depends.
func ClocksOf(l *Ledger) Clocks {
	return Read(l, func(r *Records) Clocks { return r.Clocks })
}

// Struck reports whether a trial's fault has struck.
func Struck(l *Ledger, t *Trial) bool { return Locked(l, t.Struck) }

// Recovering reports whether a fault has struck and its trial is still going on.
func Recovering(l *Ledger) bool {
	t := Current(l)
	return Struck(l, t) && t.Span.Ended.IsZero()
}

// Any reports whether a condition holds for any of some messages. It takes the lock.
func Any(l *Ledger, messages []*Message, holds func(*Message) bool) bool {
	return Locked(l, func() bool { return slices.ContainsFunc(messages, holds) })
}

// Last returns the message that a trial has sent last.
func Last(t *Trial) *Message { return t.Messages[len(t.Messages)-1] }

// Numbers returns the numbers of some messages.
func Numbers(messages []*Message) (numbers []string) {
	for _, m := range messages {
		numbers = append(numbers, m.Number)
	}
	return numbers
}

// Trace returns the last that the proxy has seen of a message, so that its source can look for it.
func Trace(r *Records, p *history.Profile, m *Message) sources.Trace {
	return sources.Trace{Ending: m.Ending, Detours: p.Events.Detours(&m.Message), Reads: r.Contact.Reads}
}

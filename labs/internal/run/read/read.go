// Package read has the questions that several parts of the engine put to the ledger.
package read

import (
	"slices"

	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/history"
)

// Locked calls f with the ledger's lock, which guards the fields of trials, messages and instances.
func Locked[T any](l *ledger.Ledger, f func() T) T {
	return ledger.Read(l, func(*ledger.Records) T { return f() })
}

// Trials returns all trials so far, beginning with the baseline run.
func Trials(l *ledger.Ledger) []*ledger.Trial {
	return ledger.Read(l, func(r *ledger.Records) []*ledger.Trial { return r.Trials })
}

// Current returns the trial that gets the program's moments.
func Current(l *ledger.Ledger) *ledger.Trial {
	return ledger.Read(l, func(r *ledger.Records) *ledger.Trial { return r.Current })
}

// Contact returns what the proxy knows about the program's connections.
func Contact(l *ledger.Ledger) ledger.Contact {
	return ledger.Read(l, func(r *ledger.Records) ledger.Contact { return r.Contact })
}

// Clocks returns what is known about the clocks on which the program depends.
func Clocks(l *ledger.Ledger) ledger.Clocks {
	return ledger.Read(l, func(r *ledger.Records) ledger.Clocks { return r.Clocks })
}

// Struck reports whether a trial's fault has struck.
func Struck(l *ledger.Ledger, t *ledger.Trial) bool { return Locked(l, t.Struck) }

// Recovering reports whether a fault has struck and its trial is still going on.
func Recovering(l *ledger.Ledger) bool {
	t := Current(l)
	return Struck(l, t) && t.Span.Ended.IsZero()
}

// Any reports whether a condition holds for any of some messages. It takes the lock.
func Any(l *ledger.Ledger, messages []*ledger.Message, holds func(*ledger.Message) bool) bool {
	return Locked(l, func() bool { return slices.ContainsFunc(messages, holds) })
}

// Last returns the message that a trial has sent last.
func Last(t *ledger.Trial) *ledger.Message { return t.Messages[len(t.Messages)-1] }

// Numbers returns the numbers of some messages.
func Numbers(messages []*ledger.Message) (numbers []string) {
	for _, m := range messages {
		numbers = append(numbers, m.Number)
	}
	return numbers
}

// Trace returns the last that the proxy has seen of a message, so that its source can look for it.
func Trace(r *ledger.Records, p *history.Profile, m *ledger.Message) sources.Trace {
	return sources.Trace{Ending: m.Ending, Detours: p.Events.Detours(&m.Message), Reads: r.Contact.Reads}
}

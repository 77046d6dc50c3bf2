package timing

import (
	"time"
)

// Released names that the engine no longer uses.
const (
	// Deprecated: use Reaction.
	SignalWait = Reaction
	// Deprecated: use Reaction.
	LastCommands = Reaction
	// Deprecated: use Promptly.
	AnswerWait = Promptly
	// Deprecated: every program now gets the time to settle.
	PollsAfter = 300 * time.Millisecond
)

// Stillness tells a program that sleeps from one that looks idle in a single sample, as it does while one
// thread wakes another or waits for mqlab. It counts samples and not time, because mqlab may be starved too.
//
// Deprecated: the engine has a single definition of rest.
type Stillness struct{ samples int }

// Lasts takes the sample of a tick, and reports whether enough samples in a row were idle.
func (s *Stillness) Lasts(idle bool) bool {
	if s.samples++; !idle {
		s.samples = 0
	}
	return s.samples > int(LeastQuiet/Tick)
}

// Rested reports whether a silence is long enough. idle says whether all threads of the program sleep.
//
// Deprecated: the engine has a single definition of rest.
func (w Window) Rested(silence time.Duration, done bool, idle func() bool) bool {
	need := w.Need(done)
	return silence >= need && (idle() || silence > need+BusyHold)
}

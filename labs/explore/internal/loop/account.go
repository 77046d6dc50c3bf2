package loop

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/labs/history"
)

// account adds up the time of the waits by their reasons.
type account struct {
	waits   map[string]history.Wait
	current string // empty outside the loop
	since   time.Time
}

// switchTo books the time so far, and returns its reason.
func (a *account) switchTo(why string, now time.Time) (previous string) {
	if a.waits == nil {
		a.waits = map[string]history.Wait{}
	}
	if a.current != "" {
		w := a.waits[a.current]
		w.For, w.Took = history.Word(a.current), w.Took+now.Sub(a.since)
		a.waits[a.current] = w
	}
	previous, a.current, a.since = a.current, why, now
	return previous
}

func (a *account) addSkip(d time.Duration) {
	w := a.waits[a.current]
	w.Skips, w.Skipped = w.Skips+1, w.Skipped+d
	a.waits[a.current] = w
}

// Book counts the time until done is called as a wait, such as that for a command of the user.
func (l *Loop) Book(why string) (done func()) {
	outer := l.account.switchTo(why, l.clock.Now())
	return func() { l.account.switchTo(outer, l.clock.Now()) }
}

// Waits returns the time of all waits so far, the longest first.
func (l *Loop) Waits() []history.Wait {
	return slices.SortedFunc(maps.Values(l.account.waits), func(a, b history.Wait) int { return cmp.Compare(b.Took, a.Took) })
}

package loop

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// account adds up the time of the waits by their reasons.
type account struct {
	waits   map[string]history.Wait
	current string // empty outside the loop
	since   time.Time
	pause   pause
}

// pause is a stretch of real time in which no time skips, no message moves, and the program and its servers are idle.
type pause struct {
	began, checked time.Time
	booked         time.Duration
	awake          bool // at the latest check
}

// watchPause books the part of a long pause that has passed since the latest call. moved is when a message last
// moved. A timer may wake the program for a moment, so only two such checks in a row end the pause.
func (a *account) watchPause(now, moved time.Time, awake func() bool) {
	p := &a.pause
	if moved.After(p.began) {
		*p = pause{began: moved, checked: moved}
	}
	if now.Sub(p.checked) < timing.Promptly {
		return
	}
	wasAwake, away := p.awake, now.Sub(p.checked) > timing.Reaction // the engine was busy outside the loop
	p.checked, p.awake = now, awake()
	if away || wasAwake && p.awake {
		*p = pause{began: now, checked: now, awake: p.awake}
	} else if length := now.Sub(p.began); length > timing.IdleWait {
		w := a.waits[a.current]
		w.Idle, p.booked = w.Idle+length-p.booked, length
		a.waits[a.current] = w
	}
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

func (a *account) addSkip(d time.Duration, now time.Time) {
	a.pause = pause{began: now, checked: now}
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

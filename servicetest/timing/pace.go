package timing

import (
	"cmp"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
)

// How a program settles in the sandbox.
const (
	// tickSkip is the longest skip that counts as small. A timer that sleeps in a loop ticks only once for each skip,
	// and this gives it more than a hundred ticks in SweeperWait.
	tickSkip = 5 * time.Second
	// longShare makes a long skip three times the silence before it.
	longShare = 3
	// LongestEarlySkip bounds a skip during the first SweeperWait, in which each skip stops short of a known lease.
	LongestEarlySkip = SweeperWait / skipShare
	// SlowestTimer outlasts a daily job.
	SlowestTimer = 25 * time.Hour
	// LongestOwnHorizon bounds the horizon that mqlab chooses for a slow timer, because every fault must wait that long.
	LongestOwnHorizon = 3 * time.Hour
	// MostCoastingSkips bounds the skips by which the time after the horizon doubles.
	MostCoastingSkips = 32
	// IdleWait is the length from which a pause in real time is reported, if the program and its servers are idle.
	IdleWait = 3 * time.Second
)

// SmallSkip shortens the usual skip of a settling program.
func SmallSkip(usual, passed time.Duration) time.Duration {
	if passed < SweeperWait {
		return min(usual, tickSkip)
	}
	return usual
}

// FineSkip is SmallSkip for a loop that waits a second in each turn.
func FineSkip(usual, passed time.Duration) time.Duration {
	if passed < SweeperWait {
		return time.Second
	}
	return usual
}

// LongSkip lengthens the usual skip of a settling program. silence is the part of passed since its latest work, and
// tolerated is the longest skip that its clients survive. The usual skips go on for as long as late work is expected.
func LongSkip(p *history.Profile, usual, passed, silence, tolerated time.Duration) time.Duration {
	if silence < periods*p.Lag {
		return usual
	}
	long := min(longShare*silence, tolerated)
	if passed < SweeperWait {
		long = min(long, LongestEarlySkip)
	}
	return max(usual, long.Truncate(time.Second))
}

// LongestSkip returns the longest skip that is worth a try with a consumer.
func LongestSkip(horizon time.Duration) time.Duration { return max(LongestEarlySkip, Skip(horizon)) }

// Brief returns a window without the real wait for a late duplicate. Skips can replace that wait if every clock is
// in step. Only work outside the program still needs real time.
func (w Window) Brief(p *history.Profile) Window {
	w.Complete = cmp.Or(p.Settle, periods*p.Outside)
	return w
}

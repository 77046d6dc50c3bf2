package timing

import (
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
)

// How the engine takes a program through a failure that lasts.
const (
	// StaleConnections is the usual size of a pool, each of whose connections may fail once after an outage.
	StaleConnections = 10
	// outageShare lets the skips of an outage grow. Each skip ends one pause of a retry loop, and a minute has
	// about a hundred of them.
	outageShare = 16
	// largestFlood exceeds the usual queue of a thread pool. floodTime bounds the backlog of a slower handler.
	largestFlood = 3000
	floodTime    = time.Minute
	// LongestStall is the longest timeout that fires while a write is held.
	LongestStall = time.Minute
)

// StallStep returns the next nudge while a write is held. In a single step, the heartbeat's timeout would fire together
// with the handler's, and a wrong ack would never reach the broker.
func StallStep(passed time.Duration) time.Duration {
	return min(max(Hurry, passed), LongestStall-passed)
}

// Stall returns the real wait after such a nudge. A commit timer may run on the wall clock, so it gets a period after
// the last two nudges. At the first of those, Kafka's default session of 45 s has not yet expired.
func (h Hold) Stall(passed time.Duration) time.Duration {
	if passed <= LongestStall/2 {
		return 0
	}
	return h.Write(0, false)
}

// OutageStep returns the next skip of an outage. The skips are small if a retry loop may be counting its attempts.
func OutageStep(p *history.Profile, passed time.Duration, working, retrying bool) time.Duration {
	switch {
	case working:
		return min(Hurry, max(NextStep, passed/outageShare))
	case retrying:
		return Hurry
	}
	return Stride(p, passed)
}

// Lull returns the silence after which a handler with healthy servers must be waiting for a timer.
func Lull(p *history.Profile) time.Duration {
	_, pause := p.Handling().LongestPause()
	return HurryEvery + slack*pause
}

// OverduePause bounds the wait for a program to sleep, once a fault has used up its real time. A restless
// program has a thread that may never sleep, while any other is more likely waiting for a processor.
func OverduePause(p *history.Profile, restless bool) time.Duration {
	if restless {
		return 2 * Lull(p)
	}
	return BusyHold + Lull(p)
}

// Flood returns the size of a large backlog. sending is the time that a message takes to send.
func Flood(p *history.Profile, sending time.Duration) int {
	return min(largestFlood, max(Several, int(floodTime/max(1, perMessage(p)+sending))))
}

// AfterSkips returns the patience with a program that has already had minutes of skipped time. A rebalance
// needs real time.
func AfterSkips(p *history.Profile) time.Duration {
	if p.Source.Commits {
		return ShortPatience(p)
	}
	return Reaction
}

package timing

import (
	"cmp"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
)

// Patience returns how long a program may make no progress. It may finish nothing until its whole batch is done.
func Patience(p *history.Profile, base time.Duration) time.Duration {
	return base + slack*p.Many.Duration()
}

// ShortPatience is enough for a healthy program to start and to finish its messages.
func ShortPatience(p *history.Profile) time.Duration { return healthyWork + healthyStarts*p.Startup }

// ChainPatience is enough for a healthy program to recover in a chain. It may have to join its group, and commit on a timer.
func ChainPatience(p *history.Profile) time.Duration { return Joining(p) + p.Rhythm.Period }

// FirstCommit returns the wait for a commit whose timer has not been measured. By default it
// outlasts the 30 s after which Kafka Streams commits.
func FirstCommit(patience time.Duration) time.Duration { return patience / patienceShare }

// Refusing returns how long a program may keep giving its first message back, as it might while it warms up.
func Refusing(patience time.Duration) time.Duration {
	return patience / (DefaultPatience / GuessAfter)
}

// Misled returns how long a program may read only other queues.
func Misled(patience time.Duration) time.Duration { return min(GuessAfter, patience/patienceShare) }

// Dropped returns how long the source must be empty before an owed message counts as gone.
// The survey does not cover a retry topic.
func Dropped(patience time.Duration, fromRetryTopic bool) time.Duration {
	if fromRetryTopic {
		return patience / patienceShare
	}
	return droppedAfter
}

// RestartPause returns the least time between two starts of a program that has stalled for a while.
func RestartPause(stalled time.Duration) time.Duration {
	return min(stalled/restartShare, longestBackoff)
}

// LookPause returns the time between two looks at a resting program.
func LookPause(took time.Duration) time.Duration { return max(SurveyEvery, lookPause*took) }

// Backoff returns the time between two looks after a silence, in which a change becomes ever less likely.
func Backoff(silence time.Duration) time.Duration { return min(longestBackoff, silence/skipShare) }

// PeekPause returns the time between two looks at a program with messages in hand.
func PeekPause(took time.Duration) time.Duration { return max(PeekAfter, lookPause*took) }

// Period returns an upper bound for the period of a timer. delay is the longest wait for an ack.
// The time between two acks is a multiple of the period.
func Period(delay, betweenAcks time.Duration) time.Duration {
	return max(delay, min(betweenAcks, max(plausiblePeriod, unlikelyDelays*delay)))
}

// Midway returns the delay that leads into the middle of a pause.
func Midway(pause time.Duration) time.Duration {
	return max(leastDelay, (pause / pauseShare).Round(time.Millisecond))
}

// Steady returns traffic that keeps a message in the program's buffer whenever its timer fires.
func Steady(p *history.Profile) (messages int, every time.Duration) {
	perMessage := (p.Rhythm.Work - p.Handling().Duration()) / (Several - 1)
	every = max(Tick, p.Rhythm.Period/mostPerPeriod, perMessage).Round(time.Millisecond)
	return Several + int(periods*p.Rhythm.Period/every), every
}

// Left estimates the rest of a test from the faults that are done.
func Left(spent time.Duration, done, planned int) time.Duration {
	return spent * time.Duration(max(1, planned-done)+lastLookFaults) / time.Duration(done)
}

// Hold says how long a fault holds writes and publishes.
type Hold struct{ pause, period, work time.Duration }

// HoldOf returns the holds for a program.
func HoldOf(p *history.Profile) Hold {
	_, pause := p.Handling().LongestPause()
	return Hold{pause: LeastQuiet + slack*pause, period: p.Rhythm.Period, work: p.Rhythm.Work}
}

// Write returns the hold of a write that follows some earlier holds.
func (h Hold) Write(earlier int, provisional bool) time.Duration {
	hold := h.pause
	if time.Duration(earlier)*hold > holdBudget {
		hold = LeastQuiet
	}
	if provisional {
		return hold
	}
	return hold + h.period + max(h.period*periodPercent/100, min(latePeriods*h.period, lateTimer))
}

// Publish returns the hold of a publish. The program's writes go on meanwhile.
func (h Hold) Publish(earlier int) time.Duration { return h.Write(earlier, false) + h.work }

// InFlight returns the hold of a publish before a kill. The hold outlasts the way to the last change.
func InFlight(p *history.Profile) time.Duration { return Overdue(p.AfterPublish()) }

// perMessage returns how long the program works on a message of a batch.
func perMessage(p *history.Profile) time.Duration {
	if p.Source.DetachedAcks && p.Rhythm.Work > 0 {
		return p.Rhythm.Work / Several
	}
	return p.Many.Duration() / Several
}

// Sample returns the size of the sample that shows rare work, or 0. sending is the time that a
// message takes to send.
func Sample(p *history.Profile, sending time.Duration) int {
	size := min(LargestSample, int(sampleTime/max(1, perMessage(p)+sending)))
	if size < leastSample {
		return 0
	}
	return size
}

// Interval returns the time between two messages that the program can just keep up with.
func Interval(p *history.Profile) time.Duration { return max(leastInterval, perMessage(p)) }

// Backlog returns the size of a backlog, and the delay of each change that makes the backlog last.
func Backlog(p *history.Profile) (messages int, slowdown time.Duration) {
	changes := 0
	for _, m := range p.One.Steps() {
		if m.Changes() {
			changes++
		}
	}
	messages = min(mostBacklog, max(leastBacklog, int(backlogTime/Interval(p))))
	return messages, (Interval(p) - perMessage(p)) / time.Duration(max(1, changes))
}

// Traffic rounds the messages for two instances up to one of a few sizes, so that their runs share a reference.
func Traffic(sent int) int {
	size := 2 * FullBacklog
	for size < sent {
		size *= 2
	}
	return min(size, MostTraffic)
}

// Turn returns the time in which a handler that has a message makes its checks and its writes.
func Turn(p *history.Profile) time.Duration { return NextStep + slack*p.Handling().Duration() }

// SideBySide returns how long two instances work before the first leaves. If partitions move, the first
// must work off its backlog, because any of those messages may belong to a partition that has moved.
func SideBySide(p *history.Profile, backlog int) time.Duration {
	if !p.Source.Commits {
		return Turn(p)
	}
	return Turn(p) + withMargin(time.Duration(backlog)*Interval(p))
}

// LongestTurn bounds the wait for a handler that keeps moving, for example by requeueing its message.
func LongestTurn(p *history.Profile) time.Duration { return BusyHold + slack*Turn(p) }

// Reconnect returns the wait for a redelivery after a cut. measured is the time of earlier reconnects.
func Reconnect(measured time.Duration) time.Duration { return NextStep + slack*measured }

// BlockedStart returns the wait for a second instance while the first instance may hold a lock.
func BlockedStart(p *history.Profile) time.Duration { return Reaction + slack*p.Startup }

// StarvedStart returns the wait for a start that is still computing when its time is up.
func StarvedStart(patience time.Duration) time.Duration { return healthyStarts * patience }

// Joining returns the wait for the subscription of a second instance.
func Joining(p *history.Profile) time.Duration {
	if p.Source.Commits {
		return ShortPatience(p) + rebalance
	}
	return ShortPatience(p)
}

// BeforeJoining returns how long a starting instance needs no traffic, which would only slow its start.
func BeforeJoining(fastestStart time.Duration) time.Duration {
	return fastestStart - fastestStart*marginPercent/100 - refillTime
}

// HandOver returns the wait for the first message of an instance that has joined. Partitions may
// move only with the next heartbeat of the other member.
func HandOver(p *history.Profile) time.Duration {
	if p.Subscription.Partitions > 1 {
		return healthyWork
	}
	return Reaction + Interval(p)
}

// Lockstep says how long a change waits for a change of the other instance.
type Lockstep struct {
	Patience time.Duration // in all
	Step     time.Duration // once the other instance has a message
	Starting bool          // the instances are starting, and the end of a start counts like a message
	Prefetch int           // the most messages that an instance can have, or 0
}

// LockstepOf returns the waits for two instances. sending is the time that a message takes to send.
func LockstepOf(p *history.Profile, sending time.Duration, starting bool) Lockstep {
	l := Lockstep{Patience: Reaction + Turn(p) + sending, Step: Turn(p), Starting: starting, Prefetch: p.Subscription.Prefetch}
	if starting {
		l.Patience += p.Startup
	}
	return l
}

// RetryPause returns the pause after a number of attempts of a request.
func RetryPause(attempts int) time.Duration {
	return min(longestBackoff, firstRetry*time.Duration(attempts*attempts))
}

// IdleWatch bounds the wait for the polls of an idle program. The delay of its work shows their period.
func IdleWatch(p *history.Profile) time.Duration {
	return min(longSettle, periods*withMargin(max(leastSettle, p.Lag)))
}

// TimerWatch bounds the wait for a timer that has fired in an instance of a given age.
func TimerWatch(age time.Duration) time.Duration { return min(longSettle, periods*age) }

// Horizon returns how long a program gets to settle if its clock skips. wait is the user's choice, or 0.
func Horizon(wait time.Duration) time.Duration { return cmp.Or(wait, SweeperWait) }

// RealHorizon is Horizon for a clock that cannot skip. The silence of --settle replaces it.
func RealHorizon(p *history.Profile, limit time.Duration) time.Duration {
	if p.Settle > 0 {
		return 0
	}
	return min(longSettle, limit)
}

// Nudge returns the step by which the timers move through a wait for late work.
func Nudge(wait time.Duration) time.Duration { return min(Hurry, max(NextStep, wait/periods)) }

// Answer returns how long a request may be waiting for its answer. An older one is a long poll, or needs no answer.
func Answer(p *history.Profile) time.Duration { return Overdue(min(longSettle, jobTime(p))) }

// Overdue returns the time after which something with a measured duration is no longer expected.
func Overdue(measured time.Duration) time.Duration { return Promptly + slack*measured }

// RestOfAnswer returns the wait for the further pieces of an answer. Pieces that follow at once need no wait.
func RestOfAnswer(longest time.Duration) time.Duration { return slack * (longest - Tick) }

// CatchUp returns how long an instance runs on before it is replaced, if nudges have shortened its life.
func CatchUp(nudged time.Duration) time.Duration { return min(nudged, DefaultPatience/patienceShare) }

// Brisk reports whether the handler is so fast that it cannot be waiting for a timer.
func Brisk(p *history.Profile) bool { return Interval(p) < NextStep }

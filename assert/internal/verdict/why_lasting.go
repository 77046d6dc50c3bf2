package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// The causes that only a failure which lasts can have.
var (
	gaveUp = &cause{
		word:    "retries-exhausted",
		outcome: evidence.Lost,
		reason:  "given up while a server was away for %s, and neither done nor set aside",
		advice:  "when the retries have run out, dead-letter the message or exit, instead of skipping it",
	}
	lostWithPoison = &cause{
		word:    "lost-with-poison",
		outcome: evidence.Lost,
		reason:  "%s together with a message that always fails",
		advice:  lostWithMalformed.advice,
	}
	overflowed = &cause{
		word:    "overflowed",
		outcome: evidence.Lost,
		reason:  "acknowledged without its work, in a backlog of %s messages",
		advice:  "stop fetching while the pool or the buffer is full, instead of dropping work",
	}
	loopEnded = &cause{
		word:    "loop-ended",
		outcome: evidence.Stuck,
		reason:  "after %s, a new message was finished only once the program had been restarted",
		advice:  "let each background loop catch its errors and reconnect, or exit when such a loop ends",
	}
	noTimeout = &cause{
		word:    "no-timeout",
		outcome: evidence.Stuck,
		reason:  "the program was still waiting for the answer to %s",
		advice:  "give the call a timeout",
	}
	staysBroken = disconnected.with("after %s, the program has rejected or set aside every new message", disconnected.advice)
	cancelled   = deaf.with("the broker has cancelled the consumer, and the program runs on without subscribing again",
		"subscribe again or exit when the broker cancels the consumer")
	closedByBroker = deaf.with("the broker has shut down and closed the connection, and the program runs on without subscribing again",
		"reconnect or exit when the broker closes the connection, which a client may not report as an error")
	failedStart = deaf.with("the program was restarted while a server was away, and runs on without subscribing",
		"retry or exit when a connection fails at the start")
	dismissed = hangs.with("the program has finished no message since the broker refused a commit",
		"catch the error of a commit and poll again, or exit")
	failureEnds    = crashLoop.with("a message that always fails ends the program at every start: %s", setAside)
	failureCircles = circles.with("a message that always fails was tried %s", setAside)
	failureBlocks  = hangs.with("a message that always fails was neither acknowledged nor rejected for %s", setAside)
)

// whyTroubled returns the cause of a stall that the trouble of trial i explains, or nil.
func (v *view) whyTroubled(i int) (c *cause, detail string) {
	t := &v.Trials[i]
	s, kind := t.Stall, t.FaultKind()
	switch call, _ := t.Next(); {
	case s.LastLook:
	case s.Unanswered:
		return noTimeout, call.Label() + " after " + terse(s.Waited)
	case s.Refuses:
		return staysBroken, cmp.Or(kind.Error, "the fault")
	case s.UntilRestart:
		return loopEnded, cmp.Or(kind.Error, "the fault")
	case kind.Trouble == fault.Rejection && t.Refusals > 0:
		return whyFailureStays(t, v.malformed(i))
	case s.CrashLoop == "" && t.Struck():
		return whyNotConsuming(t), ""
	}
	return nil, ""
}

// whyNotConsuming returns the cause for a running program that takes no messages since its trouble, or nil.
func whyNotConsuming(t *history.Trial) *cause {
	switch s, kind := t.Stall, t.FaultKind(); {
	case t.StartedInOutage && s.Unsubscribed:
		return failedStart
	case s.Restarted:
	case kind == fault.BrokerShutdown && s.Unsubscribed:
		return closedByBroker
	case kind == fault.Cancel && s.Unsubscribed:
		return cancelled
	case kind == fault.RefuseCommit && s.Circling == nil:
		return dismissed
	}
	return nil
}

func whyFailureStays(t *history.Trial, bad *history.Message) (c *cause, detail string) {
	s, blocking := t.Stall, ""
	if slices.ContainsFunc(s.Owed, func(number string) bool { return bad == nil || number != bad.Number }) {
		blocking = ", while other messages waited behind it"
	}
	switch waited := terse(max(s.Waited, t.Outage, time.Second).Round(time.Second)); {
	case s.CrashLoop != "":
		return failureEnds, s.CrashLoop
	case t.Refusals == 1 && s.Owed != nil:
		return failureBlocks, waited + blocking
	case t.Refusals >= history.ManyAttempts, blocking != "" && t.Outage >= t.FaultKind().Lasts:
		return failureCircles, fmt.Sprintf("%d times in %s%s", t.Refusals, waited, blocking)
	default:
		return waiting.with("a message that always fails was still being retried after %s", ""), waited
	}
}

// whyDropped returns the cause of a loss that the trial's trouble or backlog explains, or nil.
func (v *view) whyDropped(t *history.Trial, m *history.Message) (c *cause, detail string) {
	switch kind := t.FaultKind(); {
	case m.Work.StoredFirst:
	case kind == fault.LongOutage && m.Work.Erred && t.Refusals > 0:
		return gaveUp, terse(t.Outage.Round(time.Second))
	case kind == fault.ExtendedOutage && m.Work.Erred && t.Refusals > 0:
		return gaveUp, retriedFor(t)
	case kind == fault.AlwaysFail:
		return lostWithPoison, "acknowledged without its work,"
	case kind == fault.Backlog && m.Work.Survived && !m.Redelivered:
		return overflowed, strconv.Itoa(t.Fault.Meanwhile)
	}
	return nil, ""
}

// retriedFor returns the time for which the program has kept trying in an extended outage.
func retriedFor(t *history.Trial) string { return terse(max(time.Second, t.Retried)) }

// eventGivenUp is the cause of an event that an extended outage has lost.
func eventGivenUp(t *history.Trial, to string) (c *cause, detail string) {
	return eventLost.with("its event was never published to %s", "keep retrying an event until the broker has confirmed it"),
		to + " after an outage of " + retriedFor(t)
}

package verdict

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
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
		"exit or let each consumer subscribe again when the broker closes the connection; a client may not report that as an error")
	failedStart = deaf.with("the program was restarted while a server was away, and runs on without subscribing",
		"retry or exit when a connection fails at the start")
	dismissed = hangs.with("the program has finished no message since the broker refused a commit",
		"catch the error of a commit and poll again, or exit")
	eventGivenUp   = eventLost.with("its event was never published to %s", "keep retrying an event until the broker has confirmed it")
	failureEnds    = crashLoop.with("a message that always fails ends the program at every start: %s", setAside)
	failureCircles = circles.with("a message that always fails was tried %s", setAside)
	failureBlocks  = hangs.with("a message that always fails was neither acknowledged nor rejected for %s", setAside)
)

// whyTroubled returns the diagnosis of a stall that the trouble of the trial explains, or nil.
func (v *view) whyTroubled() *diagnosis {
	t := v.trial
	s, kind := t.Stall, t.FaultKind()
	switch call, _ := t.Next(); {
	case s.LastLook: // the trouble was over by then
		return nil
	case s.Unanswered:
		return noTimeout.detailed(call.Label() + " after " + terse(s.Waited)).quotes(call.Label())
	case s.Refuses:
		return staysBroken.detailed(cmp.Or(kind.Error, "the fault"))
	case s.UntilRestart:
		return loopEnded.detailed(cmp.Or(kind.Error, "the fault"))
	case kind.Trouble == fault.Rejection && t.Refusals > 0:
		return whyFailureStays(t, v.malformed())
	case s.CrashLoop != "", !t.Struck():
		return nil
	}
	return whyNotConsuming(t)
}

// whyNotConsuming returns the diagnosis of a running program that takes no messages since its trouble, or nil.
func whyNotConsuming(t *history.Trial) *diagnosis {
	switch s, kind := t.Stall, t.FaultKind(); {
	case t.StartedInOutage && s.Unsubscribed:
		return failedStart.plain()
	case s.Restarted: // the running instance has not met the trouble
		return nil
	case kind == fault.RefuseCommit && s.Circling == nil:
		return dismissed.plain()
	case !s.Unsubscribed:
		return nil
	case kind == fault.BrokerShutdown:
		return closedByBroker.plain()
	case kind == fault.Cancel:
		return cancelled.plain()
	}
	return nil
}

func whyFailureStays(t *history.Trial, bad *history.Message) *diagnosis {
	s, blocking := t.Stall, ""
	if owesOthers(s, bad) {
		blocking = ", while other messages waited behind it"
	}
	blockedForLong := blocking != "" && t.Outage >= t.FaultKind().Lasts
	switch waited := terse(max(s.Waited, t.Outage, time.Second).Round(time.Second)); {
	case s.CrashLoop != "":
		return failureEnds.quoting(s.CrashLoop)
	case t.Refusals == 1 && s.Owed != nil:
		return failureBlocks.detailed(waited + blocking)
	case t.Refusals >= history.ManyAttempts, blockedForLong:
		return failureCircles.detailed(fmt.Sprintf("%d times in %s%s", t.Refusals, waited, blocking))
	default:
		return waiting.saying("a message that always fails was still being retried after %s").detailed(waited)
	}
}

// whyDropped returns the diagnosis of a loss that the trial's trouble or backlog explains, or nil.
func whyDropped(t *history.Trial, m *history.Message) *diagnosis {
	refused := m.Work.Erred && t.Refusals > 0
	neverInterrupted := m.Work.Survived && !m.Redelivered
	switch kind := t.FaultKind(); {
	case kind == fault.FileOutage && refused:
		return gaveUp.saying(strings.Replace(gaveUp.reason, "a server was away", kind.Error, 1)).detailed(terse(t.Outage.Round(time.Second)))
	case kind == fault.LongOutage && refused:
		return gaveUp.detailed(terse(t.Outage.Round(time.Second)))
	case kind == fault.ExtendedOutage && refused:
		return gaveUp.detailed(retriedFor(t))
	case m.Work.StoredFirst:
	case kind == fault.AlwaysFail:
		return lostWithPoison.detailed("acknowledged without its work,")
	case kind == fault.Backlog && neverInterrupted:
		return overflowed.detailed(strconv.Itoa(t.Fault.Meanwhile))
	}
	return nil
}

// retriedFor returns the time for which the program has kept trying in an extended outage.
func retriedFor(t *history.Trial) string { return terse(max(time.Second, t.Retried)) }

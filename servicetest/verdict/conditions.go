package verdict

import (
	"cmp"
	"fmt"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/migrate"
)

// This file decides which failures count for the verdict.

// condition is a fact about a deployment under which a failure does not occur. The zero value means that there is none.
type condition struct {
	assumption history.Assumption
	text       string // completes "safe only if"
}

// excuse says whether the failure of a finding counts. Harmed work does, unless the user has assumed its condition, or
// tolerates it.
func (v *view) excuse(f *finding, c *cause, under condition) {
	f.Warning, f.Tolerated, f.Condition, f.Assumable = false, "", "", nil
	switch hasCondition := under.text != ""; {
	case c.word == eventRepeated.word && v.eventsMayRepeat():
		f.Warning = true
	case hasCondition && !c.outcome.Failed():
		f.Warning = true
	case hasCondition && (!c.harmsWork() || v.Setup.Choice.Assumes(under.assumption, v.Profile)):
		f.Warning, f.Condition = true, under.text
	default:
		f.Tolerated = v.tolerates(f)
		if c == invariantBroken && f.Tolerated != "--accept" { // --allow covers a breach only as the result of a failure that it allows
			f.Tolerated = ""
		}
		f.Warning = f.Tolerated != ""
		if hasCondition && !f.Warning {
			f.Assumable = &evidence.Assumable{Name: string(under.assumption), Condition: under.text}
		}
	}
}

// harmsWork reports whether work is lost, repeated or out of order. The messages of a stuck program are still there.
func (c *cause) harmsWork() bool { return tolerable(c.outcome) && c.word != bookkeeping.word }

func (v *view) eventsMayRepeat() bool {
	areTheWork := v.Setup.CountsEvents() || v.State.OnlyEvents
	return !areTheWork || v.listsEvents()
}

// tolerates returns the flag by which the failure of a finding does not count.
func (v *view) tolerates(f *finding) string {
	switch choice := &v.Setup.Choice; {
	case f.observed: // the name of an observation has its place
		return choice.Tolerates(f.Fault, f.Outcome, nil)
	case choice.Accept == nil:
		return v.toleratesIn(nil, f.Outcome)
	}
	return v.toleratesIn(v.harmed(), f.Outcome)
}

// toleratesIn returns the flag by which a trial's outcome does not count in some places. No failure is tolerated before
// the first fault.
func (v *view) toleratesIn(places []string, o evidence.Outcome) string {
	if v.isBaseline() {
		return ""
	}
	t, choice := v.trial, &v.Setup.Choice
	for _, name := range append(t.Fault.Names(), t.Covers...) {
		if by := choice.Tolerates(name, o, places); by != "" {
			return by
		}
		if o == evidence.Duplicated && migrate.WasCalledLoss(v.experiment) && choice.Tolerates(name, evidence.Lost, places) == "--accept" {
			return "--accept"
		}
	}
	return ""
}

// conditionOf returns the condition under which a trial's failure does not occur.
func (v *view) conditionOf(t *history.Trial, c *cause) condition {
	kind, choice := t.FaultKind(), v.Setup.Choice
	if c.harmsWork() && !choice.Insists(kind.Hazard) { // the finding then offers this assumption too
		choice.Instances = 1
	}
	switch {
	case v.Setup.Replay, !provoked(t), losesGoodMessage(kind, c):
	case !choice.Counts(kind, v.Profile):
		return condition{history.AssumptionAgainst(kind), v.conditionOfKind(t, c)}
	case choice.Insists(kind.Hazard):
	case c.word == discarded.word && invitesRejection(t):
		return condition{history.DeadLetter, "a dead-letter exchange leads rejected messages to a queue"}
	case c.word == givenUp.word:
		return condition{history.DeadLetter, "the queue keeps a failed job in a failed set or a dead-letter queue"}
	}
	return condition{}
}

// losesGoodMessage reports whether a bad message has taken another with it. A user can decide to live with the bad
// message's own fate, but no good message may depend on its neighbours.
func losesGoodMessage(kind *fault.Kind, c *cause) bool {
	hasBadMessage := kind.Hazard == fault.Poison || kind.Hazard == fault.Malformed
	isGone := c.outcome == evidence.Lost && !c.mayBeKept
	return hasBadMessage && isGone
}

// provoked reports whether the fault can have caused the result of a trial. It has not caused a stall before the strike.
// Nor has it caused one in the last look, unless it has left a truncated message behind.
func provoked(t *history.Trial) bool {
	if !t.Struck() {
		return false
	}
	stalledLater := t.Stall != nil && t.Stall.LastLook
	return !stalledLater || t.FaultKind().Truncates
}

// invitesRejection reports whether a fault that always counts has made the work fail or time out.
func invitesRejection(t *history.Trial) bool {
	kind := t.FaultKind()
	if kind.Hazard.Condition() != "" {
		return false
	}
	return kind.Error != "" || t.Stalled > 0
}

func (v *view) conditionOfKind(t *history.Trial, c *cause) string {
	kind := t.FaultKind()
	switch kind {
	case fault.ExtendedOutage:
		return "an outage is shorter than " + retriedFor(t)
	case fault.LateRestart:
		return "a message comes again well within " + terse(t.Outage) + " of a crash"
	case fault.Overrun:
		return slowCondition(t, c, v.Profile)
	}
	return cmp.Or(kind.Condition, kind.Hazard.Condition())
}

// slowCondition returns the condition that a slow handler has shown.
func slowCondition(t *history.Trial, c *cause, p *history.Profile) string {
	silence := p.Subscription.Silence
	switch {
	case t.Held == 0 && c == raced:
		return fault.Slow.Condition() + " or the start of another instance"
	case t.Held == 0:
		return fault.Slow.Condition()
	case p.Subscription.NoTimeout && silence > 0:
		return "a handler blocks the client's heartbeats for less than " + terse(silence)
	case p.Subscription.NoTimeout:
		return fault.Slow.Condition()
	case silence > 0 && silence < t.Held:
		return fmt.Sprintf("a handler takes less than %s, or %s if it blocks the client's heartbeats", terse(t.Held), terse(silence))
	case !p.Source.Jobs:
		return "a handler takes less than " + terse(t.Held)
	}
	return "a job takes less than " + terse(t.Held)
}

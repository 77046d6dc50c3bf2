package plan

import (
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// This file has all rules by which a cell of the table can do without a fault of its own.
const (
	ruleNothingLasts = "nothing lasts until the next step, so the crash there leaves the same"
	ruleNothingLeft  = "no lasting step follows"
	ruleLostAck      = "an ack or an answer that fails only brings the message again, as the crash before it does"
	ruleNoStore      = "the step changes no store"
	ruleNothingMore  = "after an error here, the program asks that store for nothing more, and another outage meets its next attempt"
	ruleNoErrorReply = "the program has absorbed the error, and only an outage can make the step fail for good"
	ruleLockstep     = "two instances have made their steps in turns"
	ruleAlone        = "the broker lets only one consumer read"
)

// need is what clears a cell.
type need struct {
	fault Fault  // has no name if the hazard cannot strike; has only its name if other plans own it
	rule  string // why that is enough, unless the fault is the cell's own
	// ifAbsorbed is needed too if the program has simply tried again, because its handler may then have seen no error.
	ifAbsorbed *need
	// longer is tried if the program has lived through the fault. It may have no name.
	longer Fault
}

func standIn(name, rule string) need {
	return need{fault: Fault{Injection: scenario.Injection{Name: name}}, rule: rule}
}

// needs returns the needs of a row in the order of history.Columns.
func (r tableRow) needs(p *history.Profile, c history.Choice) []need {
	if !r.step.Works() {
		lost := standIn(r.crash.Name, ruleLostAck)
		return []need{{fault: r.crash}, lost, lost, {rule: ruleNoStore}}
	}
	return []need{r.crashNeed(), r.errorNeed(), r.outageNeed(), r.instancesNeed(p, c)}
}

func (r tableRow) crashNeed() need {
	switch r.nextCrash {
	case "":
		return need{rule: ruleNothingLeft}
	case r.crash.Name:
		return need{fault: r.crash}
	}
	return standIn(r.nextCrash, ruleNothingLasts)
}

func (r tableRow) errorNeed() need {
	if r.step.Verb == moment.Publish {
		return need{fault: followedUp(r.derive(r.crash, fault.Refuse, "refusal of "))}
	}
	followUp := standIn(r.outageNeed().fault.Name, ruleNoErrorReply)
	if kind := errorReplyTo(r.step); kind != nil {
		followUp = need{fault: followedUp(r.derive(r.failure, kind, kind.AtWrites.Prefix))}
		followUp.fault.Follows = r.failure.Name
	}
	return need{fault: r.failure, ifAbsorbed: &followUp}
}

// errorReplyTo returns the kind of fault in which a server answers a step with an error, or nil.
func errorReplyTo(m moment.Moment) *fault.Kind {
	switch isStatement := m.SQL && !m.Commits(); {
	case m.HTTP():
		return fault.Unavailable
	case isStatement && m.Changes() && !m.Failed:
		return fault.Deadlock
	}
	return nil
}

// followedUp adds the further message that every single error has; see failing.
func followedUp(f Fault) Fault {
	f.Meanwhile = 1
	return f
}

// singleError returns the fault whose sequel shows whether an outage can do more.
func (r tableRow) singleError() Fault {
	if r.step.Verb == moment.Publish {
		return followedUp(r.derive(r.crash, fault.Cut, "connection cut before "))
	}
	return r.failure
}

func (r tableRow) outageNeed() need {
	const prefix = "outage at "
	var n need
	switch {
	case r.opensServer != "":
		return standIn(r.opensServer, "")
	case r.step.Verb == moment.Push:
		return need{rule: ruleNoStore}
	case writesFile(r.step), r.crash.Name == "":
		n.fault = r.derive(r.failure, fault.FileOutage, prefix)
	default:
		n.fault, n.longer = r.derive(r.crash, fault.LongOutage, prefix), r.derive(r.crash, fault.ExtendedOutage, "longer "+prefix)
		n.longer.Follows = n.fault.Name
	}
	if !r.opensFile {
		n.fault.Follows = r.singleError().Name
	}
	return n
}

func (r tableRow) instancesNeed(p *history.Profile, c history.Choice) need {
	switch {
	case p.Subscription.Alone:
		return need{rule: ruleAlone}
	case r.followsCheck && r.Occasion == history.FirstMessage && sharesMessages(p):
		rival := r.derive(r.failure, fault.Rival, "a second instance gets further messages, before ")
		rival.Meanwhile = 2 // one may go to the held instance
		return need{fault: rival}
	case r.followsCheck && !p.Source.Jobs: // only an expired lease gives a job to a second worker
		return need{fault: r.derive(r.failure, fault.Pause, "frozen before ")}
	}
	return standIn(joins(p, c)[0].Name, ruleLockstep)
}

// sharesMessages reports whether a second instance gets messages while the first is held. In a group, it would wait for the
// held one to give up its partitions.
func sharesMessages(p *history.Profile) bool { return !p.Source.Commits && !p.Source.Requests }

// IsNeededAfter reports whether a fault can show more than the harmless one that it follows.
func (f Fault) IsNeededAfter(sequel history.Sequel) bool {
	switch {
	case f.variant:
		return true
	case f.Halt.Kind().Trouble == fault.Absence:
		return sequel != history.NothingMore
	}
	return sequel == history.TriedAgain
}

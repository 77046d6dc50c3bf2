package history

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
)

// Assumption is a value of --assume: a fact about the user's deployment that rules out some failures.
type Assumption string

// The assumptions within the hazards errors and crash, which no deployment rules out as a whole. All others are named after a hazard.
const (
	DeadLetter   Assumption = "dead-letter"   // the queue keeps a message that the program has given up
	ShortOutage  Assumption = "short-outage"  // no outage outlasts the program's retries
	QuickRestart Assumption = "quick-restart" // a message comes again soon after a crash
)

// Assumptions lists all that a user may assume.
func Assumptions() (all []Assumption) {
	for _, h := range fault.Hazards() {
		if h.Condition() != "" {
			all = append(all, Assumption(h))
		}
	}
	return append(all, DeadLetter, ShortOutage, QuickRestart)
}

// AssumptionAgainst returns the assumption under which a kind of fault does not occur. Use it only for a kind that
// does not always count; see Choice.Counts.
func AssumptionAgainst(kind *fault.Kind) Assumption {
	switch kind {
	case fault.ExtendedOutage:
		return ShortOutage
	case fault.LateRestart:
		return QuickRestart
	}
	return Assumption(kind.Hazard)
}

// Assumes reports whether an assumption holds for the test. A program that keeps its work in local files needs no flag
// to run as a single instance, because its replicas would not share those files.
func (c *Choice) Assumes(a Assumption, p *Profile) bool {
	isSingle := a == Assumption(fault.Instances) && (c.Instances == 1 || p.worksInFiles())
	return isSingle || slices.Contains(c.Assume, a)
}

// CountsHarm reports whether it counts for the verdict if a kind of fault loses or repeats work.
func (c *Choice) CountsHarm(kind *fault.Kind, p *Profile) bool {
	return c.Counts(kind, p) || !c.Assumes(AssumptionAgainst(kind), p)
}

func (p *Profile) worksInFiles() bool {
	changesFile := func(m moment.Moment) bool { return m.Changes() && m.Verb != moment.Send && m.Verb != moment.Publish }
	return !p.UsesServer() && slices.ContainsFunc(p.One, changesFile)
}

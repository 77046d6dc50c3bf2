package blame

import (
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
)

// deletedMarker blames the deletion of a duplicate marker by a later message.
func (q *inquiry) deletedMarker() (_ evidence.Blame, found bool) {
	if !q.causeIs("marker-deleted") {
		return evidence.Blame{}, false
	}
	for _, p := range units.Pairs(q.One, "INSERT", "DELETE") {
		if names(q.mentioned(), p.Table) {
			return between(statement(p.Second, evidence.RoleRemoved), evidence.GapRedelivery, statement(p.First, evidence.RoleRanAgain)), true
		}
	}
	return evidence.Blame{}, false
}

// repeated returns the position of the write that has happened too often, or none.
func (q *inquiry) repeated() int {
	published := q.victim.Published
	altered := slices.IndexFunc(published, func(p history.Publication) bool { return p.Altered && p.Read })
	switch {
	case !q.outcomeIs(evidence.Duplicated):
		return none
	case q.causeIs("new-id") && altered >= 0:
		return q.publishTo(func(target string) bool { return target == published[altered].To })
	case q.causeIs("multiplied"): // the second write may come from code outside the path
		return none
	case q.causeIs("post-repeated"), q.family() == evidence.FamilyRacedCall:
		return q.Only(q.isRepeatedCall)
	}
	if at := q.Only(q.damages); at != none {
		return at
	}
	if writes := slices.DeleteFunc(q.steps.Repeated(), steps.Action.AtBroker); len(writes) == 1 {
		return q.Head(writes[0].At)
	}
	return none
}

// repeatedElsewhere reports whether a duplicate comes from code that the path lacks, such as a sweeper.
func (q *inquiry) repeatedElsewhere() bool {
	if q.steps.Own == nil || q.comesLater() { // some of the steps are unknown
		return false
	}
	return q.outcomeIs(evidence.Duplicated) && !q.steps.MayRepeat()
}

// isRepeatedCall reports whether a moment is the request or the mail that the finding is about.
func (q *inquiry) isRepeatedCall(m moment.Moment) bool {
	call := q.about.Call
	if call == "" {
		return false
	}
	if !steps.Lasts(m) || !slices.Contains([]string{m.Operation, moment.General(m.Text)}, call) {
		return false
	}
	return slices.ContainsFunc(q.victim.Work.Posts, func(p history.Post) bool { return p.Line == call && p.Server == m.Target })
}

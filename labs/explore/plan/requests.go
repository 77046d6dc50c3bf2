package plan

import (
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// nameAfterAnswer is the fault at the end of a request's path.
const nameAfterAnswer = "after the answer"

var (
	onRequest    = before(moment.Place{Pattern: moment.Call})
	beforeAnswer = before(moment.Place{Pattern: moment.Answer})
)

// onArrival returns the first moment of a message.
func onArrival(p *history.Profile) labs.Strike {
	if p.Source.Requests {
		return onRequest
	}
	return onDelivery
}

// aroundAnswers returns the crashes that find an answer which does not wait for the work.
func aroundAnswers(p *history.Profile) []Fault {
	requests, publishes := p.Source.Requests, p.One.Index(moment.Publish) >= 0
	after := labs.Strike{After: moment.Answer}
	slowWrites := labs.Strike{After: moment.Answer, Slow: p.Traced()}
	slowPublish := labs.Strike{After: moment.Answer, SlowPublish: true}
	return applicable([]row{
		{when: requests, name: nameAfterAnswer, at: slowWrites},
		{when: requests && publishes, name: "a slow publish, after the answer", at: slowPublish, spare: relays(p)},
		{when: requests, name: "six requests, before the first answer", at: beforeAnswer, messages: timing.Several},
		{when: requests, name: "six requests, after the first answer", at: after, messages: timing.Several},
	})
}

// Outages returns the faults that keep the destination of the events away. server is the destination
// of the events that a probe lists, or "".
func Outages(p *history.Profile, server string) (faults []Fault) {
	steps := p.One.Steps()
	if i := steps.Index(moment.Publish); i >= 0 && p.Source.Requests {
		f := at(of(fault.Outage, ""), steps, i)
		f.Name, f.Formerly = "the broker stays away", ""
		faults = append(faults, f)
	}
	sends := func(m moment.Moment) bool { return m.Verb == moment.Send && m.Target == server && m.Changes() }
	if i := slices.IndexFunc(steps, sends); i >= 0 {
		f := at(of(fault.Outage, ""), steps, i)
		f.Name, f.Formerly, f.Meanwhile = "the server of the events stays away", "", 1
		faults = append(faults, f)
	}
	return faults
}

// afterRequestChecks is afterChecks for the handler of a request.
func afterRequestChecks(p *history.Profile) (steps moment.Line, points []int) {
	return mayFollowChecks(p.One[:max(0, p.One.Index(moment.Answer))])
}

// copies returns the faults in which a second copy of a request overtakes the first copy.
func copies(p *history.Profile, c history.Choice, kind *fault.Kind, name string) []Fault {
	steps, points := afterRequestChecks(p)
	points, _ = limit(c, points, timing.MostOfAKind)
	return atEach(c, of(kind, name), steps, points)
}

package plan

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// nameAfterAnswer is the fault at the end of a request's path.
const nameAfterAnswer = "after the answer"

var (
	onRequest    = before(moment.Place{Pattern: moment.Call})
	beforeAnswer = before(moment.Place{Pattern: moment.Answer})
)

// service gets each message as a request. It may consume its own events too.
type service struct{ consumer }

func (service) arrival() scenario.Strike { return onRequest }

// overtakes is always true, because the answer needs no broker.
func (service) overtakes(moment.Line) bool { return true }

// malformed returns nothing, because a malformed request blocks no other request.
func (service) malformed() []Fault { return nil }

// crashes finds an answer that does not wait for the work.
func (s service) crashes() []Fault {
	p, publishes := s.p, s.p.One.Index(moment.Publish) >= 0
	after := scenario.Strike{After: moment.Answer}
	slowWrites := scenario.Strike{After: moment.Answer, Slow: true}
	slowPublish := scenario.Strike{After: moment.Answer, SlowPublish: true}
	return applicable([]row{
		{when: true, name: nameAfterAnswer, at: slowWrites},
		{when: publishes, name: "a slow publish, after the answer", at: slowPublish, spare: relays(p)},
		{when: true, name: "six requests, before the first answer", at: beforeAnswer, messages: timing.Several},
		{when: true, name: "six requests, after the first answer", at: after, messages: timing.Several},
	})
}

func (s service) outages() (faults []Fault) {
	steps := s.p.One.Steps()
	if i := steps.Index(moment.Publish); i >= 0 {
		f := at(of(fault.Outage, ""), steps, i)
		f.Name, f.Formerly = "the broker stays away", ""
		faults = append(faults, f)
	}
	return faults
}

// Outages returns the faults that keep the destination of the events away. server is the destination
// of the events that a probe lists, or "".
func Outages(p *history.Profile, server string) (faults []Fault) {
	steps := p.One.Steps()
	faults = modeOf(p).outages()
	sends := func(m moment.Moment) bool { return units.SendsTo(m, server) && m.Changes() }
	if i := slices.IndexFunc(steps, sends); i >= 0 {
		f := at(of(fault.Outage, ""), steps, i)
		f.Name, f.Formerly, f.Meanwhile = "the server of the events stays away", "", 1
		faults = append(faults, f)
	}
	return faults
}

// afterRequestChecks is AfterChecks for the handler of a request.
func afterRequestChecks(p *history.Profile) (steps moment.Line, points []int) {
	return MayFollowChecks(p.One[:max(0, p.One.Index(moment.Answer))])
}

// copies returns the faults in which a second copy of a request overtakes the first copy.
func copies(p *history.Profile, c history.Choice, kind *fault.Kind, name string) []Fault {
	steps, points := afterRequestChecks(p)
	points, _ = limit(c, points, timing.MostOfAKind)
	return atEach(c, of(kind, name), steps, points)
}

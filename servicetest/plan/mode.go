package plan

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// mode chooses the faults that depend on how messages reach the program.
type mode interface {
	// arrival returns the first moment of a message.
	arrival() scenario.Strike
	// crashes returns the crashes that only this mode has.
	crashes() []Fault
	// cuts returns the faults that break the connection to the source during the work.
	cuts() []Fault
	// freezes returns the faults that hold an instance while a second one may get its message.
	freezes(c history.Choice) (faults []Fault, skipped int)
	// overruns chooses among the changes that may follow a duplicate check.
	overruns(points []int) []int
	// outages returns the faults that keep the broker away.
	outages() []Fault
	// overtakes reports whether the steps from a publish on can end the work while the broker is away.
	overtakes(steps moment.Line) bool
	// malformed returns the faults with a message that the program cannot read.
	malformed() []Fault
}

func modeOf(p *history.Profile) mode {
	switch {
	case p.Source.Jobs:
		return worker{consumer{p}}
	case p.Source.Requests:
		return service{consumer{p}}
	}
	return consumer{p}
}

// consumer reads a queue or a topic. The other modes say where they differ from it.
type consumer struct{ p *history.Profile }

func (consumer) arrival() scenario.Strike { return onDelivery }
func (consumer) crashes() []Fault         { return nil }
func (consumer) outages() []Fault         { return nil }

func (c consumer) cuts() []Fault {
	if c.p.Source.Commits { // a client that commits offsets keeps its position, and gets no redelivery
		return nil
	}
	steps, points := AfterChecks(c.p)
	if points == nil {
		return nil
	}
	f := at(of(fault.CutHeld, ""), steps, points[0])
	f.Name, f.Formerly, f.Meanwhile = "connection cut during the work", "", 1
	return []Fault{f}
}

func (c consumer) freezes(choice history.Choice) ([]Fault, int) {
	steps, points := AfterChecks(c.p)
	points, skipped := limit(choice, points, mostInASearch)
	return atEach(choice, of(fault.Pause, "frozen before "), steps, points), skipped
}

// overruns keeps the last point. A second instance is costly, and the freezes have tried each point.
func (consumer) overruns(points []int) []int { return points[len(points)-1:] }

// overtakes looks for a write, because a consumer cannot acknowledge during an outage.
func (consumer) overtakes(steps moment.Line) bool {
	return slices.ContainsFunc(steps, moment.Moment.Changes)
}

func (consumer) malformed() []Fault {
	return applicable([]row{
		{when: true, name: "a truncated message amid six", kind: fault.Truncate, at: onDelivery, messages: timing.Several + 1},
	})
}

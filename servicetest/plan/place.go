package plan

import (
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

var (
	onDelivery  = before(moment.Place{Pattern: moment.Delivery})
	atFirstStep = before(moment.Place{Pattern: moment.Any})
	beforeAck   = before(moment.Place{Pattern: moment.Ack})
	afterAck    = scenario.Strike{After: moment.Ack}
)

func before(p moment.Place) scenario.Strike {
	if p.Nth == 1 {
		p.Nth = 0 // the default is left out of a lab
	}
	return scenario.Strike{Moment: scenario.Moment{Before: p.Pattern, Nth: p.Nth, Since: p.Since, Own: p.Own, Within: p.Within, Size: p.Size}}
}

// inLongestPause returns the place where a real SIGTERM most likely falls.
func inLongestPause(p *history.Profile) scenario.Strike {
	l, s := p.Handling(), modeOf(p).arrival()
	i, pause := l.LongestPause()
	if i > 0 {
		s = before(moment.PlaceOf(l, i))
	}
	return delayed(s, timing.Midway(pause))
}

// delayed turns a strike before a moment into one some time after it.
func delayed(s scenario.Strike, delay time.Duration) scenario.Strike {
	s.Before, s.After, s.Delay = "", s.Before, source.Duration(delay)
	return s
}

// rougher returns another place for a strike whose moment may not come again.
func rougher(p *history.Profile, s scenario.Strike) []scenario.Strike {
	l := p.Handling()
	switch i, _ := l.LongestPause(); {
	case s.Delay > 0 && i > 0:
		return []scenario.Strike{{After: l[i].Verb, Delay: s.Delay, How: s.How}}
	case s.Nth > 1:
		s.Nth /= timing.RetryShare
		return []scenario.Strike{s}
	}
	return nil
}

// amid returns a place in the middle of the work for several messages.
func amid(p *history.Profile) scenario.Strike {
	steps := p.Many.Steps()
	if len(steps) == 0 {
		return before(moment.Place{Pattern: moment.Delivery, Nth: timing.Several / 2})
	}
	usual := map[string]bool{}
	for _, m := range p.One {
		usual[m.Object()] = true
	}
	// The first message may also cause work that never comes again, such as unpacking a library.
	regular := slices.DeleteFunc(slices.Clone(steps), func(m moment.Moment) bool {
		if m.Background {
			return true
		}
		unusual := m.Numbers == nil && !usual[m.Object()]
		return unusual && m.Works()
	})
	if len(regular) > 0 {
		steps = regular
	}
	i := (len(steps) - 1) / 2
	if work := lastIndex(steps[:i+1], moment.Moment.Works); work >= 0 { // the number of acks may depend on a timer
		i = work
	}
	return before(moment.Place{Pattern: steps[i].Verb}.Count(steps, i))
}

// at completes a fault that strikes before a step, and appends the step to the fault's name. If
// the step's name does not come again, for example because it holds a random word, the step is
// found by its file or by its verb.
func at(f scenario.Injection, steps moment.Line, i int) Fault {
	AppendStep(&f, "", steps, i)
	if f.Messages > 0 {
		Rename(&f, "six messages, ", "", "")
	}
	f.Halt.Moment = before(moment.PlaceOf(steps, i)).Moment
	by := func(pattern string) scenario.Strike {
		return scenario.Strike{Moment: before(moment.Place{Pattern: pattern}.Count(steps, i)).Moment, How: f.Halt.How}
	}
	fallbacks := []scenario.Strike{f.Halt, by(steps[i].Object()), by(steps[i].Verb)}
	if steps[i].Operation != "" { // any other request would be another unit than the fault's name says
		fallbacks = fallbacks[:1]
	}
	return Fault{Injection: f, Fallbacks: fallbacks, WarmUp: shiftsAtStart(f.Halt, steps[i])}
}

// shiftsAtStart reports whether the further requests of a new instance could be taken for a step.
func shiftsAtStart(place scenario.Strike, step moment.Moment) bool {
	switch {
	case place.Size > 0: // under TLS
		return true
	case place.Own: // only the message's own requests count
		return false
	}
	return place.Nth > 1 && step.Works()
}

// atEach is at for some points. It adds any other step that --only asks for, because earlier releases have
// planned faults at more steps.
func atEach(c history.Choice, in scenario.Injection, steps moment.Line, points []int) (faults []Fault) {
	for _, i := range points {
		f := at(in, steps, i)
		f.Covers = Equivalents(in, steps, i)
		faults = append(faults, f)
	}
	for _, part := range c.Only {
		named := func(f Fault) bool {
			return slices.ContainsFunc(f.Names(), func(name string) bool { return history.Names(part, name) })
		}
		if !spellsOut(part, in) || slices.ContainsFunc(faults, named) {
			continue
		}
		for i := range steps {
			if f := at(in, steps, i); named(f) {
				faults = append(faults, f)
				break
			}
		}
	}
	return faults
}

// spellsOut reports whether a value of --only has all the words that come before the step in a fault's name.
func spellsOut(only string, in scenario.Injection) bool {
	if in.Messages >= timing.Several && !history.Names("six messages", only) {
		return false
	}
	return history.Names(in.Name, only)
}

// Path lists the crash points of a single message in the program's order.
func Path(p *history.Profile, trials []history.Trial) (points []history.Point) {
	add := func(name string, is func(history.Trial) bool) {
		points = append(points, history.Point{Name: name, Trial: max(0, slices.IndexFunc(trials, is))})
	}
	named := func(name string) { add(name, func(t history.Trial) bool { return t.Fault.Name == name }) }
	if !p.Source.Requests {
		named(nameOnDelivery)
	}
	steps := p.One.Steps()
	ack := steps.Index(moment.Ack)
	for i, m := range steps {
		if here := func(t history.Trial) bool { return t.Point == i+1 }; m.TakesEffect() || slices.ContainsFunc(trials, here) {
			add("before "+Label(steps, i), here)
		}
		if i == ack {
			named(nameAfterAck)
		} else if steps[i].Verb == moment.Answer {
			named(nameAfterAnswer)
		}
	}
	if p.Acks() && ack < 0 { // the ack comes with a later message
		named(nameAfterAck)
	}
	return points
}

// inHandler returns the place of the handler's first step. A poll must not be taken for that step.
func inHandler(p *history.Profile) scenario.Strike {
	if p.Habits == nil {
		return atFirstStep
	}
	steps := p.One.Steps()
	if i := slices.IndexFunc(steps, func(m moment.Moment) bool { return m.Own }); i >= 0 && steps[i].Operation != "" {
		return before(moment.PlaceOf(steps, i))
	}
	return atFirstStep
}

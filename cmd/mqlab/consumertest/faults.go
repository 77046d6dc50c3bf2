package consumertest

import (
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/source"
)

// row is a fault and the condition under which it makes sense.
type row struct {
	applies             bool
	name                string
	messages, meanwhile int
	halt                labs.Strike
	how                 string
}

var (
	onDelivery = before(moment.Place{Pattern: moment.Delivery})
	beforeAck  = before(moment.Place{Pattern: moment.Ack})
	afterAck   = labs.Strike{After: moment.Ack}
)

// faults returns the faults that come before the search. The faults that find the most come first.
func (h *habits) faults() []labs.Injection {
	acks := h.acks()
	works := slices.ContainsFunc(h.one.steps(), moment.Moment.Works)
	first, pause, amid := before(moment.Place{Pattern: moment.Any}), h.inLongestPause(), h.amid()
	return applicable([]row{
		{acks, "six messages, before the first ack", several, 2, beforeAck, ""},
		{acks && !h.timed, "six messages, after the first ack", several, 0, afterAck, ""},
		{acks && h.traced, "six messages, at a write after its ack", several, 0, labs.Strike{Moment: first.Moment, Acked: true, Slow: true}, ""},
		{true, "SIGTERM in the longest pause", 0, 0, pause, labs.HowTerm},
		{works && h.graceful, "SIGTERM in the handler", 0, 0, first, labs.HowTerm},
		{h.forks, "SIGTERM to all processes", 0, 0, pause, labs.HowTermGroup},
		{true, "SIGTERM amid six messages", several, 0, amid, labs.HowTerm},
		{true, "amid six messages", several, 0, amid, ""},
		{acks, "connection cut", h.forAnAck(), 1, beforeAck, labs.HowCut},
		{acks, "connection cut after the ack", h.forAnAck(), 1, afterAck, labs.HowCut},
		{!acks, "connection cut", 0, 1, onDelivery, labs.HowCut},
	})
}

// lastFaults returns the faults that come after the search.
func (s *session) lastFaults() (faults []labs.Injection) {
	h := &s.habits
	if h.acks() {
		faults = append(faults, labs.Injection{Name: "after the ack", Messages: h.forAnAck(), Halt: labs.Strike{After: moment.Ack, Slow: h.traced}})
		if h.topic {
			faults = append(faults, h.overtakingFaults()...)
		}
	}
	faults = append(faults, labs.Injection{Name: "on delivery", Fresh: !h.Vanishes && !h.topic, Meanwhile: 1, Halt: onDelivery})
	if s.Protocol.HideCommits != nil {
		if writes, _ := h.targets(labs.HowFailWrite); s.FailWrites && writes != nil {
			fails := labs.Strike{Moment: labs.Moment{Before: moment.Any}, How: labs.HowFailWrite}
			faults = append(faults, labs.Injection{Name: "a new group, error at its first write", NewGroup: true, Halt: fails})
		}
		faults = append(faults, labs.Injection{Name: "a new group, before its first commit", NewGroup: true, Meanwhile: 1, Halt: onDelivery})
	}
	if s.All {
		return append(h.rareFaults(), faults...)
	}
	return faults
}

// overtakingFaults returns the further ways in which an ack on a topic can pass unfinished work.
func (h *habits) overtakingFaults() []labs.Injection {
	// The first message of an instance is often slow.
	faults := []labs.Injection{{Name: "a new instance, six messages, after the first ack", Fresh: true, Messages: several, Halt: afterAck}}
	if h.many.index(moment.Publish) >= 0 {
		faults = append(faults, labs.Injection{Name: "a slow publish, after the ack", Messages: h.forAnAck(), Halt: labs.Strike{After: moment.Ack, SlowPublish: true}})
	}
	if !h.offsets || !h.waits {
		return faults
	}
	// A timer in the polling thread cannot fire while a write is held. The timer must find a
	// message in the program's buffer. The buffer may just have been flushed, so mqlab tries twice.
	const mostPerPeriod = 250
	perMessage := (h.work - h.handling().duration()) / (several - 1)
	every := max(tick, h.period/mostPerPeriod, perMessage).Round(time.Millisecond)
	for _, name := range []string{"steady traffic, after the ack", "steady traffic, after the ack (no. 2)"} {
		faults = append(faults, labs.Injection{Name: name, Messages: several + int(2*h.period/every), Every: source.Duration(every), Halt: afterAck})
	}
	return faults
}

// rareFaults returns the faults that take long or seldom find more.
func (h *habits) rareFaults() []labs.Injection {
	acks := h.acks()
	single := acks && (moment.Place{Pattern: moment.Ack}).Count(h.many, len(h.many)-1).Nth >= several
	nthAck := func(n int) labs.Strike { return before(moment.Place{Pattern: moment.Ack, Nth: n}) }
	return applicable([]row{
		{acks, "SIGTERM before the ack", h.forAnAck(), 0, beforeAck, labs.HowTerm},
		{acks, "at the first of 5", 5, 0, beforeAck, ""},
		{single, "at the middle of 5", 5, 0, nthAck(3), ""},
		{single, "at the last of 5", 5, 0, nthAck(5), ""},
		{acks, "frozen, taken for dead", 0, 0, onDelivery, labs.HowFreeze},
		{acks, "broker restarted", h.forAnAck(), 1, beforeAck, labs.HowRestartBroker},
		{!h.Alone, "two at once", 0, 2 * several, onDelivery, labs.HowTwin},
		{h.topic, "all of it once more", 5, 0, onDelivery, labs.Rewind},
	})
}

// startFaults returns crashes for a program that writes its stored data again at each start.
func (s *session) startFaults() (faults []labs.Injection) {
	s.mu.Lock()
	defer s.mu.Unlock()
	recent := s.instances[max(0, len(s.instances)-manyTimes):]
	steps := slices.MinFunc(recent, func(a, b *instance) int { return len(a.rewrites) - len(b.rewrites) }).rewrites
	for i, m := range steps {
		halt := before(moment.Place{Pattern: m.Pattern()}.Count(steps, i))
		halt.Starting = true
		faults = append(faults, labs.Injection{Name: "at start-up, before " + label(steps, i), Fresh: true, Halt: halt})
	}
	return faults
}

func applicable(rows []row) (faults []labs.Injection) {
	for _, r := range rows {
		if r.applies {
			r.halt.How = r.how
			faults = append(faults, labs.Injection{Name: r.name, Messages: r.messages, Meanwhile: r.meanwhile, Halt: r.halt})
		}
	}
	return faults
}

func before(p moment.Place) labs.Strike {
	if p.Nth == 1 {
		p.Nth = 0 // the default is left out of a lab
	}
	return labs.Strike{Moment: labs.Moment{Before: p.Pattern, Nth: p.Nth, Since: p.Since}}
}

// inLongestPause returns the place where a real SIGTERM most likely falls.
func (h *habits) inLongestPause() labs.Strike {
	l := h.handling()
	s := onDelivery
	i, pause := l.longestPause()
	if i > 0 {
		s = before(moment.PlaceOf(l, i))
	}
	s.Before, s.After, s.Delay = "", s.Before, source.Duration(max(time.Millisecond, (pause/2).Round(time.Millisecond)))
	return s
}

// alternatives returns a rougher place for a strike whose moment may not come again.
func (h *habits) alternatives(s labs.Strike) []labs.Strike {
	l := h.handling()
	switch i, _ := l.longestPause(); {
	case s.Delay > 0 && i > 0:
		return []labs.Strike{{After: l[i].Verb, Delay: s.Delay, How: s.How}}
	case s.Nth > 1:
		s.Nth /= 2
		return []labs.Strike{s}
	}
	return nil
}

// amid returns a place in the middle of the work for several messages.
func (h *habits) amid() labs.Strike {
	steps := h.many.steps()
	if len(steps) == 0 {
		return before(moment.Place{Pattern: moment.Delivery, Nth: several / 2})
	}
	usual := map[string]bool{}
	for _, m := range h.one {
		usual[m.Object()] = true
	}
	// The first message may also cause work that never comes again, such as unpacking a library.
	regular := slices.DeleteFunc(slices.Clone(steps), func(m moment.Moment) bool {
		return m.Works() && m.Numbers == nil && !usual[m.Object()]
	})
	if len(regular) > 0 {
		steps = regular
	}
	i := (len(steps) - 1) / 2
	for j, m := range slices.Backward(steps[:i+1]) { // the number of acks may depend on a timer
		if m.Works() {
			i = j
			break
		}
	}
	return before(moment.Place{Pattern: steps[i].Verb}.Count(steps, i))
}

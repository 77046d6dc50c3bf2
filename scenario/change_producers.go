package scenario

import (
	"cmp"
	"errors"
	"slices"

	"github.com/mqlab/mqlab/scenario/source"
)

// AllDesignNames lists the designs of consumers, and then those of producers.
func AllDesignNames() []string { return slices.Concat(DesignNames(), ProducerNames()) }

// changeProducers gives every producer another design, and an outbox its relay.
func (sc *Scenario) changeProducers(c Change) error {
	has := func(is func(Step) bool) bool { return slices.ContainsFunc(sc.Steps, is) }
	produces := func(s Step) bool { return s.RoleName() == RoleProducer }
	hasRelay := has(func(s Step) bool { return s.RoleName() == RoleRelay })
	switch {
	case !has(produces):
		return errors.New("the lab has no producer")
	case hasRelay && c.Design != OutboxProducer:
		return errors.New("its relay needs the design outbox; start from a lab without a relay, such as dual-write-lost")
	case c.At != "" && !has(func(s Step) bool { return produces(s) && s.wheres() != nil }):
		return errors.New("the producer has no fault that --at could move")
	}
	var steps []Step
	for _, s := range sc.Steps {
		var relays []Step
		if produces(s) {
			s.Producer.Design = c.Design
			for _, w := range s.wheres() {
				w.At = cmp.Or(c.At, w.At)
			}
			if c.Design == OutboxProducer && !hasRelay {
				relays = s.handOverToRelay()
			}
		}
		steps = append(append(steps, s), relays...)
	}
	sc.Steps = steps
	return nil
}

// handOverToRelay returns the steps that send a producer's outbox. A fault around the send moves to the relay. A relay
// exits after an error, so that fault is a crash there, and a second relay takes over.
func (s *Step) handOverToRelay() []Step {
	relay := Step{Name: s.Name + "-relay", Role: RoleRelay, Producer: s.Producer, After: &Condition{Step: source.Names{s.Name}, Exit: "any"}}
	aroundSend := func(w Where) bool { return !slices.Contains(Producers()[OutboxProducer].First, w.At) }
	again := relay
	again.Name, again.After = relay.Name+Again, nil
	switch {
	case s.Halt != nil && aroundSend(s.Halt.Where):
		relay.Halt, s.Halt = s.Halt, nil
	case s.Fail != nil && aroundSend(s.Fail.Where):
		relay.Halt, s.Fail = &Halt{Where: s.Fail.Where}, nil
	default:
		return []Step{relay}
	}
	return []Step{relay, again}
}

package labs

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/gate"
)

// Fault is one declared fault of a step, whatever its kind.
type Fault struct {
	Where
	Moment        // of a command's halt
	Kind   string // halt, hold, freeze, fail or hand
	How    string // of a halt
	Until  *Condition
	Times  int           // of a fail
	Write  int           // of a command's halt
	Delay  time.Duration // likewise
}

// The kinds of faults.
const (
	KindHalt   = "halt"
	KindHold   = "hold"
	KindFreeze = "freeze"
	KindFail   = "fail"
	KindHand   = "hand" // whoever runs the lab decides there what happens
)

// Faults lists the step's faults. A halt's `when` and a hold's `until` are both
// what the arrival waits for, so both stand in Until.
func (s Step) Faults() []Fault {
	var fs []Fault
	if s.Freeze != nil {
		fs = append(fs, Fault{Where: s.Freeze.Where, Kind: KindFreeze, Until: s.Freeze.Until})
	}
	if s.Hold != nil {
		fs = append(fs, Fault{Where: s.Hold.Where, Kind: KindHold, Until: s.Hold.Until})
	}
	if s.Fail != nil {
		fs = append(fs, Fault{Where: s.Fail.Where, Kind: KindFail, Times: max(1, s.Fail.Times)})
	}
	if s.Halt != nil {
		where := s.Halt.Where
		if s.Halt.Before != "" { // moments are counted from there
			where.At = gate.AfterDelivery
		}
		fs = append(fs, Fault{Where: where, Moment: s.Halt.Moment, Kind: KindHalt, How: cmp.Or(s.Halt.How, HowExit), Until: s.Halt.When, Write: s.Halt.Write, Delay: s.Halt.Delay.Std()})
	}
	if s.Hand != nil {
		fs = append(fs, Fault{Where: *s.Hand, Kind: KindHand})
	}
	return fs
}

// Later reports whether a command goes on for a while before it ends.
func (f Fault) Later() bool { return f.Write != 0 || f.Delay != 0 }

// Wanted is how often the fault has to strike for the run to prove anything.
func (f Fault) Wanted() int {
	if f.Kind == KindHand {
		return 0
	}
	return max(1, f.Times)
}

// Matches reports whether the fault strikes at an arrival: the seen-th one in
// its process at that checkpoint, among those of the fault's message if it
// names one.
func (f Fault) Matches(seen int) bool {
	if f.Kind == KindHand {
		return true
	}
	first := max(1, f.Arrival)
	if f.Kind == KindFail {
		return seen >= first && seen < first+f.Times
	}
	return seen == first
}

// passes lists the checkpoints that a step's role can get to.
func (c *checker) passes(s Step) []gate.Checkpoint {
	switch s.RoleName() {
	case RoleProducer:
		return Producers()[c.sc.ProducerOf(s).Design].First
	case RoleReconcile:
		return sendingCheckpoints()
	case RoleRelay:
		return append(sendingCheckpoints(), gate.BeforeMarkSent)
	case RoleProgram:
		return slices.DeleteFunc(gate.Checkpoints(), func(cp gate.Checkpoint) bool {
			return slices.Contains(append(sendingCheckpoints(), gate.BeforeMarkSent), cp)
		})
	case RoleConsumer:
		d := Designs()[c.sc.ConsumerOf(s).Design]
		return slices.Concat(d.First, d.Again, c.sc.failing())
	case RoleRedrive:
		return append(sendingCheckpoints(), gate.BeforeAck, gate.AfterAck)
	}
	return nil
}

// passed refuses a checkpoint that a step never gets to.
func (c *checker) passed(at string, cp gate.Checkpoint, s Step) bool {
	if cp == "" || slices.Contains(c.passes(s), cp) {
		return cp != ""
	}
	switch design := c.sc.ConsumerOf(s).Design; {
	case s.RoleName() == RoleConsumer && slices.Contains([]gate.Checkpoint{gate.BeforeRetry, gate.BeforeDLQ, gate.AfterDLQ}, cp):
		c.fail(at, "a consumer passes %s only where the destination has a dlq, max-attempts that lead there, and by is not broker", cp)
	case s.RoleName() == RoleProgram:
		c.fail(at, "a consumer never passes %s", cp)
	case s.RoleName() == "":
		c.fail(at, "a step without a role has no checkpoints")
	case len(c.passes(s)) == 0:
		c.fail(at, "the role %s has no checkpoints", s.RoleName())
	case !s.Consumes():
		c.fail(at, "a %s never passes %s", s.RoleName(), cp)
	case slices.Contains(DesignNames(), design):
		c.fail(at, "the design %s never passes %s; it passes %s", design, cp, strings.Join(texts(Designs()[design].First), ", "))
	}
	return false
}

// message refuses the name of a message that the scenario does not send, or
// that cannot be told from another one.
func (c *checker) message(at, name string) {
	c.oneOf(at, "message of this scenario", name, slices.Sorted(maps.Keys(c.lab.Fixtures)))
	for _, other := range slices.Sorted(maps.Keys(c.lab.Fixtures)) {
		if f, ok := c.lab.Fixtures[name]; ok && other != name && c.lab.Fixtures[other].Envelope.MessageID == f.Envelope.MessageID {
			c.fail(at, "%s and %s have the same messageId, so nobody can tell them apart", name, other)
		}
	}
}

func (c *checker) fault(at string, i int, s Step, f Fault) {
	c.refuse(f.At == "" && f.Kind != KindHand, at, "a %s says where: at: %s", f.Kind, gate.BeforeAck)
	passed := c.passed(at+".at", f.At, s)
	c.message(at+".message", f.Message)
	if f.Kind == KindHand {
		return
	}
	if s.RoleName() == RoleConsumer {
		c.gets(at, s, f)
	}
	c.refuse(f.Arrival < 0, at+".arrival", "arrivals count from 1")
	c.oneOf(at+".how", "way to halt", f.How, []string{HowExit, HowKill, HowTerm, HowTermKill, HowCut})
	c.refuse(several(f.How == HowCut, f.Write != 0, f.Delay != 0), at, "a halt has one of how: cut, write and delay")
	c.refuse(s.RoleName() != RoleProgram && (f.How == HowCut || f.Later()) || f.Write < 0 || f.Write > 0 && f.At != gate.AfterDelivery,
		at, "only a command is cut by a halt, or ends at one of its writes after-delivery")
	c.refuse(f.Delay > 0 && f.At != gate.AfterDelivery && f.At != gate.AfterAck, at+".delay", "a halt has a delay after-delivery or after-ack")
	c.refuse(s.RoleName() == RoleProgram && f.Kind == KindFail, at, "nobody can make the handler of a command fail")
	c.refuse(!s.Consumes() && (f.How == HowTerm || f.How == HowTermKill),
		at+".how", "only a consumer takes SIGTERM as a request to stop")
	if f.Kind == KindFail {
		handles := s.Consumes() || s.RoleName() == RoleProducer && c.sc.ProducerOf(s).Design != DefaultProducer
		c.refuse(!handles, at, "only a consumer's handler can fail, and a producer whose design goes on then")
		c.refuse(s.Fail.Times < 0 || s.Fail.Times >= MaxDeliveries,
			at+".times", "times is between 1 and %d, not %d", MaxDeliveries-1, s.Fail.Times)
	}
	if f.Until != nil {
		path := at + ".until"
		if f.Kind == KindHalt {
			path = at + ".when"
		}
		c.condition(path, f.Until)
		for _, name := range f.Until.Step {
			if j := c.sc.Index(name); j >= 0 && c.comes(path, j, f.Until) {
				c.comesBeforeEnd(path, i, j, f)
			}
		}
	}
	if passed {
		c.lets(at, i, s, f)
	}
}

// gets refuses a fault that the message never gets to: one that the business refuses
// fails at once, and one that nothing makes fail never does.
func (c *checker) gets(at string, s Step, f Fault) {
	failing := slices.Contains(c.sc.failing(), f.At)
	c.refuse(failing && f.Kind == KindFail, at+".at", "the handler has failed by then: it cannot fail at %s", f.At)
	refused := map[string]error{}
	for name, m := range c.lab.Fixtures {
		if _, err := m.Envelope.Payload.Order(); err != nil {
			refused[name] = err
		}
	}
	err := refused[f.Message]
	switch {
	case f.Message != "" && err != nil && !failing && f.At != gate.AfterDelivery:
		c.fail(at+".message", "the business refuses %s (%v), so it never gets to %s", f.Message, err, f.At)
	case failing && s.Fail == nil && (f.Message != "" && err == nil || len(refused) == 0):
		c.fail(at, "nothing makes %s fail, so it never gets to %s: add a fail", cmp.Or(f.Message, "a message"), f.At)
	}
}

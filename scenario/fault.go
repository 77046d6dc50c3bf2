package scenario

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/gate"
)

// Fault is a declared fault of any kind.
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
	KindHand   = "hand" // the user decides interactively
)

// Faults lists the step's faults. Until holds either a halt's `when` or a hold's `until`.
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
		fs = append(fs, Fault{
			Where:  where,
			Moment: s.Halt.Moment,
			Kind:   KindHalt,
			How:    cmp.Or(s.Halt.How, HowExit),
			Until:  s.Halt.When,
			Write:  s.Halt.Write,
			Delay:  s.Halt.Delay.Std(),
		})
	}
	if s.Hand != nil {
		fs = append(fs, Fault{Where: *s.Hand, Kind: KindHand})
	}
	return fs
}

// Later reports whether the command keeps running past the checkpoint before the halt.
func (f Fault) Later() bool { return f.Write != 0 || f.Delay != 0 }

// Wanted returns how often the fault must strike for the run to be conclusive.
func (f Fault) Wanted() int {
	if f.Kind == KindHand {
		return 0
	}
	return max(1, f.Times)
}

// Matches reports whether the fault strikes at the seen-th arrival of a process at the checkpoint.
// If the fault names a message, seen counts only arrivals with that message.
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

// passes lists the checkpoints that a step's role can reach.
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

// passed reports whether the step can reach cp, and records a mistake if not.
func (c *checker) passed(at string, cp gate.Checkpoint, s Step) bool {
	if cp == "" || slices.Contains(c.passes(s), cp) {
		return cp != ""
	}
	switch design := c.sc.ConsumerOf(s).Design; {
	case s.RoleName() == RoleConsumer && slices.Contains([]gate.Checkpoint{gate.BeforeRetry, gate.BeforeDLQ, gate.AfterDLQ}, cp):
		c.fail(at, "a consumer passes %s only if the destination has a dlq, max-attempts allows that path, and by is not broker", cp)
	case s.RoleName() == RoleProgram:
		c.fail(at, "a consumer never passes %s", cp)
	case s.RoleName() == "":
		c.fail(at, "a step without a role has no checkpoints")
	case len(c.passes(s)) == 0:
		c.fail(at, "the role %s has no checkpoints", s.RoleName())
	case !s.Consumes():
		c.fail(at, "a %s never passes %s", s.RoleName(), cp)
	case slices.Contains(DesignNames(), design):
		c.fail(at, "the design %s never passes %s; its checkpoints are %s", design, cp, strings.Join(texts(Designs()[design].First), ", "))
	}
	return false
}

// message rejects a fixture that the scenario does not send, or whose messageId is ambiguous.
func (c *checker) message(at, name string) {
	names := slices.Sorted(maps.Keys(c.lab.Fixtures))
	f, ok := c.lab.Fixtures[name]
	if !ok { // a fixture that is listed but unreadable has its own error
		listed := slices.Concat(append(slices.Collect(maps.Values(c.sc.messageLists())), names)...)
		c.oneOf(at, "message of this scenario", name, slices.Compact(slices.Sorted(slices.Values(listed))))
		return
	}
	for _, other := range names {
		sameID := c.lab.Fixtures[other].Envelope.MessageID == f.Envelope.MessageID
		c.refuse(sameID && other != name, at,
			"%s and %s have the same messageId, so mqlab cannot tell them apart", name, other)
	}
}

func (c *checker) fault(at string, i int, s Step, f Fault) {
	c.refuse(f.At == "" && f.Kind != KindHand, at, "%s requires `at`, such as `at: %s`", f.Kind, gate.BeforeAck)
	passed := c.passed(at+".at", f.At, s)
	c.message(at+".message", f.Message)
	if f.Kind == KindHand {
		return
	}
	if s.RoleName() == RoleConsumer {
		c.messageReaches(at, s, f)
	}
	c.refuse(f.Arrival < 0, at+".arrival", "arrivals count from 1")
	c.haltOptions(at, s, f)
	if f.Kind == KindFail {
		c.failOptions(at, s)
	}
	if f.Until != nil {
		c.releaseCondition(at, i, f)
	}
	if passed {
		c.blocking(at, i, s, f)
	}
}

// haltOptions checks the keys how, write and delay.
func (c *checker) haltOptions(at string, s Step, f Fault) {
	c.oneOf(at+".how", "way to halt", f.How, []string{HowExit, HowKill, HowTerm, HowTermKill, HowCut})
	c.refuse(several(f.How == HowCut, f.Write != 0, f.Delay != 0),
		at, "how: cut, write and delay are mutually exclusive")
	needsCommand := f.How == HowCut || f.Later()
	lacksCommand := needsCommand && s.RoleName() != RoleProgram
	badWrite := f.Write < 0 || f.Write > 0 && f.At != gate.AfterDelivery
	c.refuse(lacksCommand || badWrite, at,
		"how: cut, write and delay require command; write must be positive and requires at: after-delivery")
	canDelay := f.At == gate.AfterDelivery || f.At == gate.AfterAck
	c.refuse(f.Delay > 0 && !canDelay, at+".delay", "delay requires at: after-delivery or after-ack")
	sendsTerm := f.How == HowTerm || f.How == HowTermKill
	c.refuse(sendsTerm && !s.Consumes(), at+".how", "only a consumer takes SIGTERM as a request to stop")
}

func (c *checker) failOptions(at string, s Step) {
	c.refuse(s.RoleName() == RoleProgram, at, "fail cannot be combined with command")
	handlesErrors := s.Consumes() || s.RoleName() == RoleProducer && c.sc.ProducerOf(s).Design != DefaultProducer
	c.refuse(!handlesErrors, at, "fail requires a consumer, or a producer whose design handles errors")
	c.times(at+".times", s.Fail.Times)
}

// releaseCondition checks the condition that a fault of step i waits for.
func (c *checker) releaseCondition(at string, i int, f Fault) {
	path := at + ".until"
	if f.Kind == KindHalt {
		path = at + ".when"
	}
	c.condition(path, f.Until)
	for _, name := range f.Until.Step {
		if j := c.sc.Index(name); j >= 0 && c.satisfiable(path, j, f.Until) {
			c.deadlock(path, i, j, f)
		}
	}
}

// messageReaches rejects a fault at a checkpoint that its message cannot reach. An invalid order
// fails right after delivery; a valid order fails only if the step has a fail.
func (c *checker) messageReaches(at string, s Step, f Fault) {
	failing := slices.Contains(c.sc.failing(), f.At)
	c.refuse(failing && f.Kind == KindFail, at+".at", "fail cannot strike at %s: the handler has already failed", f.At)
	refused := map[string]error{}
	for name, m := range c.lab.Fixtures {
		if _, err := m.Envelope.Payload.Order(); err != nil {
			refused[name] = err
		}
	}
	err := refused[f.Message]
	failsEarlier := f.Message != "" && err != nil && !failing && f.At != gate.AfterDelivery
	neverFails := failing && s.Fail == nil && (f.Message != "" && err == nil || len(refused) == 0)
	switch {
	case failsEarlier:
		c.fail(at+".message", "%s is invalid (%v) and never reaches %s", f.Message, err, f.At)
	case neverFails:
		c.fail(at, "nothing makes %s fail, so the consumer never reaches %s: add a fail", cmp.Or(f.Message, "a message"), f.At)
	}
}

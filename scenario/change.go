package scenario

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario/source"
)

// Change overrides parts of a lab for a single run. The lab's expected file no longer applies:
// every message must be handled exactly once.
type Change struct {
	Design string          `json:"design,omitempty"` // of every consumer, or of every producer
	At     gate.Checkpoint `json:"at,omitempty"`     // where the faults of those steps strike
	Hold   string          `json:"hold,omitempty"`   // CHECKPOINT[:MESSAGE] or any: an interactive stop that replaces the consumers' faults
}

// String formats the change as command-line flags.
func (c Change) String() string {
	s := ""
	for _, f := range [][2]string{{" --design ", c.Design}, {" --at ", string(c.At)}, {" --hold ", c.Hold}} {
		if f[1] != "" {
			s += f[0] + f[1]
		}
	}
	return s
}

// HoldAny selects every checkpoint.
const HoldAny = "any"

// Again is the name suffix of the step that takes over when a lab's only consumer crashes.
const Again = "-again"

// Apply changes the lab. Call Check afterwards to validate the result.
func (l *Lab) Apply(c Change) error {
	if c == (Change{}) {
		return nil
	}
	sc := &l.Scenario
	if all := AllDesignNames(); c.Design != "" && !slices.Contains(all, c.Design) {
		return fmt.Errorf("no design is named %q%s", c.Design, source.Nearest(c.Design, all))
	}
	hand, err := parseHold(c.Hold)
	if err != nil {
		return err
	}
	l.Changed, l.Expected = c, source.File{}
	if slices.Contains(ProducerNames(), c.Design) {
		if err := sc.changeProducers(c); err != nil {
			return fmt.Errorf("change the producer of %s: %w", l.ID, err)
		}
		c = Change{Hold: c.Hold}
	}
	var consumers []int
	for i := range sc.Steps {
		s := &sc.Steps[i]
		if !s.Consumes() {
			continue
		}
		consumers = append(consumers, i)
		s.apply(c, hand)
	}
	if len(consumers) == 0 {
		return fmt.Errorf("%s has no consumer to change", l.ID)
	}
	if !sc.Affects() {
		sc.Sink = SinkPlan{}
	}
	sc.ensureCrashAndRestart(c.At, consumers)
	return nil
}

// HoldPool decides the race between a pool's worker and the receive loop. A crash after the ack finds the worker
// before its commit, and a crash of the worker finds the loop after its ack. Otherwise one would go on while the other
// waits at the gate, and the result would be a matter of luck.
// HoldPool affects only a changed lab. Apply does not call HoldPool, because saved runs may lack the hold.
func (l *Lab) HoldPool() {
	if l.Changed == (Change{}) {
		return
	}
	sc := &l.Scenario
	s := &sc.Steps[slices.IndexFunc(sc.Steps, Step.Consumes)] // Apply has found a consumer
	pool, h := Designs()[sc.ConsumerOf(*s).Design].Pool, s.Halt
	onlyHalts := h != nil && h.When == nil && len(s.Faults()) == 1
	if pool == nil || !onlyHalts {
		return
	}
	other := gate.AfterAck
	if h.At == gate.AfterAck {
		other = gate.BeforeCommit
	}
	races, crashesAtOnce := h.At == gate.AfterAck || slices.Contains(pool, h.At), h.How != HowTerm && h.Arrival <= 1
	if races && crashesAtOnce {
		s.Hold = &Hold{Where: Where{At: other, Message: h.Message}}
		h.When = &Condition{Step: source.Names{s.Name}, Checkpoint: other, Message: h.Message}
	}
}

// apply changes a consumer step. stop is the parsed form of c.Hold.
func (s *Step) apply(c Change, stop *Where) {
	s.Consumer.Design = cmp.Or(c.Design, s.Consumer.Design)
	if c.Hold != "" {
		s.Halt, s.Hold, s.Freeze, s.Fail = nil, nil, nil, nil
		s.Hand = stop
	}
	for _, w := range s.wheres() {
		w.At = cmp.Or(c.At, w.At)
	}
}

// ensureCrashAndRestart adds a halt at the given checkpoint if no consumer has a fault, and a
// second consumer step if the only consumer has a fault. consumers are step indexes.
func (sc *Scenario) ensureCrashAndRestart(at gate.Checkpoint, consumers []int) {
	first := consumers[0]
	hasFault := slices.ContainsFunc(consumers, func(i int) bool { return len(sc.Steps[i].wheres()) > 0 })
	if at != "" && !hasFault {
		sc.Steps[first].Halt = &Halt{Where: Where{At: at}}
	}
	if len(consumers) == 1 && len(sc.Steps[first].Faults()) > 0 {
		again := sc.Steps[first]
		again.Name += Again
		again.Role = RoleConsumer
		again.Halt, again.After = nil, nil
		sc.Steps = slices.Insert(sc.Steps, first+1, again)
	}
}

// wheres returns the locations of the step's faults.
func (s *Step) wheres() []*Where {
	var ws []*Where
	if s.Halt != nil {
		ws = append(ws, &s.Halt.Where)
	}
	if s.Hold != nil {
		ws = append(ws, &s.Hold.Where)
	}
	if s.Freeze != nil {
		ws = append(ws, &s.Freeze.Where)
	}
	if s.Fail != nil {
		ws = append(ws, &s.Fail.Where)
	}
	return ws
}

// parseHold parses CHECKPOINT[:MESSAGE] or any.
func parseHold(at string) (*Where, error) {
	name, message, _ := strings.Cut(at, ":")
	if at == "" || name == HoldAny {
		return &Where{Message: message}, nil
	}
	cp, err := gate.ParseCheckpoint(name)
	if err != nil {
		return nil, fmt.Errorf("%w%s", err, source.Nearest(name, append(texts(gate.Checkpoints()), HoldAny)))
	}
	return &Where{At: cp, Message: message}, nil
}

// CheckpointNames returns the names of all checkpoints.
func CheckpointNames() []string { return texts(gate.Checkpoints()) }

// CheckpointName resolves an alias to the checkpoint name used in the evidence.
func CheckpointName(name string) string {
	if cp, err := gate.ParseCheckpoint(name); err == nil {
		return string(cp)
	}
	return name
}

func texts[T ~string](words []T) []string {
	var out []string
	for _, w := range words {
		out = append(out, string(w))
	}
	return out
}

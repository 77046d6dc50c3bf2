package labs

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs/source"
)

// Change is what one run does otherwise than its lab's file says. What the lab
// expects is then no measure any more: every message has to end once.
type Change struct {
	Design string          `json:"design,omitempty"` // of every consumer
	At     gate.Checkpoint `json:"at,omitempty"`     // where the consumers' faults strike
	Hold   string          `json:"hold,omitempty"`   // CHECKPOINT[:MESSAGE] or any: where a hand decides, in the place of the consumers' faults
}

// String is the change as flags.
func (c Change) String() string {
	s := ""
	for _, f := range [][2]string{{" --design ", c.Design}, {" --at ", string(c.At)}, {" --hold ", c.Hold}} {
		if f[1] != "" {
			s += f[0] + f[1]
		}
	}
	return s
}

// HoldAny stands for every checkpoint.
const HoldAny = "any"

// Again ends the name of the consumer that takes over from one that dies in a lab
// with a single one.
const Again = "-again"

// Apply changes the lab. Whether the new one makes sense is for Check to say.
func (l *Lab) Apply(c Change) error {
	if c == (Change{}) {
		return nil
	}
	sc := &l.Scenario
	if c.Design != "" && !slices.Contains(DesignNames(), c.Design) {
		return fmt.Errorf("no design is named %q%s", c.Design, source.Nearest(c.Design, DesignNames()))
	}
	hand, err := l.hand(c.Hold)
	if err != nil {
		return err
	}
	l.Changed, l.Expected = c, source.File{}
	var consumers []int
	for i := range sc.Steps {
		s := &sc.Steps[i]
		if !s.Consumes() {
			continue
		}
		consumers = append(consumers, i)
		if c.Design != "" {
			s.Consumer.Design = c.Design
		}
		if c.Hold != "" {
			s.Halt, s.Hold, s.Freeze, s.Fail, s.Hand = nil, nil, nil, nil, hand
		}
		for _, w := range s.wheres() {
			if c.At != "" {
				w.At = c.At
			}
		}
	}
	if len(consumers) == 0 {
		return fmt.Errorf("%s has no consumer to change", l.ID)
	}
	if !sc.Affects() {
		sc.Sink = SinkPlan{}
	}
	first := consumers[0]
	if c.At != "" && !slices.ContainsFunc(consumers, func(i int) bool { return len(sc.Steps[i].wheres()) > 0 }) {
		sc.Steps[first].Halt = &Halt{Where: Where{At: c.At}}
	}
	if len(consumers) == 1 && len(sc.Steps[first].Faults()) > 0 {
		again := sc.Steps[first]
		again.Name, again.Role, again.Halt, again.After = again.Name+Again, RoleConsumer, nil, nil
		sc.Steps = slices.Insert(sc.Steps, first+1, again)
	}
	return nil
}

// wheres are the places of a step's faults.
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

// hand reads CHECKPOINT[:MESSAGE] or any.
func (l *Lab) hand(at string) (*Where, error) {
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

// CheckpointNames lists the checkpoints as texts.
func CheckpointNames() []string { return texts(gate.Checkpoints()) }

// CheckpointName is the name under which a checkpoint stands in the evidence.
func CheckpointName(name string) string {
	if cp, err := gate.ParseCheckpoint(name); err == nil {
		return string(cp)
	}
	return name
}

// texts are the words as plain texts.
func texts[T ~string](words []T) []string {
	var out []string
	for _, w := range words {
		out = append(out, string(w))
	}
	return out
}

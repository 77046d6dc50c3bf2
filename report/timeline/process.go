package timeline

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

// process follows a step, so that a fault can say how far the step had come.
type process struct {
	step    scenario.Step
	program bool // a user's program, whose rows mqlab does not see
	autoAck bool

	message    string          // of the latest delivery or arrival
	checkpoint gate.Checkpoint // where the step waits
	inHand     []string        // delivered and not settled
	committed  map[string]bool // by message
	writes     int             // of a program, since the latest delivery or ack
	over       bool            // the end was already told
	held       int             // the number of the arrival at which the step is held
	frozen     bool
}

func newProcess(l *scenario.Lab, name string) *process {
	s, _ := l.Scenario.Step(name)
	return &process{step: s, program: l.Scenario.Test != nil || s.Command != nil, committed: map[string]bool{}}
}

// release notes that the step has left its checkpoint.
func (p *process) release(e *Event, m evidence.Moment) {
	if m.N == p.held && m.Do == string(gate.Pass) {
		e.Text = "is released"
	}
	if m.Do == string(gate.Halt) {
		p.checkpoint = gate.Checkpoint(m.Checkpoint) // a pool's worker may have arrived elsewhere since
	} else if m.Checkpoint == string(p.checkpoint) {
		p.checkpoint = ""
	}
}

// fault words the faults that leave neither a log line nor a signal.
func (p *process) fault(e *Event, m evidence.Moment) {
	switch {
	case m.Do == scenario.KindHold:
		e.Text, p.held = "is HELD at "+m.Checkpoint, m.N
	case m.Do == scenario.KindFail:
		e.Text = "gets an injected ERROR at " + m.Checkpoint
	case m.Do == scenario.KindFreeze && !p.frozen:
		e.Text = "is FROZEN"
	default:
		return
	}
	e.Tone, e.Fault = Odd, true
}

// signal words a signal from the runner. A step without faults gets signals only when a run is aborted.
func (p *process) signal(e *Event, name string) {
	e.Tone, e.Fault = Odd, len(p.step.Faults()) > 0
	switch name {
	case "killed":
		e.Text, e.Tone, p.over = fmt.Sprintf("is KILLED from outside (exit %d)", gate.ExitHalt), Bad, true
	case "terminated":
		e.Text = "is told to stop (SIGTERM)"
	case "stopped (signal)":
		e.Text, p.frozen = "is FROZEN", true
	case "continued":
		if p.frozen {
			e.Text = "resumes"
		}
		e.Fault, p.frozen = false, false
	}
}

func (p *process) exit(e *Event, code *int) {
	if failed := code != nil && *code != 0; failed && !p.over {
		e.Text, e.Tone = fmt.Sprintf("exits with code %d", *code), Bad
	}
}

// follow notes an event of the step, and adds the step's state to the event.
func (p *process) follow(e *Event) {
	e.About = cmp.Or(e.Message, p.message)
	if e.Message == "" && len(p.inHand) > 0 {
		e.About = p.inHand[0]
	}
	if e.Fault {
		e.Detail, e.At = p.progress(e.About), string(p.checkpoint)
	}
	switch e.Kind {
	case "received":
		p.message, p.writes = e.Message, 0
		if !p.program { // mqlab's consumer takes a message at a time, and older runs lack its acks
			p.inHand = nil
		}
		if !p.autoAck && !slices.Contains(p.inHand, e.Message) {
			p.inHand = append(p.inHand, e.Message)
		}
	case "called":
		p.message = e.Message
	case "changed", "published":
		p.writes++
	case "business_committed", "duplicate_skipped":
		p.committed[e.Message] = e.Kind == "business_committed"
	case "acknowledged", "given_back", "business_failed":
		p.writes = 0
		p.inHand = slices.DeleteFunc(p.inHand, func(m string) bool { return m == e.Message })
	case "crash_injected", "cut", "ended", "exit", "failed":
		p.inHand = nil
	}
	e.Busy = len(p.inHand) > 0
}

// progress describes how far the step has come with a message.
func (p *process) progress(message string) string {
	switch {
	case p.writes > 0 && len(p.inHand) == 1:
		return fmt.Sprintf("%s is not acknowledged; write no. %d is done", p.inHand[0], p.writes)
	case p.program && len(p.inHand) == 1:
		return p.inHand[0] + " is delivered and not acknowledged"
	case p.program && len(p.inHand) > 1:
		return fmt.Sprintf("%d messages are delivered and not acknowledged", len(p.inHand))
	case p.program, p.checkpoint == "":
		return ""
	}
	text := scenario.CheckpointMeanings()[p.checkpoint]
	row := "its row is not committed"
	if committed, handled := p.committed[message]; committed {
		row = "its row is committed"
	} else if handled {
		row = "skipped as a duplicate"
	}
	switch p.checkpoint {
	case gate.BeforeAck:
		text = row + ", its ack is not sent"
	case gate.AfterAck:
		text = "its ack is sent, " + row
	case gate.AfterClaim, gate.AfterEffect:
		text += "; " + row
	}
	return message + ": " + text
}

package timeline

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

// narrator turns the moments of a run into events.
type narrator struct {
	lab     *scenario.Lab
	figures []string // the broker's counters to show
	began   time.Time

	names     map[string]string // display names of messages, by ID and key
	receiver  map[string]string // the step that last received a message ID
	done      map[string]bool   // rows and effects, by role and message
	processes map[string]*process
	counters  Counters // as last told
}

// shownFigures is the number of the broker's counters that fit on a line.
const shownFigures = 3

func newNarrator(l *scenario.Lab, d brokers.Driver) *narrator {
	n := &narrator{lab: l, figures: d.Figures(), names: map[string]string{}, receiver: map[string]string{},
		done: map[string]bool{}, processes: map[string]*process{}}
	n.figures = n.figures[:min(len(n.figures), shownFigures)]
	if l.Scenario.Destination.DLQ != nil { // the dead letter count replaces the last counter
		n.figures = append(slices.Clone(n.figures[:len(n.figures)-1]), brokers.FigureDead)
	}
	return n
}

// name returns a message's display name: the order, or the fixture if several events share the order.
func (n *narrator) name(id, key string) string {
	name, ok := n.names[id+" "+key]
	if !ok {
		if name = id; key != "" {
			name = n.lab.Work(id, key)
		}
		n.names[id+" "+key] = name
	}
	return name
}

// tell returns the event for a moment. An event without text and counters is of no interest.
func (n *narrator) tell(m evidence.Moment) Event {
	n.began = cmp.Or(n.began, m.Time)
	if n.processes[m.Step] == nil {
		n.processes[m.Step] = newProcess(n.lab, m.Step)
	}
	p := n.processes[m.Step]
	e := Event{Millis: m.Time.Sub(n.began).Milliseconds(), Kind: m.Kind, Step: m.Step, From: m.Step, To: m.Step, Message: p.message}
	switch m.Kind {
	case "line":
		n.line(&e, p, m)
	case "state":
		e.Counters = n.state(m)
	case "arrival":
		p.message, p.checkpoint = n.name(m.Message, m.Key), gate.Checkpoint(m.Checkpoint)
	case "decision":
		p.release(&e, m)
	case "fault":
		e.Message = n.name(m.Message, m.Key)
		p.fault(&e, m)
	case "signal":
		p.signal(&e, m.Do)
	case "act":
		e.From, e.To, e.Text, e.Tone = Broker, Broker, "acts on the broker: "+m.Do, Bad
		e.Fault = !slices.Contains([]string{string(brokers.Start), string(brokers.Resume), scenario.Cut}, m.Do) // the client logs a cut
	case "exit":
		p.exit(&e, m.Exit)
	}
	p.follow(&e)
	return e
}

func (n *narrator) line(e *Event, p *process, m evidence.Moment) {
	l, ours, err := scenario.ParseLine(m.Content)
	if err != nil || !ours {
		return
	}
	id := l.Get("messageId")
	e.Kind, e.Message, e.Place = l.Get("status"), n.name(id, l.Get("aggregateId")), fmt.Sprintf("%s:%d", m.File, m.Line)
	e.Text, e.Tone = describe(l)
	e.From, e.To = route(m.Step, e.Kind)
	nameWork(e, &n.lab.Scenario, p.step)
	nameStore(e, &n.lab.Scenario, p.step, l.Get("business_rows"))
	p.over = p.over || e.Tone == Bad
	if l.Prefix == scenario.Sink {
		e.From = cmp.Or(n.receiver[id], Service)
	}
	switch e.Kind {
	case "received":
		redelivery(e, n.receiver[id] != "", l.Get("redelivered") == "true")
		n.receiver[id] = m.Step
	case "business_committed", "effect_done":
		n.work(e, l)
	case "subscribed":
		p.autoAck = l.Get("settled") == "true"
	case "started":
		if n.lab.Scenario.Test != nil {
			e.Text = "a new instance starts"
		}
	case "crash_injected", "cut", "disturbed":
		e.Fault = true
	}
}

// redelivery rewords a delivery. A broker also flags a message that only lay in a dead consumer's buffer.
func redelivery(e *Event, seen, flagged bool) {
	switch {
	case seen && flagged:
		e.Text, e.Tone = "delivered AGAIN (redelivered=true)", Odd
	case seen:
		e.Text, e.Tone = "delivered AGAIN", Odd
	case flagged:
		e.Text = "delivered (first seen now, yet redelivered=true)"
	}
}

// work marks a row or an effect that is repeated, and an effect with a faulty answer.
func (n *narrator) work(e *Event, l scenario.Line) {
	key := l.Prefix + " " + e.Message
	if n.done[key] {
		e.Text, e.Tone = e.Text+" AGAIN", Bad
	}
	n.done[key] = true
	if answer := l.Get("answer"); answer != "" {
		e.Text += "; the answer is faulty: " + answer
	}
}

// state returns the broker's counters when they change, and at every fault.
func (n *narrator) state(m evidence.Moment) (now Counters) {
	if m.State == nil {
		return nil
	}
	for _, name := range n.figures {
		now = append(now, Counter{name, m.State.Figures[name]})
	}
	if now.String() == n.counters.String() && !n.strikes(m) {
		return nil
	}
	n.counters = now
	return now
}

// strikes reports whether the scenario injects a fault at this arrival.
func (n *narrator) strikes(m evidence.Moment) bool {
	s, _ := n.lab.Scenario.Step(m.Step)
	for _, f := range s.Faults() {
		messageMatches := f.Message == "" || n.lab.Fixtures[f.Message].Envelope.MessageID == m.Message
		if string(f.At) == m.Checkpoint && messageMatches {
			return true
		}
	}
	return false
}

package timeline

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/mattn/go-runewidth"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

// maxSimilar is the number of similar lines to print. Further lines are only counted.
const maxSimilar = 6

// Printer prints the timeline of a run. A Printer is not safe for concurrent use.
type Printer struct {
	Screen
	out     io.Writer
	lab     *labs.Lab
	figures []string // the broker metrics to show
	began   time.Time
	width   [2]int // widths of the step and message columns

	names     map[string]string // display names of messages, by ID and key
	delivered map[string]bool   // by message
	at        map[string]string // the message that a step handles
	over      map[string]bool   // steps whose end was already printed
	frozen    map[string]bool
	numbers   string // the metrics last printed
	times     map[string]int
	folded    int
}

// shownFigures is the number of broker metrics that fit on a line.
const shownFigures = 3

// New returns a Printer for a run of the lab.
func New(out io.Writer, s Screen, l *labs.Lab, d brokers.Driver) *Printer {
	t := &Printer{Screen: s, out: out, lab: l, figures: d.Figures(), names: map[string]string{}, delivered: map[string]bool{}, at: map[string]string{},
		over: map[string]bool{}, frozen: map[string]bool{}, times: map[string]int{}}
	t.figures = t.figures[:min(len(t.figures), shownFigures)]
	if l.Scenario.Destination.DLQ != nil { // the dead letter count replaces the last metric
		t.figures = append(slices.Clone(t.figures[:len(t.figures)-1]), brokers.FigureDead)
	}
	t.width = [2]int{len("broker"), len("order-1001")}
	if l.Scenario.Test != nil {
		t.width[0] = len("consumer-run1")
	}
	for _, s := range l.Scenario.Steps {
		t.width[0] = min(24, max(t.width[0], runewidth.StringWidth(s.Name)))
	}
	for _, f := range l.Fixtures {
		t.width[1] = min(24, max(t.width[1], runewidth.StringWidth(t.name(f.Envelope.MessageID, f.Envelope.AggregateID))))
	}
	return t
}

// name returns a message's display name: the order, or the fixture if several events share the order.
func (t *Printer) name(id, key string) string {
	name, ok := t.names[id+" "+key]
	if !ok {
		if name = id; key != "" {
			name = t.lab.Work(id, key)
		}
		t.names[id+" "+key] = name
	}
	return name
}

// Print prints a moment, unless the moment is of no interest to a reader.
func (t *Printer) Print(m evidence.Moment) {
	if t.began.IsZero() {
		t.began = m.Time
	}
	switch m.Kind {
	case "line":
		l, ours, err := labs.ParseLine(m.Content)
		if err == nil && ours {
			t.line(m, l)
		}
	case "state":
		t.state(m)
	case "signal":
		t.signal(m)
	case "act":
		t.say(m, "", "acts on the broker: "+m.Do, bad)
	case "exit":
		t.unfold()
		failed := m.Exit != nil && *m.Exit != 0
		if failed && !t.over[m.Step] {
			t.say(m, t.at[m.Step], fmt.Sprintf("exits with code %d", *m.Exit), bad)
		}
	}
}

func (t *Printer) line(m evidence.Moment, l labs.Line) {
	id, message := l.Get("messageId"), t.name(l.Get("messageId"), l.Get("aggregateId"))
	text, colour := describe(l)
	if l.Get("status") == "received" {
		t.at[m.Step] = message
		switch {
		case l.Get("redelivered") == "true":
			text, colour = "delivered AGAIN (redelivered=true)", odd
		case t.delivered[id]:
			text, colour = "delivered AGAIN", odd
		}
		t.delivered[id] = true
	}
	t.over[m.Step] = t.over[m.Step] || colour == bad
	if text != "" {
		t.say(m, message, text, colour)
	}
}

// signal prints a signal that the runner sent to a process.
func (t *Printer) signal(m evidence.Moment) {
	switch m.Do {
	case "killed":
		t.say(m, t.at[m.Step], fmt.Sprintf("is KILLED from outside (exit %d)", gate.ExitHalt), bad)
		t.over[m.Step] = true
	case "terminated":
		t.say(m, t.at[m.Step], "is told to stop (SIGTERM)", odd)
	case "stopped (signal)":
		t.say(m, t.at[m.Step], "is FROZEN", odd)
		t.frozen[m.Step] = true
	case "continued":
		if t.frozen[m.Step] {
			t.say(m, t.at[m.Step], "resumes", odd)
		}
		t.frozen[m.Step] = false
	}
}

// state prints the broker's metrics when they change, and at every fault.
func (t *Printer) state(m evidence.Moment) {
	if m.State == nil {
		return
	}
	var parts []string
	for _, name := range t.figures {
		value := "none"
		if v := m.State.Figures[name]; v != nil {
			value = fmt.Sprint(*v)
		}
		parts = append(parts, name+" "+value)
	}
	numbers := strings.Join(parts, ", ")
	if numbers == t.numbers && !t.strikes(m) {
		return
	}
	t.numbers = numbers
	where := cmp.Or(m.Checkpoint, m.Step, "at the end")
	t.put(time.Time{}, "broker", dim, "", column(numbers, 42)+" "+where, dim, "broker "+m.Step+where)
}

// strikes reports whether the scenario injects a fault at this arrival.
func (t *Printer) strikes(m evidence.Moment) bool {
	s, _ := t.lab.Scenario.Step(m.Step)
	for _, f := range s.Faults() {
		messageMatches := f.Message == "" || t.lab.Fixtures[f.Message].Envelope.MessageID == m.Message
		if string(f.At) == m.Checkpoint && messageMatches {
			return true
		}
	}
	return false
}

func (t *Printer) say(m evidence.Moment, message, text string, colour tone) {
	t.put(m.Time, m.Step, toneOf(t.lab.Scenario.Index(m.Step)+1), message, text, colour, m.Step+" "+text)
}

// put prints a line unless maxSimilar similar lines were printed. On a narrow screen, the text
// goes on a second line.
func (t *Printer) put(at time.Time, who string, whose tone, message, text string, colour tone, like string) {
	if t.times[like]++; t.times[like] > maxSimilar {
		t.folded++
		return
	}
	t.unfold()
	when := ""
	if !at.IsZero() {
		when = fmt.Sprintf("%d ms", at.Sub(t.began).Milliseconds())
	}
	head := fmt.Sprintf("%9s  ", when)
	names := t.paint(whose, column(who, t.width[0])) + "  " + column(message, t.width[1]) + "  "
	used := len(head) + t.width[0] + t.width[1] + 4
	if t.Width-used < 24 { // the width of the longest essential text
		rest := t.Width - len(head) - 1
		who = fit(who, max(rest/2, rest-runewidth.StringWidth(message)))
		names = t.paint(whose, who) + " " + fit(message, rest-runewidth.StringWidth(who)) + "\n" + strings.Repeat(" ", len(head))
		used = len(head)
	}
	fmt.Fprintln(t.out, head+names+t.paint(colour, strings.TrimRight(fit(text, t.Width-used), " "))) //nolint:errcheck // the timeline does not affect the verdict
}

// End prints the count of any lines omitted at the end.
func (t *Printer) End() { t.unfold() }

func (t *Printer) unfold() {
	if t.folded > 0 {
		fmt.Fprintln(t.out, t.paint(dim, fmt.Sprintf("%11s... %d more like these", "", t.folded))) //nolint:errcheck // as above
		t.folded = 0
	}
}

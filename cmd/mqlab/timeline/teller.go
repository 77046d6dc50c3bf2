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

// alike is how many lines that say the same are shown before the rest is counted.
const alike = 6

// Teller tells one run, moment by moment. It belongs to one goroutine.
type Teller struct {
	Screen
	out     io.Writer
	lab     *labs.Lab
	figures []string // the broker's numbers that are shown
	began   time.Time
	width   [2]int // of the columns for steps and messages

	names     map[string]string // of messages, by id and key
	delivered map[string]bool   // by message
	at        map[string]string // the message that a step handles
	over      map[string]bool   // steps whose end was told already
	frozen    map[string]bool
	numbers   string // as last shown
	times     map[string]int
	folded    int
}

// shownFigures is how many of a broker's numbers fit.
const shownFigures = 3

// New makes a teller for a run of a lab.
func New(out io.Writer, s Screen, l *labs.Lab, d brokers.Driver) *Teller {
	t := &Teller{Screen: s, out: out, lab: l, figures: d.Figures(), names: map[string]string{}, delivered: map[string]bool{}, at: map[string]string{},
		over: map[string]bool{}, frozen: map[string]bool{}, times: map[string]int{}}
	t.figures = t.figures[:min(len(t.figures), shownFigures)]
	if l.Scenario.Destination.DLQ != nil { // in the place of the last one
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

// name is what a message is called: its order or, with several events about one,
// its fixture.
func (t *Teller) name(id, key string) string {
	name, ok := t.names[id+" "+key]
	if !ok {
		if name = id; key != "" {
			name = t.lab.Work(id, key)
		}
		t.names[id+" "+key] = name
	}
	return name
}

// Tell tells what there is to tell of a moment.
func (t *Teller) Tell(m evidence.Moment) {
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
		t.say(m, "", "does to the broker: "+m.Do, bad)
	case "exit":
		t.unfold()
		if m.Exit != nil && *m.Exit != 0 && !t.over[m.Step] {
			t.say(m, t.at[m.Step], fmt.Sprintf("ends with exit %d", *m.Exit), bad)
		}
	}
}

func (t *Teller) line(m evidence.Moment, l labs.Line) {
	id, message := l.Get("messageId"), t.name(l.Get("messageId"), l.Get("aggregateId"))
	text, colour := says(l)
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

// says is what a line of the log tells a reader; nothing for what only programs
// want to know.
func says(l labs.Line) (string, tone) {
	why := func(text string) string { return text + ": " + cmp.Or(l.Get("error"), l.Get("errorType")) }
	if fault := l.Get("fault"); fault != "" {
		return "FAULT: " + fault, bad
	}
	switch l.Get("status") {
	case "changed", "published":
		return l.Get("moment"), plain
	case "confirmed", "produced":
		return "sent, and the broker has it", plain
	case "unconfirmed":
		return "sent, and nobody waits for an answer", odd
	case "half_stored":
		return "sent, and nobody sees it yet", plain
	case "asked":
		return "the broker asks what became of it: " + l.Get("answer"), odd
	case "rolled_back":
		return "order rolled back", odd
	case "returned":
		return "came back: the broker had no place for it", bad
	case "received":
		return "delivered", plain
	case "business_committed":
		return "row committed", good
	case "duplicate_skipped":
		return "seen before: skipped", good
	case "redelivered_skipped":
		return "marked as redelivered: skipped", odd
	case "effect_done":
		return "has its EFFECT outside the database", good
	case "effect_repeated":
		return "the sink knows it: no second effect", good
	case "effect_refused":
		return "the sink refuses it", odd
	case "effect_asked":
		return map[bool]string{true: "asked, and it was done", false: "asked, and it was not done"}[l.Get("known") == "true"], plain
	case "business_failed":
		switch l.Get("requeued") {
		case "true":
			return why("fails and is given back"), odd
		case "":
			return why("fails"), odd
		}
		return why("fails for good"), odd
	case "retry":
		return "will be tried again", odd
	case "poison_to_dlq":
		return "is given up: a DEAD LETTER", odd
	case "archived":
		return "takes " + l.Get("processed_rows") + " markers away", odd
	case "redriven":
		return "is put back, and the broker has it", plain
	case "read":
		return "was sent on", plain
	case "subscribed":
		if l.Get("settled") == "true" {
			return "subscribed to " + l.Get("destination") + ", and acknowledges nothing", odd
		}
		return "subscribed to " + l.Get("destination"), plain
	case "acknowledged":
		return "acknowledged", good
	case "given_back":
		return "refused", odd
	case "ended":
		return "ends by itself: " + l.Get("exit"), odd
	case "buried":
		return cmp.Or(l.Get("done"), why("the broker does not forget it")), plain
	case "ack_refused":
		return why("its ack is REFUSED"), odd
	case "ack_unanswered":
		return why("its ack has no answer"), odd
	case "crash_injected":
		return fmt.Sprintf("DIES (exit %d)", gate.ExitHalt), bad
	case "cut":
		return "loses its connections", odd
	case "failed":
		return why("fails"), bad
	case "row":
		switch l.Get("table") {
		case "accounts":
			return l.Get("customerId") + " has " + l.Get("amountCents") + " cents", plain
		case "orders", "":
			return strings.TrimSpace("has a row " + strings.Replace(l.Get("state"), "PAID", "", 1)), plain
		}
	case "snapshot":
		return l.Get("business_rows") + " rows of finished work", plain
	}
	return "", plain
}

// signal tells what the runner does to a process from outside.
func (t *Teller) signal(m evidence.Moment) {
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
			t.say(m, t.at[m.Step], "goes on", odd)
		}
		t.frozen[m.Step] = false
	}
}

// state tells the broker's numbers when they are others than before, and always
// where a fault strikes.
func (t *Teller) state(m evidence.Moment) {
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

// strikes reports whether a fault of the plan belongs to this arrival.
func (t *Teller) strikes(m evidence.Moment) bool {
	s, _ := t.lab.Scenario.Step(m.Step)
	for _, f := range s.Faults() {
		if string(f.At) == m.Checkpoint && (f.Message == "" || t.lab.Fixtures[f.Message].Envelope.MessageID == m.Message) {
			return true
		}
	}
	return false
}

func (t *Teller) say(m evidence.Moment, message, text string, colour tone) {
	t.put(m.Time, m.Step, toneOf(t.lab.Scenario.Index(m.Step)+1), message, text, colour, m.Step+" "+text)
}

// put writes one line, unless enough like it stand there; a narrow screen gets
// the text below.
func (t *Teller) put(at time.Time, who string, whose tone, message, text string, colour tone, like string) {
	if t.times[like]++; t.times[like] > alike {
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
	if t.Width-used < 24 { // the longest of what matters
		rest := t.Width - len(head) - 1
		who = fit(who, max(rest/2, rest-runewidth.StringWidth(message)))
		names = t.paint(whose, who) + " " + fit(message, rest-runewidth.StringWidth(who)) + "\n" + strings.Repeat(" ", len(head))
		used = len(head)
	}
	fmt.Fprintln(t.out, head+names+t.paint(colour, strings.TrimRight(fit(text, t.Width-used), " "))) //nolint:errcheck // a story that nobody reads changes nothing
}

// End tells how much was left out last.
func (t *Teller) End() { t.unfold() }

func (t *Teller) unfold() {
	if t.folded > 0 {
		fmt.Fprintln(t.out, t.paint(dim, fmt.Sprintf("%11s... %d more like these", "", t.folded))) //nolint:errcheck // as above
		t.folded = 0
	}
}

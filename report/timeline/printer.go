package timeline

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/mattn/go-runewidth"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
)

// maxSimilar is the number of similar lines to print. Further lines are only counted.
const maxSimilar = 6

// Printer prints the timeline of a run. A Printer is not safe for concurrent use.
type Printer struct {
	Screen
	*narrator
	out    io.Writer
	width  [2]int // widths of the step and message columns
	times  map[string]int
	folded int
}

// New returns a Printer for a run of the lab.
func New(out io.Writer, s Screen, l *scenario.Lab, d brokers.Driver) *Printer {
	t := &Printer{Screen: s, narrator: newNarrator(l, d), out: out, times: map[string]int{}}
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

// Print prints a moment, unless the moment is of no interest to a reader.
func (t *Printer) Print(m evidence.Moment) {
	if m.Kind == "exit" {
		t.unfold()
	}
	switch e := t.tell(m); {
	case e.Counters != nil:
		where := cmp.Or(m.Checkpoint, m.Step, "at the end")
		t.put("", Broker, dim, "", column(e.Counters.String(), 42)+" "+where, dim, "broker "+m.Step+where)
	case e.Text != "":
		t.put(fmt.Sprintf("%d ms", e.Millis), e.Step, toneOf(t.lab.Scenario.Index(e.Step)+1), e.Message, e.Text, e.Tone, e.Step+" "+e.Text)
	}
}

// put prints a line unless maxSimilar similar lines were printed. On a narrow screen, the text
// goes on a second line.
func (t *Printer) put(when, who string, whose Tone, message, text string, colour Tone, like string) {
	if t.times[like]++; t.times[like] > maxSimilar {
		t.folded++
		return
	}
	t.unfold()
	head := fmt.Sprintf("%9s  ", when)
	names := t.paint(whose, column(who, t.width[0])) + "  " + column(fitEnd(message, t.width[1]), t.width[1]) + "  "
	used := len(head) + t.width[0] + t.width[1] + 4
	if t.Width-used < 24 { // the width of the longest essential text
		rest := t.Width - len(head) - 1
		who = fit(who, max(rest/2, rest-runewidth.StringWidth(message)))
		names = t.paint(whose, who) + " " + fitEnd(message, rest-runewidth.StringWidth(who)) + "\n" + strings.Repeat(" ", len(head))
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

package timeline

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// Plan draws a lab before it runs.
func Plan(w io.Writer, s Screen, l *scenario.Lab) error { return draw(w, s, l, nil, "") }

// Twins draws the plans of two labs and marks the lines that differ. Each plan ends with its predicted outcome.
func Twins(w io.Writer, s Screen, a, b *scenario.Lab, outcomes [2]string) error {
	if err := draw(w, s, a, lines(b), outcomes[0]); err != nil {
		return err
	}
	if _, err := fmt.Fprintln(w); err != nil {
		return err
	}
	return draw(w, s, b, lines(a), outcomes[1])
}

// maxTwin exceeds the number of lines in which twins can differ.
const maxTwin = 100

// Nearest returns the lab with the most similar plan and the opposite outcome: a flawed lab
// for a safe lab, and vice versa. On a tie the shorter name wins, as a sign of the simpler
// lab.
func Nearest(l *scenario.Lab, others []*scenario.Lab) *scenario.Lab {
	var nearest *scenario.Lab
	least := 0
	for _, o := range others {
		n := different(lines(l), lines(o)) + different(lines(o), lines(l))
		if len(o.Scenario.Steps) != len(l.Scenario.Steps) {
			n += maxTwin // prefer a variant of the same scenario
		}
		closer := nearest == nil || n < least || n == least && len(o.Name) < len(nearest.Name)
		if wrong(o) != wrong(l) && closer {
			nearest, least = o, n
		}
	}
	return nearest
}

// wrong reports whether a lab demonstrates a flaw. The expected file decides. Without an
// expected file, the designs decide.
func wrong(l *scenario.Lab) bool {
	if l.Expected.Text != "" {
		return regexp.MustCompile(`(account|delivery-check):.*\b(lost|duplicated|doubled|phantom):`).MatchString(l.Expected.Text)
	}
	return slices.ContainsFunc(l.Scenario.Steps, func(s scenario.Step) bool {
		return s.Consumes() && scenario.Designs()[l.Scenario.ConsumerOf(s).Design].Wrong
	})
}

func different(a, b []string) (n int) {
	for _, line := range a {
		if !slices.Contains(b, line) {
			n++
		}
	}
	return n
}

// draw writes a plan and marks the lines that twin lacks.
func draw(w io.Writer, s Screen, l *scenario.Lab, twin []string, outcome string) error {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s\n\n", l.ID, source.Printable(l.Scenario.Summary, ' '))
	for _, line := range lines(l) {
		mark, colour := "  ", Plain
		if twin != nil && !slices.Contains(twin, line) {
			mark, colour = "> ", Odd
		}
		b.WriteString(s.paint(colour, strings.TrimRight(fit(mark+line, s.Width), " ")) + "\n")
	}
	if outcome != "" {
		fmt.Fprintf(&b, "\n  Predicted outcome: %s\n", source.Printable(outcome, ' '))
	}
	if _, err := io.WriteString(w, b.String()); err != nil {
		return fmt.Errorf("draw the plan: %w", err)
	}
	return nil
}

// lines describes the steps of a lab.
func lines(l *scenario.Lab) []string {
	width := 0
	for _, s := range l.Scenario.Steps {
		width = max(width, len(s.Name))
	}
	var out []string
	if t := l.Scenario.Test; t != nil {
		out = append(out, "runs "+strings.Join(t.Command, " ")+", first without a fault")
		for _, f := range t.Faults {
			out = append(out, fmt.Sprintf("sends %d message(s): %s", max(1, f.Messages), f.Halt))
		}
		return append(out, "probes "+strings.Join(t.Probes(), " and "))
	}
	known := ""
	for _, s := range l.Scenario.Steps {
		does := append(begins(s), work(l, s)...)
		if d := l.Scenario.ConsumerOf(s).Design; s.RoleName() == scenario.RoleConsumer && d != known {
			does, known = append(does, order(scenario.Designs()[d])), d
		}
		for _, f := range s.Faults() {
			does = append(does, strike(f))
		}
		name := s.Name
		for _, d := range does {
			out = append(out, fmt.Sprintf("%-*s  %s", width, name, d))
			name = ""
		}
	}
	return out
}

// begins describes a step's start condition, if any.
func begins(s scenario.Step) []string {
	if s.After == nil {
		return nil
	}
	return []string{"waits for " + s.After.String()}
}

func work(l *scenario.Lab, s scenario.Step) []string {
	sc := &l.Scenario
	beside := ""
	if s.Background {
		beside = ", while the next steps run"
	}
	switch {
	case s.Inspect == scenario.InspectBroker:
		return []string{"reads the broker's metrics"}
	case s.Inspect != "":
		return []string{"probes " + s.Inspect}
	case s.Client != "":
		return []string{"breaks the connections of " + s.Client}
	case s.Broker != "":
		return []string{"acts on the broker: " + s.Broker}
	}
	switch s.RoleName() {
	case scenario.RoleProgram:
		return []string{"runs " + strings.Join(s.Command, " ") + beside}
	case scenario.RoleSetup:
		var names []string
		for _, p := range sc.Destination.Parts() {
			names = append(names, p.Name())
		}
		return append([]string{"creates " + strings.Join(names, ", ")}, around(sc)...)
	case scenario.RoleProducer:
		return []string{"sends " + some(sc.ProducerOf(s).Messages) + beside}
	case scenario.RoleConsumer:
		return []string{"consumes as " + sc.ConsumerOf(s).Design + settings(sc.ConsumerOf(s)) + beside}
	}
	texts := map[string]string{
		scenario.RoleArchive:   "deletes the dedupe markers",
		scenario.RoleRedrive:   "redrives the dead letters" + beside,
		scenario.RoleOutput:    "reads the consumers' output" + beside,
		scenario.RoleTools:     "queries the broker's admin tools",
		scenario.RoleRelay:     "sends the messages in the outbox" + beside,
		scenario.RoleReconcile: "resends the orders that the consumers lack" + beside,
	}
	return []string{cmp.Or(texts[s.RoleName()], "reads the rows")}
}

// around describes the non-default database and sink settings.
func around(sc *scenario.Scenario) []string {
	var parts []string
	if sc.Database == scenario.Postgres {
		parts = append(parts, "rows are in PostgreSQL")
	}
	if sc.BusinessKey == scenario.UniqueKey {
		parts = append(parts, "an order can have one row only")
	}
	if sc.Sink.Idempotent {
		parts = append(parts, "the external service honours idempotency keys")
	}
	if sc.Sink.Answer != "" {
		parts = append(parts, "the external service misbehaves: "+sc.Sink.Answer)
	}
	return parts
}

// settings describes the non-default settings of a consumer.
func settings(c scenario.Consumer) string {
	text := ""
	if scenario.Designs()[c.Design].Keyed && c.Key != "messageId" {
		text = ", by " + c.Key
	}
	if c.OnError == scenario.DeleteMarker {
		text += ", deletes its marker after an error"
	}
	return text
}

// some joins the first few names and counts the rest.
func some(names []string) string {
	const most = 5
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
	}
	return strings.Join(names, ", ")
}

// order lists the checkpoints of a design, with brackets around each transaction.
func order(d scenario.Design) string {
	var parts []string
	for i, c := range d.First {
		part := string(c)
		in := func(i int) bool { return i >= 0 && i < len(d.First) && slices.Contains(d.InTx, d.First[i]) }
		if in(i) && !in(i-1) {
			part = "[" + part
		}
		if in(i) && !in(i+1) {
			part += "]"
		}
		parts = append(parts, part)
	}
	return strings.Join(parts, " ")
}

func strike(f scenario.Fault) string {
	does := map[string]string{scenario.KindHold: "is held", scenario.KindFreeze: "is FROZEN (SIGSTOP)", scenario.KindFail: "fails",
		scenario.KindHalt + scenario.HowExit: fmt.Sprintf("DIES (exit %d)", gate.ExitHalt), scenario.KindHalt + scenario.HowKill: "is KILLED (SIGKILL)",
		scenario.KindHalt + scenario.HowTerm: "is told to stop (SIGTERM)", scenario.KindHalt + scenario.HowTermKill: "is told to stop, then KILLED"}[f.Kind+f.How]
	if f.How == scenario.HowCut {
		does = "loses its connections"
	}
	text := fmt.Sprintf("%s at %s", does, f.At)
	if f.Before != "" {
		text = scenario.Strike{Moment: f.Moment, How: does}.String()
	}
	if f.Write > 0 {
		text = fmt.Sprintf("%s at its write %d after %s", does, f.Write, f.At)
	}
	if f.Message != "" {
		text += " with " + f.Message
	}
	if f.Arrival > 1 {
		text += fmt.Sprintf(", arrival %d", f.Arrival)
	}
	if f.Until != nil {
		text += ", until " + f.Until.String()
		if f.Kind == scenario.KindHalt {
			text = strings.Replace(text, ", until ", ", when it sees ", 1)
		}
	}
	return text
}

package assert

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/evidence"
)

// deliveryCheck is a synonym of the measure "account". Decoded assertions always use "account".
const deliveryCheck = "delivery-check"

// measure computes a value from a run.
type measure struct {
	name  string
	want  shape                                  // the type of the value
	takes []string                               // the allowed keys besides want and why
	needs []string                               // the required keys
	says  func(Assertion) string                 // describes the measure in a failure report
	find  func(*judge, Assertion) (found, error) // an error makes the assertion inconclusive
}

// found is a measured value with its source lines.
type found struct {
	value any
	lines []evidence.LogLine
}

func measures() []measure {
	in := []string{"in"}
	says := func(format string) func(Assertion) string {
		return func(a Assertion) string { return fmt.Sprintf(format, a.Subject) + lookedAt(a) }
	}
	delivery := func(Assertion) string { return "delivery check of the produced keys" }
	return []measure{
		{"exit", anExit, nil, nil, says("exit code of %s"), exitCode},
		{"count", aCount, []string{"in", "from"}, in, says("lines%s"), count},
		{"distinct", aCount, []string{"in", "where", "per", "from"}, in, says("distinct of %s"), distinct},
		{"repeats", aCount, []string{"in", "from"}, in, says("received lines that repeat a %s"), repeats},
		{"last", aWord, []string{"in", "where", "from"}, in, says("last of %s"), outer},
		{"first", aWord, []string{"in", "where", "from"}, in, says("first of %s"), outer},
		{"sequence", aList, []string{"in", "where", "from"}, in, says("sequence of %s"), sequence},
		{"state", aFigure, []string{"at", "of"}, []string{"at"}, func(a Assertion) string { return a.Subject + " " + a.At.String() }, state},
		{"rows", aCount, in, in, says("rows%s"), rows},
		{"effects", aCount, nil, nil, says("lines%s"), count},
		{"duration", aNumber, nil, nil, func(a Assertion) string { return fmt.Sprintf("milliseconds from %s to %s", a.Span.From, a.Span.To) }, duration},
		{deliveryCheck, aBalance, nil, nil, delivery, deliveryResult},
		{"account", aBalance, nil, nil, delivery, deliveryResult},
	}
}

// lookedAt describes an assertion's line filter.
func lookedAt(a Assertion) string {
	s := ""
	if a.Per != "" {
		s += " per " + a.Per
	}
	if len(a.Where) > 0 {
		s += " with " + describePairs(a.Where, "")
	}
	if len(a.In) > 0 {
		s += " in " + strings.Join(a.In, ", ")
	}
	if a.From != "" {
		s += ", sent by " + a.From
	}
	return s
}

func measureNames() []string {
	var names []string
	for _, m := range measures() {
		names = append(names, m.name)
	}
	return names
}

func exitCode(j *judge, a Assertion) (found, error) {
	if j.run.Record == nil {
		return found{}, fmt.Errorf("exit codes are not recorded: there is no %s", evidence.RecordFile)
	}
	exit := j.record(a.Subject).Exit
	if exit == nil {
		return found{}, fmt.Errorf("%s has no exit code: the step never started or is still running", a.Subject)
	}
	return found{value: int64(*exit)}, nil
}

func count(j *judge, a Assertion) (found, error) {
	lines, err := j.lines(a.In, a.Where, a.From)
	return found{int64(len(lines)), lines}, err
}

func rows(j *judge, a Assertion) (found, error) {
	where := Pairs{"status": "row"}
	maps.Copy(where, a.Where)
	lines, err := j.lines(a.In, where, "")
	return found{int64(len(lines)), lines}, err
}

// distinct counts the different values of a key. With `per`, the result is the largest count in
// any group, so 1 means "always the same".
func distinct(j *judge, a Assertion) (found, error) {
	lines, err := j.keyed(a.In, a.Where, a.From, a.Subject)
	if err != nil {
		return found{}, err
	}
	type pair struct{ group, value string }
	seen, values, most := map[pair]bool{}, map[string]int64{}, int64(0)
	for _, l := range lines {
		p := pair{l.Get(a.Per), l.Get(a.Subject)}
		grouped := p.group != "" || a.Per == ""
		if grouped && !seen[p] {
			seen[p] = true
			values[p.group]++
			most = max(most, values[p.group])
		}
	}
	if a.Per != "" && most == 0 {
		return found{}, fmt.Errorf("no line has both %s and %s", a.Subject, a.Per)
	}
	return found{most, lines}, nil
}

// repeats counts the deliveries after the first of each message. Without any delivery the result
// is inconclusive.
func repeats(j *judge, a Assertion) (found, error) {
	lines, err := j.keyed(a.In, Pairs{"status": "received"}, a.From, a.Subject)
	if err != nil {
		return found{}, err
	}
	if len(lines) == 0 {
		return found{}, fmt.Errorf("nothing was received in %s", strings.Join(a.In, ", "))
	}
	seen := map[string]bool{}
	var again []evidence.LogLine
	for _, l := range lines {
		if seen[l.Get(a.Subject)] {
			again = append(again, l)
		}
		seen[l.Get(a.Subject)] = true
	}
	return found{int64(len(again)), again}, nil
}

// outer returns the key's value in the first or last matching line.
func outer(j *judge, a Assertion) (found, error) {
	lines, err := j.keyed(a.In, a.Where, a.From, a.Subject)
	if err != nil {
		return found{}, err
	}
	if len(lines) == 0 {
		return found{}, fmt.Errorf("no line of %s has %s", strings.Join(a.In, ", "), describePairs(a.Where, a.Subject))
	}
	l := lines[0]
	if a.Measure == "last" {
		l = lines[len(lines)-1]
	}
	return found{l.Get(a.Subject), []evidence.LogLine{l}}, nil
}

func sequence(j *judge, a Assertion) (found, error) {
	lines, err := j.keyed(a.In, a.Where, a.From, a.Subject)
	values := []string{}
	for _, l := range lines {
		values = append(values, l.Get(a.Subject))
	}
	return found{values, lines}, err
}

func state(j *judge, a Assertion) (found, error) {
	s, err := j.state(a.At, a.Of)
	if err != nil {
		return found{}, err
	}
	figure, ok := s.State.Figure(a.Subject)
	switch {
	case !ok:
		return found{}, fmt.Errorf("the broker's state %s has no %s", a.At, a.Subject)
	case figure == nil:
		return found{value: "none"}, nil
	}
	return found{value: *figure}, nil
}

// state returns the recorded broker state: the last record for the end, otherwise the first match.
// An empty of means the scenario's destination.
func (j *judge) state(at At, of string) (hit evidence.StateRecord, err error) {
	if j.run.Record == nil {
		return hit, fmt.Errorf("the broker's state is not recorded: there is no %s", evidence.RecordFile)
	}
	of = cmp.Or(of, j.scenario.Destination.Name())
	found := false
	for _, s := range j.run.Record.States {
		sameDestination := of == "" || s.Of == "" || s.Of == of
		matches := sameDestination && at.matches(s, j.e)
		preferred := !found || at.Step == ""
		if matches && preferred {
			hit, found = s, true
		}
	}
	switch {
	case !found:
		return hit, fmt.Errorf("the broker's state was never recorded %s", at)
	case hit.Err != "" || hit.State == nil:
		return hit, fmt.Errorf("the broker did not report its state %s: %s", at, hit.Err)
	}
	return hit, nil
}

func (at At) matches(s evidence.StateRecord, e *Expected) bool {
	switch {
	case at.Step == "":
		return s.At == evidence.AtEnd
	case at.Step != s.Step:
		return false
	case at.Checkpoint == "":
		return s.At == evidence.AtInspect
	}
	return s.At == evidence.AtCheckpoint && s.Checkpoint == at.Checkpoint && (at.Message == "" || s.Message == e.id(at.Message))
}

// String returns text like `at the end` or `when consumer-run1 was at before-ack`.
func (at At) String() string {
	switch {
	case at.Step == "":
		return "at the end"
	case at.Checkpoint == "":
		return "at " + at.Step
	case at.Message == "":
		return fmt.Sprintf("when %s was at %s", at.Step, at.Checkpoint)
	}
	return fmt.Sprintf("when %s was at %s with %s", at.Step, at.Checkpoint, at.Message)
}

// duration returns the whole milliseconds between two lines.
func duration(j *judge, a Assertion) (found, error) {
	from, err := j.mark(a.Span.From, nil)
	if err != nil {
		return found{}, err
	}
	to, err := j.mark(a.Span.To, &from)
	if err != nil {
		return found{}, err
	}
	return found{to.Time.Sub(from.Time).Milliseconds(), []evidence.LogLine{from, to}}, nil
}

// mark returns the first line that matches m and, unless after is nil, follows after.
func (j *judge) mark(m Mark, after *evidence.LogLine) (none evidence.LogLine, err error) {
	where := Pairs{"status": m.Status}
	if m.Message != "" {
		where["messageId"] = j.e.id(m.Message)
	}
	lines, err := j.lines([]string{m.Step}, where, "")
	if err != nil {
		return none, err
	}
	for _, l := range lines {
		if _, err := time.Parse(time.RFC3339Nano, l.Get("timestamp")); err != nil {
			return none, fmt.Errorf("%s:%d has no valid timestamp", l.File, l.Number)
		}
		follows := after == nil || !l.Time.Before(after.Time) && (after.Step != l.Step || l.Number > after.Number)
		if follows {
			return l, nil
		}
	}
	if after != nil {
		return none, fmt.Errorf("there is no line %s after %s:%d", m, after.File, after.Number)
	}
	return none, fmt.Errorf("there is no line %s", m)
}

// String returns text like `status=received about order-1001 of consumer-run1`.
func (m Mark) String() string {
	s := "status=" + m.Status
	if m.Message != "" {
		s += " about " + m.Message
	}
	return s + " of " + m.Step
}

func describePairs(p Pairs, key string) string {
	var parts []string
	for _, k := range slices.Sorted(maps.Keys(p)) {
		parts = append(parts, k+"="+show(p[k]))
	}
	if key != "" {
		parts = append(parts, key)
	}
	return strings.Join(parts, " ")
}

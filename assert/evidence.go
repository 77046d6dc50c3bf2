package assert

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// judge evaluates an expected file against a run.
type judge struct {
	run      *evidence.Run
	e        *Expected
	scenario *scenario.Scenario
	keyOf    map[string]string  // messageId to business key, from lines that have both
	own      []evidence.LogLine // all well-formed structured lines, sorted by time
	doubtful string             // why only exits can be judged; see doubt
	again    map[string]bool    // file:line of deliveries of a message that was received before

	// The result of the delivery check.
	balance     Balance
	entries     []Entry
	inspected   []evidence.StepLog // the inspect-db logs that were counted
	deliveryErr error              // why the check is impossible
}

func newJudge(run *evidence.Run, e *Expected) *judge {
	j := &judge{run: run, e: e, scenario: &e.lab.Scenario, keyOf: map[string]string{}, again: map[string]bool{}}
	for _, s := range run.Steps {
		j.own = append(j.own, s.Lines...)
	}
	j.own = inTime(slices.DeleteFunc(j.own, func(l evidence.LogLine) bool { return !l.Own() }))
	seen := map[string]bool{}
	for _, l := range j.own {
		id, key := l.Get("messageId"), l.Get("aggregateId")
		if id != "" && key != "" {
			j.keyOf[id] = key
		}
		if l.Get("status") == "received" {
			j.again[place(l)], seen[id] = seen[id], true
		}
	}
	return j
}

// record returns a step's record, or the zero value.
func (j *judge) record(step string) evidence.StepRecord {
	if j.run.Record != nil {
		for _, s := range j.run.Record.Steps {
			if s.Name == step {
				return s
			}
		}
	}
	return evidence.StepRecord{}
}

// lines returns the steps' lines that match where, sorted by time. Missing evidence is an error: a
// step without a log, or a filter on redelivered when the broker did not mark the redeliveries.
func (j *judge) lines(in []string, where Pairs, from string) ([]evidence.LogLine, error) {
	sent, err := j.sent(from)
	if err != nil {
		return nil, err
	}
	untold := maps.Clone(where)
	if _, ok := untold["redelivered"]; ok {
		untold["redelivered"] = "unknown"
	}
	var found []evidence.LogLine
	unsure := 0
	for _, name := range in {
		log, ok := j.run.Step(name)
		if !ok || !log.Wrote() {
			return nil, fmt.Errorf("%s wrote no structured line", name)
		}
		for _, l := range log.Lines {
			excluded := !l.Own() || sent != nil && !sent[l.Get("messageId")]
			switch {
			case excluded, l.Get(scenario.Builtin) != where[scenario.Builtin]:
			case l.Has(where):
				found = append(found, l)
			case l.Has(untold) && j.again[place(l)]:
				unsure++
			}
		}
	}
	if unsure > 0 {
		return nil, fmt.Errorf("the broker did not mark %d repeated deliveries as redelivered", unsure)
	}
	return inTime(found), nil
}

func place(l evidence.LogLine) string { return fmt.Sprintf("%s:%d", l.File, l.Number) }

// keyed is like lines, but keeps only the lines that have the key.
func (j *judge) keyed(in []string, where Pairs, from, key string) ([]evidence.LogLine, error) {
	lines, err := j.lines(in, where, from)
	return slices.DeleteFunc(lines, func(l evidence.LogLine) bool { return l.Get(key) == "" }), err
}

// sent returns the IDs of the messages that a step sent, or nil if from is empty.
func (j *judge) sent(from string) (map[string]bool, error) {
	if from == "" {
		return nil, nil
	}
	log, _ := j.run.Step(from)
	ids := map[string]bool{}
	for _, l := range log.Lines {
		if id := l.Get("messageId"); id != "" && confirms(l) {
			ids[id] = true
		}
	}
	if len(ids) == 0 {
		return nil, fmt.Errorf("%s got no message confirmed", from)
	}
	return ids, nil
}

// confirms reports whether the line says that the broker has a message.
func confirms(l evidence.LogLine) bool {
	return slices.Contains([]string{"confirmed", "produced", "unconfirmed"}, l.Get("status"))
}

// inTime returns the lines sorted by time.
func inTime(lines []evidence.LogLine) []evidence.LogLine {
	return slices.SortedStableFunc(slices.Values(lines), func(a, b evidence.LogLine) int {
		return a.Time.Compare(b.Time)
	})
}

// Evidence is a log line that supports a result.
type Evidence struct {
	File  string `json:"file"` // relative to the run folder
	Line  int    `json:"line"`
	Time  string `json:"time,omitempty"` // UTC, HH:MM:SS.mmm
	Step  string `json:"step"`
	Brief string `json:"brief,omitempty"` // the status and the main fields
	Text  string `json:"text"`
}

// String is `file:line  HH:MM:SS.mmm  step  status ...`.
func (v Evidence) String() string {
	parts := []string{fmt.Sprintf("%s:%d", v.File, v.Line), v.Time, v.Step, v.Brief}
	if v.Brief == "" {
		parts[3] = v.Text
	}
	return source.Printable(strings.Join(slices.DeleteFunc(parts, func(s string) bool {
		return s == ""
	}), "  "), '?')
}

// brief shortens a line for a timeline.
func brief(l scenario.Line) string {
	short := scenario.Line{Prefix: "-"}
	keys := []string{"aggregateId", "checkpoint", "attempt", "redelivered", "affected", "table", "state",
		"business_rows", "processed_rows", "errorType", "error", "moment", "fault"}
	if l.Has(Pairs{"status": "row", "table": "orders", "state": "PAID"}) && l.Get("customerId") == "" {
		keys = keys[:1] // a probe's row: table and state are fixed words, not facts about the user's database
	}
	for _, key := range keys {
		if v := l.Get(key); v != "" {
			short.Pairs = append(short.Pairs, scenario.Pair{Key: key, Value: v})
		}
	}
	return strings.TrimSpace(show(l.Get("status")) + strings.TrimPrefix(short.String(), "[-]"))
}

func evidenceOf(lines []evidence.LogLine) []Evidence {
	var out []Evidence
	for _, l := range inTime(lines) {
		v := Evidence{File: l.File, Line: l.Number, Step: l.Step, Brief: brief(l.Line), Text: l.Text}
		if !l.Time.IsZero() {
			v.Time = l.Time.UTC().Format("15:04:05.000")
		}
		out = append(out, v)
	}
	return out
}

// timeline returns the lines of all steps about a business key, sorted by time.
func (j *judge) timeline(key string) []Evidence {
	return evidenceOf(slices.DeleteFunc(slices.Clone(j.own), func(l evidence.LogLine) bool {
		return j.about(l) != key
	}))
}

// about returns the unit of work that a line refers to. Gate lines have only a message ID.
func (j *judge) about(l evidence.LogLine) string {
	id, key := l.Get("messageId"), l.Get("aggregateId")
	if key == "" {
		key = j.keyOf[id]
	}
	if key == "" {
		return id // a marker keyed by business key logs that key as messageId
	}
	return j.e.lab.Work(id, key)
}

// culprit returns the business key that explains a wrong value, or "". An outlier among the
// counted lines takes precedence over the findings of the delivery check.
func (j *judge) culprit(a Assertion, f found) string {
	if slices.Contains([]string{"exit", "state", "duration"}, a.Measure) {
		return ""
	}
	n, isNumber := number(f.value)
	few := isNumber && a.Want.below(n)
	if a.Measure == "count" || a.Measure == "rows" {
		if key := j.outlier(f.lines, few); key != "" {
			return key
		}
	}
	b := j.balance
	order := slices.Concat(b.Doubled, b.Phantom, b.Lost, b.Dead)
	if few || a.Measure == "account" {
		order = slices.Concat(b.Lost, b.Doubled, b.Phantom, b.Dead)
	}
	if len(order) == 0 {
		return ""
	}
	return order[0]
}

// below reports whether a number is too small rather than too large.
func (w Want) below(n int64) bool {
	wanted, ok := number(w.Value)
	return w.Min != nil && n < *w.Min || ok && !w.Not && n < wanted
}

// outlier returns the only produced key without a line if there are too few lines. Otherwise
// outlier returns the only key, or the only repeated key. The result is "" if no key stands out.
func (j *judge) outlier(lines []evidence.LogLine, few bool) string {
	times := map[string]int{}
	if few {
		for _, e := range j.entries {
			if e.Produced {
				times[e.Key] = 0
			}
		}
	}
	for _, l := range lines {
		if key := j.about(l); key != "" {
			times[key]++
		}
	}
	keys := slices.Collect(maps.Keys(times))
	if few || len(keys) > 1 {
		keys = slices.DeleteFunc(keys, func(key string) bool {
			return few && times[key] > 0 || !few && times[key] < 2
		})
	}
	if len(keys) != 1 {
		return ""
	}
	return keys[0]
}

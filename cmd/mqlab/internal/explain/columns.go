package explain

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/steps"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// comparison returns the two columns that show a finding, or nil if the steps of its message are unknown.
func (t *teller) comparison() *report.Comparison {
	switch {
	case t.rivals != nil && t.index == 0:
		return &report.Comparison{Left: "one handler", Right: "another handler", Rows: abridged(t.raceRows())}
	case t.rivals != nil:
		return &report.Comparison{Left: "one instance", Right: "another instance", Rows: abridged(t.raceRows())}
	case t.steps.Own == nil, t.kind.Spoils() && t.finding.Outcome != evidence.Lost, t.repeatsUnseen():
		return nil
	}
	return &report.Comparison{Message: t.subject.ID, Left: "without the fault", Right: "with the fault", Rows: abridged(joined(folded(t.rows())))}
}

// repeatsUnseen reports whether an earlier message was duplicated by writes that do not mention it. The columns would
// show those writes as left out.
func (t *teller) repeatsUnseen() bool {
	repeated := t.subject.Trial != t.index && t.finding.Outcome == evidence.Duplicated
	return repeated && !slices.ContainsFunc(t.steps.Own, steps.Step.Works)
}

// rows holds the subject's steps against the path.
func (t *teller) rows() (rows []report.Row) {
	c, fault := t.steps, t.faultsTurn()
	if t.subject.Trial != t.index {
		rows = withEvent(rows, "finished before this fault")
	}
	for _, r := range c.Rows() {
		if r.Own == steps.None {
			rows = append(rows, t.pathRow(r.Path)...)
			continue
		}
		if r.Own == 0 && fault == 0 {
			rows = withEvent(rows, t.faultEvent())
		}
		rows = t.withOwn(rows, r)
		if r.Own+1 == fault {
			rows = withEvent(rows, t.faultEvent())
		}
	}
	if t.comesLater() {
		rows = withEvent(rows, "it comes again later in the test")
	}
	return rows
}

// comesLater reports whether the subject was delivered once more when its fault was over.
func (t *teller) comesLater() bool {
	arrivals := slices.DeleteFunc(slices.Clone(t.steps.Own), func(s steps.Step) bool { return !s.Arrives() })
	return t.subject.Trial == t.index && t.subject.Deliveries > len(arrivals) && t.finding.Outcome != evidence.Stuck
}

// faultsTurn counts the subject's steps that precede the fault. An error follows the step that it has hit.
func (t *teller) faultsTurn() int {
	own := t.steps.Own
	if i := slices.IndexFunc(own, func(s steps.Step) bool { return s.Struck }); i >= 0 && t.kind.Error != "" {
		return i + 1
	}
	if i := slices.IndexFunc(own, func(s steps.Step) bool { return s.AfterFault }); i >= 0 {
		return i
	}
	return len(own)
}

func (t *teller) faultEvent() string {
	switch {
	case t.kind.Error != "":
		return strings.Replace(t.kind.Error, " had ", " has ", 1)
	case t.kind.Hazard == fault.Shutdown:
		return t.profile.StopSignal()
	}
	return strings.TrimPrefix(t.event(), "a ")
}

// withEvent adds something that happens to the program.
func withEvent(rows []report.Row, event string) []report.Row {
	return append(rows, report.Row{Event: event})
}

const andSoOn = "and so on, for "

// folded shows each series of equal attempts once, with their number.
func folded(rows []report.Row) (kept []report.Row) {
	for len(rows) > 0 {
		length, times := series(rows)
		kept = append(kept, rows[:length]...)
		end := length * times
		for times > 1 && end < len(rows) && repeats(rows[end-length], rows[end]) { // the last round may be cut short
			end++
		}
		rows = rows[end:]
		switch last := &kept[len(kept)-1]; {
		case times == 1:
		case length > 1:
			kept = withEvent(kept, fmt.Sprintf("%s%d rounds", andSoOn, times))
		case last.Event != "":
			last.Event += fmt.Sprintf(" (%d times)", times)
		default:
			last.Right += fmt.Sprintf(" (%d times)", times)
		}
	}
	return kept
}

// repeats reports whether two rows are equal, and show no step of the path.
func repeats(a, b report.Row) bool { return a.Left == "" && fmt.Sprint(a) == fmt.Sprint(b) }

// series returns the length of the first few rows if they repeat, and how often they come.
func series(rows []report.Row) (length, times int) {
	for length = 1; 2*length <= len(rows); length++ {
		times = 1
		for (times+1)*length <= len(rows) && slices.EqualFunc(rows[:length], rows[times*length:][:length], repeats) {
			times++
		}
		if times > 1 {
			return length, times
		}
	}
	return 1, 1
}

// joined lets the events in a row share a line, unless one of them would stand there twice.
func joined(rows []report.Row) (kept []report.Row) {
	happens := func(r report.Row) bool { return r.Event != "" && !strings.HasPrefix(r.Event, andSoOn) }
	for _, r := range rows {
		last := len(kept) - 1
		follows := last >= 0 && happens(kept[last]) && happens(r)
		if follows && !slices.Contains(strings.Split(kept[last].Event, "; "), r.Event) {
			kept[last].Event += "; " + r.Event
		} else {
			kept = append(kept, r)
		}
	}
	return kept
}

// pathRow returns the row of a step that only the path has at this point. The first arrival needs none.
func (t *teller) pathRow(index int) []report.Row {
	s := t.steps.Path[index]
	if index == 0 && s.Arrives() {
		return nil
	}
	row := report.Row{Place: t.place(beat{at: t.head(s.At)}), Left: t.label(s)}
	if slices.ContainsFunc(t.steps.Missing(), func(m steps.Step) bool { return m.At == s.At }) {
		row.Right, row.Differs = "(left out)", true
		if t.trial.Overtook && !t.amidOthers() && slices.Contains(s.Positions, t.struck()) {
			row.Right = s.String() + " (stalled)"
		}
	}
	return []report.Row{row}
}

// withOwn adds a step of the subject, and the events that lead to it.
func (t *teller) withOwn(rows []report.Row, r steps.Row) []report.Row {
	own := t.steps.Own
	s, earlier := own[r.Own], own[:r.Own]
	if r.Own > 0 && s.Instance() != own[r.Own-1].Instance() {
		if event := t.takeover(r.Own); event != "" {
			rows = withEvent(rows, event)
		}
	}
	if s.Arrives() {
		if t.returns(s, earlier) {
			return withEvent(rows, t.returning(s))
		}
		if r.Own == 0 && s.At <= 0 {
			return rows
		}
	}
	row := report.Row{Right: t.label(s)}
	if s.At != steps.None {
		row.Place = t.place(beat{at: t.head(s.At)})
	}
	if r.Path != steps.None {
		row.Left = t.label(t.steps.Path[r.Path])
	}
	if remark := t.remark(s, earlier); remark != "" {
		row.Right += " (" + remark + ")"
	}
	row.Differs = row.Right != row.Left && (r.Path == steps.None || s.Works())
	return append(rows, row)
}

// returns reports whether an arrival repeats an earlier one, in this fault or before it.
func (t *teller) returns(arrival steps.Step, earlier []steps.Step) bool {
	if len(earlier) == 0 {
		return t.subject.Trial != t.index
	}
	return slices.ContainsFunc(earlier, func(s steps.Step) bool {
		return s.Arrives() && (s.At == arrival.At || arrival.At == steps.None)
	})
}

// returning describes a repeated arrival. A worker also reads a job that it will not run, as when it gives the job up.
func (t *teller) returning(arrival steps.Step) string {
	if t.profile.Source.Jobs {
		return "a worker reads the job again"
	}
	return t.arriving(arrival) + " comes again"
}

// label describes a step in a column.
func (t *teller) label(s steps.Step) string {
	if s.Arrives() {
		return "gets " + t.arriving(s)
	}
	return s.String()
}

// arriving names what an arrival brings. If the path has several arrivals, they have numbers.
func (t *teller) arriving(s steps.Step) string {
	noun := "message"
	if s.Last().Verb == moment.Call {
		noun = "request"
	}
	switch {
	case t.handler(len(t.one)) < 2:
		return "the " + noun
	case s.At == steps.None:
		return "a " + noun
	}
	return fmt.Sprint(noun, " ", t.handler(s.At)+1)
}

// takeover explains why a step comes from another instance than the previous one. After a crash that goes without saying.
func (t *teller) takeover(own int) string {
	switch {
	case t.trial.Overlapped:
		return "another instance"
	case own == t.faultsTurn() && t.kind.Hazard == fault.Crash:
		return ""
	case own > t.faultsTurn() && t.trial.Again != "":
		return "second crash"
	}
	return "restart"
}

// remark says what is special about a step.
func (t *teller) remark(s steps.Step, earlier []steps.Step) string {
	same := slices.DeleteFunc(slices.Clone(earlier), func(o steps.Step) bool { return o.At != s.At || o.Result != steps.Done })
	last := s.Last()
	to := func(p history.Publication) bool { return p.To == last.Target }
	switch {
	case s.Result == steps.Failed && s.Struck && t.kind.Hazard == fault.Hang:
		return "no answer"
	case s.Result != steps.Done:
		return string(s.Result)
	case last.Verb == moment.Publish && slices.ContainsFunc(t.subject.Unsent, to) && !slices.ContainsFunc(t.subject.Published, to):
		return "not kept by the broker"
	case s.Works() && s.At != steps.None && (len(same) > 0 || t.subject.Trial != t.index):
		return "again"
	case s.Works() && t.batchSize(s) > 1:
		return fmt.Sprintf("for %d messages", t.batchSize(s))
	}
	return ""
}

// batchSize counts the messages of a step that have arrived in this fault. A document may also list earlier ones.
func (t *teller) batchSize(s steps.Step) (size int) {
	line := slices.Concat(t.trial.Timeline.Work, t.trial.Timeline.Recovery)
	for _, number := range s.Messages {
		if slices.ContainsFunc(line, func(m moment.Moment) bool { return m.Arrives() && slices.Contains(m.Numbers, number) }) {
			size++
		}
	}
	return size
}

// raceRows shows two instances statement by statement, in the order of time.
func (t *teller) raceRows() (rows []report.Row) {
	byPosition := map[int]report.Row{}
	var positions []int
	for side, attempt := range t.rivals {
		for _, s := range attempt.Steps {
			for i, m := range s.Moments {
				if m.Provisional || m.Rest {
					continue
				}
				row := report.Row{Place: t.placeOfStatement(m), Left: t.statement(m, attempt.Message)}
				if side == 1 {
					row.Left, row.Right = "", row.Left
				}
				byPosition[s.Positions[i]], positions = row, append(positions, s.Positions[i])
			}
		}
	}
	slices.Sort(positions)
	for _, i := range positions {
		rows = append(rows, byPosition[i])
	}
	return rows
}

func (t *teller) statement(m moment.Moment, number string) string {
	text := steps.Describe(moment.Line{m})
	switch held := t.trial.Before; {
	case m.Arrives():
		return "gets " + t.ids[number]
	case m.Commits() && m.Verb == moment.Send:
		text = "COMMIT"
	case m.Failed:
		text += " (failed)"
	case m.Unchanged && !m.Reads:
		text += " (changed no row)"
	case held != nil && held.Time.Equal(m.Time) && held.Instance == m.Instance:
		text += " (delayed)"
	}
	return text
}

// abridged cuts the rows that are far from any difference, and the middle of a long series of attempts.
func abridged(rows []report.Row) (kept []report.Row) {
	const few, context, most = 12, 2, 24
	matters := func(r report.Row) bool { return r.Differs || r.Event != "" || r.Left == "" || r.Right == "" }
	if len(rows) <= few {
		return rows
	}
	cut := report.Row{Event: report.Cut}
	for i, r := range rows {
		switch {
		case slices.ContainsFunc(rows[max(0, i-context):min(len(rows), i+context+1)], matters):
			kept = append(kept, r)
		case len(kept) == 0 || kept[len(kept)-1].Event != cut.Event:
			kept = append(kept, cut)
		}
	}
	if len(kept) > most {
		return slices.Replace(kept, most*2/3, len(kept)-most/3+1, cut)
	}
	return kept
}

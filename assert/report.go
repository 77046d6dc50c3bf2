package assert

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// shownLines limits timelines and counted lines in the text report. The JSON report has all lines.
const shownLines = 12

// Text writes the text report: a line per assertion in file order, indented details below each
// failure, and the result.
func (r *Report) Text(w io.Writer) error {
	var b strings.Builder
	told := map[string]string{}
	for i, res := range r.Results {
		if f := r.Finding; f != nil && res.Outcome == Held { // the reader of a test has written no assertion
			fmt.Fprintf(&b, "PASS  %s\n", source.Printable(f.Fault+": "+f.Sentence(), ' '))
			continue
		}
		if i > 0 && slices.Contains(r.Spoiled, res.Reason) {
			res.Reason = "for the same reason"
		}
		res.text(&b, told)
		if i == 0 {
			some(&b, 1, "also: ", r.Spoiled[min(1, len(r.Spoiled)):], shownLines-1) // the result already shows the first reason
		}
		list(&b, res.Evidence)
	}
	indent(&b, 0, "left behind: ", r.Left)
	some(&b, 0, "", r.Plain, shownLines)
	b.WriteString("RESULT: " + r.Sum() + "\n")
	if _, err := io.WriteString(w, b.String()); err != nil {
		return fmt.Errorf("write the report: %w", err)
	}
	return nil
}

// Brief writes the report for a terminal that shows the timeline above. A failed run gets a line
// for each failure, and ends with the fate of its messages.
func (r *Report) Brief(w io.Writer) error {
	if r.Outcome() != Violated {
		return r.Text(w)
	}
	var b strings.Builder
	b.WriteString("RESULT: " + r.Sum() + "; --evidence shows the log lines\n")
	for _, res := range r.Results {
		explained := len(r.Plain) > 0
		if res.Outcome == Held || explained && !res.isWritten() { // the sentences restate the implicit delivery check
			continue
		}
		res.Timeline, res.Evidence = nil, nil
		if explained {
			res.Why, res.Measured = "", ""
		}
		b.WriteString(res.String())
	}
	indent(&b, 0, "left behind: ", r.Left)
	some(&b, 0, "", r.Plain, shownLines/2)
	_, err := io.WriteString(w, b.String())
	return err
}

// some writes up to most texts, then the number of omitted texts.
func some(b *strings.Builder, depth int, label string, texts []string, most int) {
	for i, text := range texts {
		if i == most {
			indent(b, depth, "", fmt.Sprintf("... and %d more", len(texts)-i))
			return
		}
		indent(b, depth, label, text)
	}
}

// Sum returns the summary for the last line of the text report.
func (r *Report) Sum() string {
	simulated := r.StandIns
	if r.Simulated {
		simulated = append([]string{"broker"}, simulated...)
	}
	if len(simulated) == 0 {
		return r.outcome()
	}
	return fmt.Sprintf("%s (simulated %s)", r.outcome(), strings.Join(simulated, ", "))
}

// outcome describes the verdict, with the number of failures or the reason.
func (r *Report) outcome() string {
	outcome, such, reason := r.Outcome(), 0, ""
	for _, res := range r.Results {
		if res.Outcome == outcome {
			such++
			reason = cmp.Or(reason, res.Reason)
		}
	}
	reason = cmp.Or(reason, "nothing was judged")
	switch outcome {
	case Held:
		if r.Finding == nil && !slices.ContainsFunc(r.Results, Result.isWritten) {
			return "no assertions; only the delivery check has passed"
		}
		return "all assertions passed"
	case Violated:
		return fmt.Sprintf("%d assertion(s) FAILED", such)
	case Skipped:
		return "skipped: " + source.Printable(reason, ' ')
	}
	return "inconclusive: " + source.Printable(reason, ' ')
}

// isWritten reports whether the result is that of an assertion in a file, and not of the implicit delivery check.
func (res Result) isWritten() bool { return res.Line > 0 }

// String formats the result as in the text report.
func (res Result) String() string {
	var b strings.Builder
	res.text(&b, map[string]string{})
	list(&b, res.Evidence)
	return b.String()
}

// Difference formats the expected and actual values.
func (res Result) Difference() string {
	return fmt.Sprintf("expected=%s actual=%s", res.Want, res.Text)
}

// text writes a result without its evidence. Each timeline is printed only once; told maps a
// message to the assertion that printed its timeline.
func (res Result) text(b *strings.Builder, told map[string]string) {
	res = res.InWords()
	switch res.Outcome {
	case Held:
		fmt.Fprintf(b, "PASS %s: %s\n", res.Name, res.Text)
	case Skipped:
		fmt.Fprintf(b, "SKIP %s: %s\n", res.Name, source.Printable(res.Reason, ' '))
	case Violated:
		fmt.Fprintf(b, "FAIL %s: %s\n", res.Name, res.Difference())
		indent(b, 1, "why: ", res.Why)
		indent(b, 1, "measured: ", res.Measured)
	default:
		fmt.Fprintf(b, "INCONCLUSIVE %s: %s", res.Name, source.Printable(res.Reason, ' '))
		if res.Text != "" {
			fmt.Fprintf(b, " (%s)", res.Text)
		}
		b.WriteString("\n")
	}
	switch at, before := told[res.Message]; {
	case len(res.Timeline) == 0:
	case before:
		indent(b, 1, "what happened to ", fmt.Sprintf("%s: see %s", res.Message, at))
	default:
		told[res.Message] = res.Name
		indent(b, 1, "what happened to ", res.Message+":")
		list(b, res.Timeline)
	}
	switch {
	case len(res.Evidence) == 0 || res.Outcome != Violated:
	case res.Evidence[0].Brief == "":
		indent(b, 1, "", "last words:")
	default:
		indent(b, 1, "", "lines counted:")
	}
}

// list writes up to shownLines lines.
func list(b *strings.Builder, lines []Evidence) {
	shown := withoutGate(lines)
	shown = shown[:min(len(shown), shownLines)]
	for _, v := range shown {
		indent(b, 2, "", v.String())
	}
	if more := len(lines) - len(shown); more > 0 {
		indent(b, 2, "", fmt.Sprintf("... and %d more", more))
	}
}

// withoutGate drops the gate's lines from a timeline that is too long. Those lines show only
// pauses, not work.
func withoutGate(lines []Evidence) []Evidence {
	if len(lines) <= shownLines {
		return lines
	}
	return slices.DeleteFunc(slices.Clone(lines), func(v Evidence) bool {
		return strings.HasPrefix(v.Text, "[replay-gate]")
	})
}

func indent(b *strings.Builder, depth int, label, text string) {
	if text != "" {
		b.WriteString(strings.Repeat("  ", depth) + label + source.Printable(text, ' ') + "\n")
	}
}

// Seal adds the report to a run folder and gives the folder its final name.
func (r *Report) Seal(folder *evidence.Folder) error {
	var text bytes.Buffer
	r.Dir = "." // the folder is about to be renamed
	data, err := json.MarshalIndent(r, "", " ")
	err = errors.Join(err, folder.WriteFile(evidence.VerdictFile, append(data, '\n')),
		r.Text(&text), folder.WriteFile(scenario.ReportFile, text.Bytes()), folder.Seal())
	r.Dir = folder.Dir()
	return err
}

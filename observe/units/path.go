package units

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
)

// Summary describes a unit of a message's path in words.
type Summary struct {
	Kind  string `json:"kind" jsonschema:"such as transaction, request, mail, file, publish or ack"`
	Text  string `json:"text,omitempty"`
	Times int    `json:"times" jsonschema:"how often the unit comes in a row"`
	Later bool   `json:"later,omitempty" jsonschema:"the work goes on here after an ack or an answer"`
	Place string `json:"place,omitempty" jsonschema:"FILE:LINE in the user's code"`
}

// Path describes the units of an attributed line that take effect.
func Path(one moment.Line) (path []Summary) {
	settled := false
	for _, u := range Of(one) {
		unit := u.Moments
		if settled = settled && !unit[0].Arrives(); !slices.ContainsFunc(unit, moment.Moment.TakesEffect) {
			continue
		}
		s := summaryOf(unit)
		s.Place = placeOf(unit)
		s.Later, settled = settled && unit[0].Works(), unit[0].Settles()
		if last := len(path) - 1; last >= 0 && path[last].Kind == s.Kind && path[last].Text == s.Text && path[last].Place == s.Place {
			path[last].Times++
		} else {
			path = append(path, s)
		}
	}
	return path
}

// SummaryAt describes the unit with some positions of a line.
func SummaryAt(l moment.Line, unit []int) Summary { return summaryOf(pick(l, unit)) }

func summaryOf(unit moment.Line) Summary {
	m, s := unit[len(unit)-1], Summary{Kind: "request", Times: 1}
	var names []string
	for _, o := range unit {
		if !o.Reads && !o.Rest && !o.Commits() && !slices.Contains(names, name(o)) {
			names = append(names, name(o))
		}
	}
	switch s.Text = cmp.Or(strings.Join(names, ", "), name(m)); {
	case m.With != nil:
		s.Kind, s.Text = "transaction", "publish "+strings.Join(m.With, ", publish ")+", ack"
	case !m.Works(), m.Verb == moment.Publish, m.Verb == moment.Push:
		s.Kind, s.Text = m.Verb, m.Target
	case m.Verb != moment.Send:
		if s.Kind = "file"; m.Commits() {
			s.Kind, s.Text = "transaction", m.Target
		}
	case m.Commits(), m.InTransaction:
		s.Kind = "transaction"
	case m.Operation == operation.Mail:
		s.Kind, s.Text = "mail", m.Target
	}
	return s
}

// placeOf returns the line at which a unit takes effect, or else the line of its latest change that has one.
func placeOf(unit moment.Line) string {
	for _, m := range slices.Backward(unit) {
		if len(m.Stack) > 0 && !m.Reads {
			return m.Stack[0].String()
		}
	}
	return ""
}

var terse = strings.NewReplacer(" INTO ", " ", " FROM ", " ", "COMMIT of ", "")

// name returns a short name for a moment, such as "UPDATE stock".
func name(m moment.Moment) string {
	text := cmp.Or(m.Operation, m.Label())
	for _, number := range m.Numbers {
		text = strings.ReplaceAll(text, number, "{n}")
	}
	if words := strings.Fields(text); len(words) > 2 && words[0] == "UPDATE" {
		return "UPDATE " + words[1]
	}
	return terse.Replace(text)
}

// Background names what a program does besides its work, given its habits, its noise and its attributed lines.
func Background(habits, noise, lines moment.Line) (names []string) {
	others := slices.DeleteFunc(slices.Clone(lines), func(m moment.Moment) bool { return !m.Background || m.About != nil })
	for _, m := range slices.Concat(habits, noise, others) {
		if !m.Upkeep && !m.Rest && !m.Begins() && !m.Commits() && !strings.EqualFold(m.Operation, "ROLLBACK") {
			names = append(names, chore(m))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

func chore(m moment.Moment) string {
	switch table, queries := strings.CutPrefix(m.Operation, "SELECT FROM "); {
	case queries:
		return "a poll of " + table
	case m.Verb != moment.Send && m.Verb != moment.Publish:
		return m.Target
	case m.Log && !m.HTTP() && m.Operation == "":
		return "telemetry to " + m.Target
	}
	return name(m)
}

// Lines returns a path and its background as text.
func Lines(path []Summary, background []string) (lines []string) {
	for i, s := range path {
		line := fmt.Sprintf("%3d  %-11s  %s", i+1, s.Kind, s.Text)
		if s.Times > 1 {
			line += fmt.Sprintf(" (%d times)", s.Times)
		}
		if s.Later {
			line += " (later)"
		}
		if s.Place != "" {
			line = fmt.Sprintf("%-52s  %s", line, s.Place)
		}
		lines = append(lines, strings.TrimRight(line, " "))
	}
	if background != nil {
		lines = append(lines, "background: "+strings.Join(background, ", "))
	}
	return lines
}

// Noise returns one moment for each log and each kind of telemetry in a line. matters tells the files that have
// turned out to be more than logs.
func Noise(l moment.Line, matters func(target string) bool) (noise moment.Line) {
	seen := map[string]bool{}
	for _, m := range l {
		if m.Log && !m.Rest && !seen[chore(m)] && !matters(m.Target) {
			noise, seen[chore(m)] = append(noise, m), true
		}
	}
	return noise
}

package testcmd

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/samples"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/discover"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// This file adds a test for each two kinds of message that can overtake each other.

// meeting is such a pair.
type meeting struct {
	name                string
	queue, topic, group string           // of the first message
	cycle               []message.Sample // see discover.Survey.LifeCycle
}

func (f *testFlags) meetingsOf(d brokers.Driver, s discover.Survey, kinds []discover.Kind) (all []meeting) {
	if slices.Contains(slices.Concat(f.assume, f.skip), string(fault.Order)) {
		return nil
	}
	for i, later := range kinds {
		for _, earlier := range kinds[:i] {
			pair, can := s.Meets(later, earlier)
			if !can {
				continue
			}
			m := meeting{name: s.Name(pair)}
			if len(all) < mostKinds {
				m.cycle = s.LifeCycle(pair)
			}
			if m.cycle != nil {
				first := slices.IndexFunc(s.Subscriptions, func(sub wire.Subscription) bool { return sub.To == m.cycle[0].To })
				m.queue, m.topic, m.group = sourceOf(d, s.Subscriptions[max(0, first)])
			}
			all = append(all, m)
		}
	}
	return all
}

// withMeetings adds the meetings to the tests of the kinds. One that no test can express becomes an omission of the last kind.
// So does each in a split test, whose parts must all run the same tests.
func (f *testFlags) withMeetings(kinds []*testFlags) []*testFlags {
	tests, last := kinds, kinds[len(kinds)-1]
	for i, m := range f.meetings {
		t := f.testOf(m, f.meetings[:i])
		if t != nil {
			t.Exclude, t.create = last.Exclude, last.create
		}
		switch {
		case t == nil, f.split.Count > 0, t.complete() != nil:
			last.untested = append(slices.Clip(last.untested), m.name)
		case !f.Dry:
			tests = append(tests, t)
		}
	}
	return tests
}

// testOf returns the test of a meeting, or nil if it has no life cycle.
func (f *testFlags) testOf(m meeting, earlier []meeting) *testFlags {
	if m.cycle == nil {
		return nil
	}
	t, first := *f, nextOf(m.cycle[0])
	t.sample, t.messagesFrom, t.recorded, t.kinds, t.next = "", "", samples.File{}, nil, nil
	t.queue, t.topic, t.group = m.queue, m.topic, m.group
	t.message, t.headers, t.route, t.key = first.Message, first.Headers, first.Route, m.cycle[0].Key
	for _, s := range m.cycle[1:] {
		n := nextOf(s)
		n.Queue = s.To
		if m.topic != "" {
			n.Queue, n.Topic = "", s.To
		}
		t.next = append(t.next, n)
	}
	t.probes, t.events = []string{string(scenario.ProbeState)}, nil // they list single messages
	t.Meeting, t.omission, t.about = true, m.name, "these two kinds of message swapped, and at once"
	name := f.name + " " + m.name
	if namesakes := len(slices.DeleteFunc(slices.Clone(earlier), func(o meeting) bool { return o.name != m.name })); namesakes > 0 {
		name += fmt.Sprint(" ", namesakes+1)
	}
	t.rename(scenario.Kebab(name))
	return &t
}

// nextOf leaves out the fields that are no texts, which a template cannot express.
func nextOf(s message.Sample) scenario.Next {
	n := scenario.Next{Message: s.Body, Route: s.Route}
	for _, field := range slices.Concat(s.Properties, s.Headers) {
		if field.Type == "" {
			n.Headers = append(n.Headers, field.Name+"="+field.Value)
		}
	}
	return n
}

// runMeeting runs the test of a meeting. mqlab has made its messages up, so they may lack their data. Whatever goes wrong
// without a fault therefore says nothing against the program, and only leaves the meeting untested.
func (a *Tester) runMeeting(ctx context.Context, f *testFlags, out io.Writer) (*report.Document, error) {
	var text bytes.Buffer
	d, err := a.runPart(ctx, f, &text)
	if err != nil {
		return nil, err
	}
	why := whyUntested(d)
	if why == "" || ctx.Err() != nil {
		_, err := text.WriteTo(out)
		return d, err
	}
	if f.wholeReport != "" {
		a.Mention(os.Remove(f.report))
	}
	d = a.untestedMeeting(f, why)
	for _, line := range slices.Concat([]string{why}, d.Test.Objection(), []string{d.Test.LastLine}) {
		fmt.Fprintln(out, source.Printable(line, ' ')) //nolint:errcheck // a.Out records the error
	}
	return d, nil
}

// whyUntested returns why a meeting has had no faults to try, or "".
func whyUntested(d *report.Document) string {
	isOfOrder := func(r report.Run) bool { return r.Report.Finding.Hazard == string(fault.Order) }
	switch baseline := d.Runs[0]; {
	case baseline.Outcome != assert.Held:
		return "their baseline run with new IDs has not worked: " + baseline.Report.Finding.Reason
	case !slices.ContainsFunc(d.Runs, isOfOrder):
		return "with new IDs, one of these messages changes nothing"
	}
	return ""
}

func (a *Tester) untestedMeeting(f *testFlags, why string) *report.Document {
	omission := verdict.NotTested + ": " + f.omission
	line := report.Passing(true) + ": " + omission
	t := &report.Test{
		Outcome: assert.Held, Partial: true, Meeting: true, Summary: line + "; " + why, LastLine: line, RequireSafe: f.RequireSafe,
		Command: []string{}, Name: f.name, File: f.definition(), Line: f.line,
	}
	if !scenario.MatchesAny(f.Waive, omission) {
		t.Waivers = []string{omission}
	}
	d := report.New(a.Version, exit.CodeOf(t.Standing()), []report.Run{})
	d.Test = t
	return d
}

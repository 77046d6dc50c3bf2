package testreport

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/migrate"
	"github.com/mqlab/mqlab/servicetest/timing"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// part returns what Join needs besides the findings, or nil for a whole test.
func (t *Test) part() *report.Part {
	h, share := t.History, t.History.Setup.Choice.Part
	if share.Count == 0 {
		return nil
	}
	outline := history.History{Schema: h.Schema, Setup: h.Setup, Profile: h.Profile, Course: h.Course, State: h.State, Table: h.Table}
	text, _ := json.Marshal(outline) // these types have no value that JSON refuses
	return &report.Part{Index: share.Index, Count: share.Count, Trials: len(h.Trials), Findings: len(t.Findings), Outline: string(text)}
}

// part is a part of a split test, as its report describes it.
type part struct {
	*Test
	document *report.Document
}

// openPart reads a document with a single test.
func openPart(d *report.Document) (part, error) {
	about, t := d.Test.Part, new(Test)
	for _, r := range d.Runs {
		if r.Report == nil || r.Report.Finding == nil {
			return part{}, errors.New(`an entry of "runs" has no finding`)
		}
		t.Findings = append(t.Findings, *r.Report.Finding)
	}
	h, err := migrate.Outline(about.Outline, t.Findings)
	if err != nil {
		return part{}, fmt.Errorf(`read "outline": %w`, err)
	}
	t.History = h
	if t.Lab, err = labOf(h); err != nil {
		return part{}, err
	}
	switch {
	case about.Trials < 1, about.Trials > len(d.Runs), about.Findings != len(d.Runs):
		return part{}, errors.New(`"runs" does not match the counts in "part"`)
	case h.Setup.Choice.Part != history.Part{Index: about.Index, Count: about.Count}:
		return part{}, errors.New(`"outline" belongs to another part`)
	}
	return part{t, d}, nil
}

// facet is something on which the parts of a test must agree.
type facet struct {
	name  string
	value any
}

// settings returns the user's share of the plan. The names of faults are no facet, because some rest on timing.
func (p part) settings() []facet {
	s, sc := &p.History.Setup, &p.Lab.Scenario
	c, test := &s.Choice, sc.Test
	return []facet{
		{"the version of mqlab", s.Version},
		{"the broker", p.Lab.Product}, {"whether the broker is simulated", s.Broker.Simulated()},
		{"the command", general(test.Subject()...)},
		{"the message", general(sc.Message, sc.Send, test.Request)},
		{"--key", general(sc.Key)}, {"--header", general(sc.Headers...)}, {"--next", laterMessages(test.Next)},
		{"the route", general(test.Flags()...)}, {"--sample", samplesOf(test.Samples)},
		{"--seed", queries([]string{sc.Seed})}, {"--mock", general(test.Mocks...)}, {"--idempotency-key", set(test.KeyNames)},
		{"the probes", queries(test.Probes())}, {"--invariant", queries(test.Invariants)},
		{"--ignore", general(test.Ignore...)}, {"--ignore-events", general(test.IgnoreEvents...)},
		{"--dry", c.Dry}, {"--all", c.All}, {"--fail-writes", c.FailWrites}, {"--stop", c.StopGroup},
		{"--strict", set(c.Strict)}, {"--assume", set(c.Assume)}, {"--skip", set(c.Skip)}, {"--instances", c.Instances},
		{"--allow", set(c.Allow)}, {"--accept", set(c.Accept)}, {"--waive", set(c.Waive)}, {"--exclude", set(c.Exclude)},
		{"--retry", test.Retry}, {"--ordered", test.Ordered}, {"--partitions", test.Partitions},
		{"--stop-signal", test.StopSignal}, {"--stop-grace", test.StopGrace.Std()}, {"--real-time", test.RealTime},
		{"--settle", sc.Settle.Std()}, {"--wait", test.Wait.Std()}, {"--outage", test.Outage.Std()},
	}
}

// samplesOf sums up some samples. Those of a producer may have other IDs in each part.
func samplesOf(samples []message.Sample) any {
	if len(samples) > 0 && samples[0].Position > 0 {
		return len(samples)
	}
	return crc32.ChecksumIEEE(fmt.Append(nil, samples))
}

// work returns the statements that change data about a message, both when it comes alone and for all of a batch.
func (p part) work() []facet {
	profile, about := &p.History.Profile, map[string][]string{}
	for _, m := range profile.Many {
		about[m.Operation] = append(about[m.Operation], m.Numbers...)
	}
	var statements []string
	for _, m := range profile.One {
		regular := m.Numbers != nil && len(set(about[m.Operation])) >= timing.Several
		if regular && m.Operation != "" && m.Changes() {
			statements = append(statements, general(m.Operation))
		}
	}
	return []facet{{"the work for each message", strings.Join(set(statements), "; ")}}
}

// laterMessages leaves out the queues and topics, because each part may have its own.
func laterMessages(next []scenario.Next) (all []string) {
	for _, n := range next {
		all = append(all, general(n.Message, n.Send, n.Request, general(n.Headers...)+general(n.Flags()...)))
	}
	return all
}

func queries(probes []string) (all []string) {
	for _, text := range probes {
		probe, _ := scenario.ParseProbe(text) // an address may be hidden, and only the rest is compared
		all = append(all, general(string(probe.Kind), probe.Query))
	}
	return all
}

var folders = regexp.MustCompile(`[^\s="']*/`)

// general removes what parts with their own queues and stores differ in: folders, hosts and numbers.
func general(words ...string) string {
	return strings.TrimSpace(moment.General(folders.ReplaceAllString(strings.Join(words, " "), "")))
}

func set[T ~string](values []T) []T { return slices.Compact(slices.Sorted(slices.Values(values))) }

// samePlan returns an error unless all parts belong to the same test. A failure can cut the measurement of the
// work short, and needs no other part to be true.
func samePlan(parts []part) error {
	passed := slices.DeleteFunc(slices.Clone(parts), func(p part) bool { return verdict.Of(p.Findings) != assert.Held })
	return cmp.Or(agree(parts, part.settings), agree(passed, part.work))
}

func agree(parts []part, facets func(part) []facet) error {
	for _, p := range parts {
		first := facets(parts[0])
		for i, f := range facets(p) {
			if a, b := fmt.Sprint(first[i].value), fmt.Sprint(f.value); a != b {
				return fmt.Errorf("%s and %s have different plans; they differ in %s: %.200q and %.200q",
					parts[0].document.File, p.document.File, f.name, a, b)
			}
		}
	}
	return nil
}

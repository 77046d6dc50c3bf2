package probes

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/observe/mock"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
)

// probeResult is the latest result of a probe.
type probeResult struct {
	probe   scenario.Probe
	counts  history.Counts
	expired history.Counts // the rows that have vanished while time skipped; counts still has them
	wiped   bool           // rows have vanished too early for that
	rows    []string
	err     error // counts and rows are then from an earlier look
}

// withExpired adds the expired rows to new counts. aged says whether the missing rows of a message have expired.
func (r *probeResult) withExpired(counts history.Counts, aged func(number string) bool) history.Counts {
	for number, was := range r.counts {
		if gone := was - counts[number]; gone > r.expired[number] && aged(number) {
			r.expired[number] = gone
		}
		if r.expired[number] > 0 {
			counts[number] += r.expired[number]
		}
	}
	return counts
}

func (r *probeResult) mayAllHaveExpired(agedSince time.Time) bool {
	if len(r.counts) == 0 {
		return false
	}
	return !agedSince.IsZero() || len(r.expired) > 0
}

// shows is Reads for a single probe. The probe of a mock shows only the requests that its filter selects.
func (r *probeResult) shows(target, line string) bool {
	if !r.probe.Reads(target) {
		return false
	}
	if r.probe.Kind != scenario.ProbeMock {
		return true
	}
	host, filter := strings.TrimPrefix(target, mock.Prefix), r.probe.Target
	return mock.Selects(filter, host, "") || mock.Selects(moment.General(filter), "", line)
}

// indirect reports whether the probe is known to read a place that no moment of a line changes.
func (r *probeResult) indirect(l moment.Line) bool {
	known := !slices.Contains([]scenario.ProbeKind{scenario.ProbeCommand, scenario.ProbeHTTP, scenario.ProbeSent}, r.probe.Kind)
	return known && !slices.ContainsFunc(l, func(m moment.Moment) bool { return r.probe.Reads(m.Target) })
}

// Err returns the error of the latest look. A broken probe comes before a probe that finds nothing yet.
func (p *Prober) Err() (err error) {
	for _, result := range p.results {
		if result.err != nil && !errors.Is(result.err, probe.ErrNothingYet) {
			return result.err
		}
		err = cmp.Or(err, result.err)
	}
	return err
}

// Broken reports whether a probe has failed for another reason than a missing file or table.
func (p *Prober) Broken() bool { return p.Err() != nil && !errors.Is(p.Err(), probe.ErrNothingYet) }

// Current reports whether the counts follow the running program.
func (p *Prober) Current() bool { return !p.Profile.Guesses.Exclusive && p.Err() == nil }

// Times returns how often the footprint and each probe show a message.
func (p *Prober) Times(m *ledger.Message) (all []int) {
	for _, result := range p.all() {
		all = append(all, result.counts[m.Number])
	}
	return all
}

// RowsOf returns the highest count of a message in the probes that do not list events.
func (p *Prober) RowsOf(m *ledger.Message) int {
	return slices.Max(p.Times(m)[:1+len(p.results)-len(p.Test.Events)])
}

// HasFootprint reports whether a message seems to be done, whatever the probes show.
func (p *Prober) HasFootprint(m *ledger.Message) bool { return p.stored.counts[m.Number] > 0 }

// LatestLook returns when the latest look began, and how long it took.
func (p *Prober) LatestLook() (at time.Time, took time.Duration) { return p.at, p.took }

// Reading returns the time of all looks at the probes.
func (p *Prober) Reading() time.Duration { return p.reading }

// ShowsWork reports whether any probe shows a message.
func (p *Prober) ShowsWork() bool { return len(p.begun) > 0 }

// Work returns the counts of the latest look.
func (p *Prober) Work() ledger.Work {
	return ledger.Work{Profile: p.Profile, Shown: p.shown, Begun: p.begun, Blind: p.Profile.Guesses.Exclusive || p.Broken()}
}

// Finished reports whether a message has its rows and its events. It needs the lock.
func (p *Prober) Finished(m *ledger.Message) bool { return p.Work().Finished(m) }

// Done reports whether all messages of the trials have their rows and their events.
func (p *Prober) Done(trials ...*ledger.Trial) bool {
	return ledger.Locked(p.Ledger, func() bool { return p.Work().Done(trials) })
}

// State returns the progress of the program.
func (p *Prober) State() ledger.State {
	return ledger.Read(p.Ledger, func(r *ledger.Records) ledger.State { return r.State(p.Work()) })
}

// Complete adds the latest look to the last trial of a history. It needs the lock.
func (p *Prober) Complete(h *history.History, r *ledger.Records) {
	last := &h.Trials[len(h.Trials)-1]
	h.Setup.Probes = slices.Clone(h.Setup.Probes)
	for i, result := range p.results {
		h.Setup.Probes[i].Indirect = result.indirect(p.Profile.One)
		last.Shown = append(last.Shown, maps.Clone(result.counts))
	}
	h.State.Gaps = append(h.State.Gaps, p.untracedLogs()...)
	if p.Test.Ordered {
		last.Order = p.order(r)
	}
}

// order returns for each probe the messages in the order of their first rows. It needs the lock.
func (p *Prober) order(r *ledger.Records) (all [][]string) {
	for _, result := range p.results {
		numbers := r.Contact.Announced
		if result.probe.Kind != scenario.ProbeSent {
			numbers = r.Matcher.InOrder(result.rows)
		}
		all = append(all, slices.Clone(numbers))
	}
	return all
}

// Reads reports whether a probe shows a write to a file or a server. line is the write's general name.
func (p *Prober) Reads(target, line string) bool {
	return slices.ContainsFunc(p.results, func(result *probeResult) bool { return result.shows(target, line) })
}

// EventServer returns the server to which the program sends the events of an event probe, or "". A
// probe that names no port stands for the last server that gets a message's number.
func (p *Prober) EventServer() (server string) {
	for _, m := range p.Profile.One {
		for i, result := range p.results {
			switch line := ledger.EffectOf(m).Name; {
			case m.Verb != moment.Send || !p.Setup.Probes[i].Events:
			case result.shows(m.Target, line):
				return m.Target
			case m.Numbers != nil && !p.Reads(m.Target, line):
				server = m.Target
			}
		}
	}
	return server
}

// ForeignRows returns the rows of a probe that shows no message of the test.
func (p *Prober) ForeignRows() []string {
	for _, result := range p.results {
		rows := slices.DeleteFunc(slices.Clone(result.rows), func(row string) bool { return row == "" })
		if len(result.counts) == 0 && len(rows) > 0 {
			return rows
		}
	}
	return nil
}

// Name reports whether the text of some probes has the name of a table, or the beginning of a key or a path.
func Name(probes []string, table string) bool {
	var words []string
	for _, text := range probes {
		probe, _ := scenario.ParseProbe(text) // the lab has been checked
		words = append(words, store.Words(strings.ToLower(cmp.Or(probe.Query, probe.Target)))...)
	}
	name, _, _ := strings.Cut(strings.ToLower(table), "#")
	parts := store.Words(name)
	return parts != nil && !slices.ContainsFunc(parts, func(part string) bool { return !slices.Contains(words, part) })
}

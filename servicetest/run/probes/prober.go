// Package probes reads the user's probes and invariants, and tells the waits which messages seem to be done.
package probes

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Prober reads the probes, and asks the footprint.
type Prober struct {
	Read        func(context.Context, scenario.Probe) ([]string, error)
	Check       func(context.Context, scenario.Probe) error // may be nil
	StopProgram func(context.Context) error
	Files       *Files
	Footprint   Footprint
	Test        *scenario.Test
	Setup       *history.Setup
	Clock       timing.Clock
	Ledger      *ledger.Ledger
	Profile     *history.Profile
	Course      *history.Course
	Retention   Retention
	// Proven is set if an earlier run has shown that the probes work. A missing file or table is then an empty one.
	Proven bool

	results  []*probeResult
	stored   probeResult    // what the footprint says
	shown    history.Counts // for each message, the lowest count of all probes
	begun    history.Counts // the highest count
	at       time.Time      // when the latest look began
	previous time.Time      // when the look before it began
	took     time.Duration
	reading  time.Duration // in all looks
	looked   Epoch
	latest   string    // the number of the last message before that look
	aging    time.Time // see agedSince
}

// Use sets the probes, of which those for events come last.
func (p *Prober) Use(probes []scenario.Probe) {
	p.stored.expired = history.Counts{}
	for i, probe := range probes {
		p.results = append(p.results, &probeResult{probe: probe, expired: history.Counts{}})
		p.Setup.Probes = append(p.Setup.Probes, history.Probe{Kind: probe.Kind, Text: probe.Text, Events: i >= len(probes)-len(p.Test.Events)})
	}
}

// CheckEarly refuses a probe that can never work. The program must have started, because it may create its database
// or start its server.
func (p *Prober) CheckEarly(ctx context.Context) error {
	if p.Check == nil {
		return nil
	}
	for _, result := range p.results {
		if err := p.Check(ctx, result.probe); err != nil {
			return history.Obstacle{Err: err}
		}
	}
	return nil
}

// Look reads all probes.
func (p *Prober) Look(ctx context.Context) {
	p.previous, p.at = p.at, p.Clock.Now()
	if p.Profile.Guesses.Exclusive && !ledger.Read(p.Ledger, (*ledger.Records).Latest).Ended() {
		return
	}
	agedSince := p.agedSince()
	times, begun := p.Footprint.Count(ctx)
	p.Ledger.With(func(r *ledger.Records) { p.update(r, &p.stored, times, time.Time{}) })
	for i, result := range p.results {
		p.lookAt(ctx, i, result, agedSince)
	}
	p.took, p.shown, p.begun = timing.Since(p.Clock, p.at), history.Counts{}, begun
	p.Ledger.With(p.Footprint.MarkHalfway)
	for _, result := range p.all() {
		for number, times := range result.counts {
			p.begun[number] = max(p.begun[number], times)
		}
	}
	for number, times := range p.stored.counts {
		for _, other := range p.results {
			times = min(times, other.counts[number])
		}
		p.shown[number] = times
	}
}

// all returns the results of the footprint and of the probes.
func (p *Prober) all() []*probeResult { return append([]*probeResult{&p.stored}, p.results...) }

// agedSince begins a look, and returns since when only time has passed, or zero. A row that vanishes in such a time has
// met its time to live. The clean-up that a skip has set off may take several looks.
func (p *Prober) agedSince() time.Time {
	now, latest := p.Epoch(), p.Retention.Latest
	switch {
	case now.Strike != p.looked.Strike:
		p.aging = time.Time{}
	case now.Ahead > p.looked.Ahead:
		p.aging = p.previous
	case latest != p.latest:
		p.aging = time.Time{}
	}
	p.looked, p.latest = now, latest
	return p.aging
}

func (p *Prober) lookAt(ctx context.Context, index int, result *probeResult, agedSince time.Time) {
	count := published
	if result.probe.Kind != scenario.ProbeSent {
		rows, err := p.rows(ctx, result.probe)
		if errors.Is(err, probe.ErrNothingYet) && result.mayAllHaveExpired(agedSince) {
			err = nil
		}
		if result.err = err; err != nil {
			return
		}
		if result.probe.Kind == scenario.ProbeMock {
			rows = p.mockEffects(ctx, index, rows)
		}
		result.rows = rows
		count = func(r *ledger.Records) history.Counts { return r.Matcher.Count(rows) }
	}
	p.Ledger.With(func(r *ledger.Records) { p.update(r, result, count(r), agedSince) })
}

// update keeps the new counts of a probe.
func (p *Prober) update(r *ledger.Records, result *probeResult, counts history.Counts, agedSince time.Time) {
	kept := p.Retention
	if len(result.expired) == 0 && kept.Wiped(p.Course.Ahead, result.counts[kept.Latest], counts[kept.Latest]) {
		result.wiped = true
	}
	first := r.Trials[0].Messages
	oldestIsGone := len(first) > 0 && counts[first[0].Number] == 0
	ages := oldestIsGone && !result.wiped
	counts = result.withExpired(counts, func(number string) bool { return ages && r.Untouched(number, agedSince) })
	maps.DeleteFunc(counts, func(_ string, times int) bool { return times == 0 })
	if !maps.Equal(counts, result.counts) {
		p.noteMovement(r)
	}
	result.counts = counts
}

// noteMovement takes a change in a probe. A look that follows a write at once only confirms that write.
func (p *Prober) noteMovement(r *ledger.Records) {
	silence := p.at.Sub(r.Moved)
	if silence <= 0 {
		return
	}
	followsWrite := p.previous.Before(r.Moved)
	if followsWrite && silence < timing.SurveyEvery {
		return
	}
	if p.Course.Stage == history.Baseline {
		p.Profile.Outside = max(p.Profile.Outside, silence)
	}
	r.Moved = p.at
}

// rows runs a probe, which may call the program.
func (p *Prober) rows(ctx context.Context, query scenario.Probe) ([]string, error) {
	p.Ledger.With(func(r *ledger.Records) {
		r.Looking(query.Kind == scenario.ProbeHTTP || query.Kind == scenario.ProbeCommand)
	})
	defer p.Ledger.With(func(r *ledger.Records) { r.Looking(false) })
	defer func(began time.Time) { p.reading += timing.Since(p.Clock, began) }(p.Clock.Now())
	rows, err := p.Read(ctx, query)
	if !p.Proven || slices.Contains(p.Test.Invariants, query.Text) {
		return rows, err
	}
	if empty := errors.Is(err, probe.ErrNothingYet) || !p.Ledger.HasMessages(); empty {
		return rows, nil
	}
	return rows, err
}

// LookAfterSkips reads the probes if time has skipped since the latest look.
func (p *Prober) LookAfterSkips(ctx context.Context) {
	if p.Course.Ahead > p.looked.Ahead {
		p.Look(ctx)
	}
}

// published counts each message once about which the program has published. The judge counts the
// events by destination.
func published(r *ledger.Records) history.Counts {
	counts := history.Counts{}
	for _, m := range ledger.MessagesOf(r.Trials) {
		if slices.ContainsFunc(m.Published, func(p history.Publication) bool { return !p.Returned }) {
			counts[m.Number] = 1
		}
	}
	return counts
}

// LookAtLast reads the probes for the verdict.
func (p *Prober) LookAtLast(ctx context.Context) error {
	p.Look(ctx)
	if p.Current() {
		return nil
	}
	return p.LookStopped(ctx)
}

// LookStopped reads the probes while the program is down, because the program may lock its database.
func (p *Prober) LookStopped(ctx context.Context) error {
	if err := p.StopProgram(ctx); err != nil {
		return err
	}
	p.Look(ctx)
	switch err := p.Err(); {
	case err == nil:
		p.Profile.Guesses.Exclusive = true
	case p.Course.Stuck: // the stuck program is the finding
	case p.Broken():
		return history.Obstacle{Err: err}
	default:
		return history.Obstaclef("%w (is it spelt right?)", err)
	}
	return nil
}

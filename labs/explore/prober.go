package explore

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/gate/mock"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/probe"
)

// probeResult is the latest result of a probe.
type probeResult struct {
	probe   labs.Probe
	counts  history.Counts
	expired history.Counts // the rows that have vanished while time skipped; counts still has them
	wiped   bool           // rows have vanished too early for that
	rows    []string
	err     error // counts and rows are then from an earlier look
}

// prober reads the probes, and keeps each look.
type prober struct {
	*shared
	supervisor *supervisor
	auditor    *auditor
	read       func(context.Context, labs.Probe) ([]string, error)
	check      func(context.Context, labs.Probe) error
	results    []*probeResult
	scouts     bool // there is no probe yet, so any trace of a message counts
	looks      []history.Look
	shown      history.Counts // for each message, the lowest count of all probes
	begun      history.Counts // the highest count
	at         time.Time      // when the latest look began
	previous   time.Time      // when the look before it began
	took       time.Duration
	reading    time.Duration // in all looks
	looked     epoch
	stages     map[int]stage // by the number of finished parts
}

// lookEarly refuses a probe that can never work. The program must have started, because the program
// may create its database or start its server.
func (p *prober) lookEarly(ctx context.Context) error {
	for _, result := range p.results {
		if p.check == nil {
			break
		}
		if err := p.check(ctx, result.probe); err != nil {
			return history.Obstacle{Err: err}
		}
	}
	return nil
}

// look reads all probes.
func (p *prober) look(ctx context.Context) {
	p.previous, p.at = p.at, p.clock.Now()
	if p.profile.Guesses.Exclusive && !p.supervisor.program.Ended() {
		return
	}
	// A row that vanishes while only time passes has met its time to live.
	var agedSince time.Time
	now := p.epoch()
	if now.ahead > p.looked.ahead && now.strike == p.looked.strike {
		agedSince = p.previous
	}
	p.looked = now
	for i, result := range p.results {
		p.looks = append(p.looks, p.lookAt(ctx, i, result, agedSince))
	}
	p.took, p.shown = p.since(p.at), history.Counts{}
	p.begun = p.auditor.begun()
	p.ledger.With(p.matchStages)
	for _, result := range p.results {
		for number, times := range result.counts {
			p.begun[number] = max(p.begun[number], times)
		}
	}
	for number, times := range p.results[0].counts {
		for _, other := range p.results[1:] {
			times = min(times, other.counts[number])
		}
		p.shown[number] = times
	}
}

func (p *prober) lookAt(ctx context.Context, index int, result *probeResult, agedSince time.Time) history.Look {
	look := history.Look{Time: p.at, Probe: index}
	count := published
	switch {
	case p.scouts:
		count = (*ledger.Records).Touched
	case result.probe.Kind == labs.ProbeState:
		if count, agedSince = p.auditor.times, (time.Time{}); p.auditor.hasRows() {
			p.auditor.look(ctx, false)
		}
	case result.probe.Kind != labs.ProbeSent:
		rows, err := p.rows(ctx, result.probe)
		if allExpired := len(result.counts) > 0 && (!agedSince.IsZero() || len(result.expired) > 0); allExpired && errors.Is(err, probe.ErrNothingYet) {
			err = nil
		}
		if result.err, look.Failed = err, err != nil; look.Failed {
			return look
		}
		if result.probe.Kind == labs.ProbeMock {
			rows = p.mockEffects(ctx, index, rows)
		}
		result.rows = rows
		count = func(r *ledger.Records) history.Counts { return r.Matcher.Count(rows) }
	}
	p.ledger.With(func(r *ledger.Records) { look.Changed = p.update(r, result, count(r), agedSince) })
	return look
}

// update keeps the new counts of a probe, and returns those that have changed.
func (p *prober) update(r *ledger.Records, result *probeResult, counts history.Counts, agedSince time.Time) (changed history.Counts) {
	first := r.Trials[0].Messages
	ages := len(first) > 0 && counts[first[0].Number] == 0 // the oldest row expires first
	if kept := p.auditor.retention; len(result.expired) == 0 && kept.wiped(p.course.Ahead, result.counts[kept.latest], counts[kept.latest]) {
		result.wiped = true
	}
	ages = ages && !result.wiped
	counts = result.withExpired(counts, func(number string) bool { return ages && r.Untouched(number, agedSince) })
	changed, result.counts = counts.ChangedSince(result.counts), counts
	// A look that follows a write at once only confirms that write. Any other change is a movement of its own.
	confirms := p.profile.Traced() && p.previous.Before(r.Moved) && p.at.Sub(r.Moved) < timing.SurveyEvery
	if changed != nil && r.Moved.Before(p.at) && !confirms {
		if p.course.Stage == history.Baseline {
			p.profile.Outside = max(p.profile.Outside, p.at.Sub(r.Moved))
		}
		r.Moved = p.at
	}
	return changed
}

// rows runs a probe, which may call the program.
func (p *prober) rows(ctx context.Context, query labs.Probe) ([]string, error) {
	p.ledger.With(func(r *ledger.Records) { r.Looking(query.Kind == labs.ProbeHTTP || query.Kind == labs.ProbeCommand) })
	defer p.ledger.With(func(r *ledger.Records) { r.Looking(false) })
	defer func(began time.Time) { p.reading += p.since(began) }(p.clock.Now())
	return p.read(ctx, query)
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

// lookAfterSkips reads the probes if time has skipped since the latest look.
func (p *prober) lookAfterSkips(ctx context.Context) {
	if p.course.Ahead > p.looked.ahead {
		p.look(ctx)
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

// err returns the error of the latest look. A broken probe comes before a probe that finds nothing yet.
func (p *prober) err() (err error) {
	for _, result := range p.results {
		if result.err != nil && !errors.Is(result.err, probe.ErrNothingYet) {
			return result.err
		}
		err = cmp.Or(err, result.err)
	}
	return err
}

// broken reports whether a probe has failed for another reason than a missing file or table.
func (p *prober) broken() bool { return p.err() != nil && !errors.Is(p.err(), probe.ErrNothingYet) }

// current reports whether the counts follow the running program.
func (p *prober) current() bool { return !p.profile.Guesses.Exclusive && p.err() == nil }

// times returns how often each probe shows a message.
func (p *prober) times(m *ledger.Message) (all []int) {
	for _, result := range p.results {
		all = append(all, result.counts[m.Number])
	}
	return all
}

// rowsOf returns the highest count of a message in the probes that do not list events.
func (p *prober) rowsOf(m *ledger.Message) int {
	return slices.Max(p.times(m)[:len(p.results)-len(p.auditor.test.Events)])
}

func (p *prober) work() ledger.Work {
	return ledger.Work{Profile: p.profile, Shown: p.shown, Begun: p.begun, Blind: p.profile.Guesses.Exclusive || p.broken()}
}

// done reports whether all messages of the trials have their rows and their events.
func (p *prober) done(trials ...*ledger.Trial) bool {
	return ledger.Read(p.ledger, func(*ledger.Records) bool { return p.work().Done(trials) })
}

func (p *prober) state() ledger.State {
	return ledger.Read(p.ledger, func(r *ledger.Records) ledger.State { return r.State(p.work()) })
}

// lookAtLast reads the probes for the verdict.
func (p *prober) lookAtLast(ctx context.Context) error {
	if p.look(ctx); p.current() {
		return nil
	}
	return p.lookStopped(ctx)
}

// order returns for each probe the messages in the order of their first rows. It needs the lock.
func (p *prober) order(r *ledger.Records) (all [][]string) {
	for _, result := range p.results {
		numbers := r.Contact.Announced
		if result.probe.Kind != labs.ProbeSent {
			numbers = r.Matcher.InOrder(result.rows)
		}
		all = append(all, slices.Clone(numbers))
	}
	return all
}

// reads reports whether a probe shows a write to a file or a server. line is the write's general name.
func (p *prober) reads(target, line string) bool {
	return slices.ContainsFunc(p.results, func(result *probeResult) bool { return result.shows(target, line) })
}

// shows is reads for a single probe. The probe of a mock shows only the requests that its filter selects.
func (r *probeResult) shows(target, line string) bool {
	host, filter := strings.TrimPrefix(target, mock.Prefix), r.probe.Target
	return r.probe.Reads(target) && (r.probe.Kind != labs.ProbeMock ||
		mock.Selects(filter, host, "") || mock.Selects(moment.General(filter), "", line))
}

// indirect reports whether the probe is known to read a place that no moment of a line changes.
func (r *probeResult) indirect(l moment.Line) bool {
	known := !slices.Contains([]labs.ProbeKind{labs.ProbeCommand, labs.ProbeHTTP, labs.ProbeSent, labs.ProbeState}, r.probe.Kind)
	return known && !slices.ContainsFunc(l, func(m moment.Moment) bool { return r.probe.Reads(m.Target) })
}

// eventServer returns the server to which the program sends the events of an event probe, or "". A
// probe that names no port stands for the last server that gets a message's number.
func (p *prober) eventServer(probes []history.Probe) (server string) {
	for _, m := range p.profile.One {
		for i, result := range p.results {
			switch line := ledger.EffectOf(m).Name; {
			case m.Verb != moment.Send || !probes[i].Events:
			case result.shows(m.Target, line):
				return m.Target
			case m.Numbers != nil && !p.reads(m.Target, line):
				server = m.Target
			}
		}
	}
	return server
}

// lookStopped reads the probes while the program is down, because the program may lock its database.
func (p *prober) lookStopped(ctx context.Context) error {
	if err := p.supervisor.stop(ctx); err != nil {
		return err
	}
	p.look(ctx)
	switch err := p.err(); {
	case err == nil:
		p.profile.Guesses.Exclusive = true
	case p.course.Stuck: // the stuck program is the finding
	case p.broken():
		return history.Obstacle{Err: err}
	default:
		return obstacle("%w (is it spelt right?)", err)
	}
	return nil
}

// foreignRows returns the rows of a probe that shows no message of the test.
func (p *prober) foreignRows() []string {
	for _, result := range p.results {
		rows := slices.DeleteFunc(slices.Clone(result.rows), func(row string) bool { return row == "" })
		if len(result.counts) == 0 && len(rows) > 0 {
			return rows
		}
	}
	return nil
}

package explore

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// recorder turns the state of a test into values that no longer change.
type recorder struct {
	*shared
	supervisor *supervisor
	prober     *prober
	books      *books
	setup      history.Setup
	judge      Judge
	fence      Fence
	ordered    bool // the order of the messages matters
}

// history returns the evidence so far. The timelines are left to result.
func (rec *recorder) history() *history.History {
	h := &history.History{
		Schema:  history.Schema,
		Setup:   rec.setup,
		Profile: *rec.profile,
		Course:  *rec.course,
		State:   rec.prober.auditor.state(),
		Looks:   slices.Clip(rec.prober.looks),
	}
	h.Setup.Probes = slices.Clone(h.Setup.Probes)
	for i, result := range rec.prober.results {
		h.Setup.Probes[i].Indirect = result.indirect(rec.profile.One)
	}
	if rec.fence != nil {
		h.Course.Refused = rec.fence.Refused()
	}
	rec.ledger.With(func(r *ledger.Records) {
		h.Profile.Process.Transacts, h.Course.Others = r.Contact.Transacts, r.Contact.Others
		for _, i := range r.Instances {
			if paths := i.Process.Mapped(); len(paths) > 0 {
				h.Profile.Process.Mapped = cmp.Or(h.Profile.Process.Mapped, paths[0])
			}
		}
		for _, t := range r.Trials {
			trial := t.Trial
			trial.Unmarked, trial.Timeline = maps.Clone(t.Unmarked), history.Timeline{}
			if len(rec.setup.Choice.Accept) > 0 {
				trial.Peers = plan.Peers(rec.profile, &trial, t.Line)
			}
			h.Trials = append(h.Trials, trial)
		}
		rec.books.complete(h)
		if h.Course.Stage == history.Complete {
			rec.compareEvents(r, &h.State)
		}
		if rec.ordered {
			h.Order = rec.prober.order(r)
		}
		h.Profile.Subscription.Filters = slices.Clone(r.Contact.Filters)
		effects := rec.usualEffects(r.Trials[0].Messages)
		for _, m := range ledger.MessagesOf(r.Trials) {
			h.Messages = append(h.Messages, rec.message(r, m, effects))
		}
	})
	if h.Course.Stage == history.Complete && !h.Setup.Replay {
		h.Course.Untried = plan.Untried(&h.Profile, h.Trials)
	}
	return h
}

// message returns the evidence about a message. effects holds the writes that the message should have got.
func (rec *recorder) message(r *ledger.Records, m *ledger.Message, effects []ledger.Effect) history.Message {
	message := m.Message
	message.Halfway = m.Halfway || m.Midway()
	message.Published, message.Unsent = slices.Clone(m.Published), slices.Clone(m.Unsent)
	message.Work.Posts = slices.DeleteFunc(slices.Clone(m.Work.Posts), func(p history.Post) bool {
		return rec.ignores(p.Server)
	})
	for i, p := range message.Work.Posts {
		message.Work.Posts[i].Probed = rec.prober.reads(p.Server, p.Line)
	}
	for _, e := range effects {
		if !m.Effects()[e] {
			message.Work.Missed = append(message.Work.Missed, e.Name)
		}
	}
	message.Work.Concluded = m.Concluded(rec.profile.One)
	message.Place, _ = rec.locate(r, m)
	rec.prober.auditor.complete(&message, m, rec.prober.work().Finished(m))
	return message
}

// ignores reports whether the writes to a file or a server are no effects of a message.
func (rec *recorder) ignores(target string) bool {
	bookkeeping := rec.profile.Bookkeeping(moment.Moment{Verb: moment.Send, Target: target})
	return bookkeeping || rec.ledger.Ignores(target) || rec.prober.auditor.test.Exempts(target)
}

// usualEffects returns the writes that every message of the baseline run has got, and that no probe reads.
func (rec *recorder) usualEffects(baseline []*ledger.Message) (effects []ledger.Effect) {
	inBatch := map[ledger.Effect]int{}
	for _, m := range rec.profile.Many {
		inBatch[ledger.EffectOf(m)]++
	}
	for _, m := range rec.profile.One {
		e := ledger.EffectOf(m)
		lacks := func(o *ledger.Message) bool { return !o.Effects()[e] }
		byChance := m.Encrypted > 0 && inBatch[e] < timing.Several // a timer's request mentions no message either
		exempt := rec.prober.reads(e.Target, e.Name) || rec.ignores(e.Target) || rec.prober.auditor.covers(e.Target)
		if !byChance && !exempt && !slices.Contains(effects, e) && !slices.ContainsFunc(baseline, lacks) {
			effects = append(effects, e)
		}
	}
	return effects
}

// result completes a history with the parts that the judge does not read. The program must have ended.
func (rec *recorder) result(h *history.History, clues Clues) *Result {
	result := &Result{History: h, Clues: clues}
	h.Course.Ended, h.Path = rec.clock.Now(), plan.Path(&h.Profile, h.Trials)
	h.Course.Spent = rec.prober.spent()
	h.Profile.Process.Stubborn = rec.profile.Process.Stubborn
	rec.ledger.With(func(r *ledger.Records) {
		h.Course.Remark = r.Contact.Remark
		h.Course.Starts, result.evidence.Leads = len(r.Instances), r.Leads
		for i, t := range r.Trials[:len(h.Trials)] {
			h.Trials[i].Timeline = t.Timeline
			rec.hideTimeline(&t.Timeline)
			h.Profile.Noise = units.Noise(slices.Concat(h.Profile.Noise, t.Line, t.Recovery), r.Matters)
			result.Output = append(result.Output, t.Output)
		}
		for _, m := range r.Trials[0].Messages {
			result.evidence.Numbers = append(result.evidence.Numbers, m.Number)
		}
		if r.Latest() != nil {
			h.Course.Unconnected = rec.supervisor.launcher.Accepted() == 0
			h.Course.Foreign = clues.foreign
		}
	})
	rec.addAftermath(h)
	return result
}

// hideTimeline also hides the texts that were written before they were known, as in a new version of an older file.
func (rec *recorder) hideTimeline(t *history.Timeline) {
	for _, m := range t.Moments {
		for i, d := range m.Details {
			if place, data, hasData := strings.Cut(d.Value, ": "); hasData && strings.HasPrefix(place, "write ") {
				m.Details[i].Value = place + ": " + rec.older.Hide(data)
			}
		}
	}
}

// clues returns the clues to a failed set-up. Call clues before the program's last shutdown, whose
// output would hide the cause.
func (rec *recorder) clues() (c Clues) {
	const lastWords = 5 // lines
	s := rec.supervisor
	rec.ledger.With(func(r *ledger.Records) {
		if r.Latest() == nil {
			return
		}
		c = Clues{
			LastWords: rec.lastLines(r.Latest(), lastWords), Exits: s.exits, Exit: s.lastEnd,
			Denied: s.launcher.Denied(), Sought: s.launcher.Sought(), foreign: s.launcher.Foreign(),
		}
		// mqlab has removed the obstacles of earlier starts, such as a missing queue.
		starts := r.Instances[max(0, slices.IndexFunc(r.Instances, func(i *ledger.Instance) bool { return i.Ready })):]
		if all := rec.errorsOf(starts[:min(len(starts), timing.FutileStarts)]); all != nil {
			c.Errors = slices.Compact([]string{all[0], all[len(all)-1]})
		}
		if err := s.launcher.Unmocked(); err != nil {
			c.Unmocked = err.Error()
		}
	})
	if rows := rec.prober.foreignRows(); rows != nil {
		c.Rows, c.Row = len(rows), rows[0]
	}
	return c
}

// soFar returns the provisional finding of a trial, with its evidence.
func (rec *recorder) soFar(t *ledger.Trial) Progress {
	p := Progress{Phase: Injected, Number: t.Index, Finding: rec.judge(rec.history())[t.Index]}
	rec.ledger.With(func(*ledger.Records) {
		p.Trial, p.Output = new(t.Trial), map[string]*launch.Tail{}
		p.Trial.Unmarked, p.Trial.Timeline.Moments = nil, slices.Clone(t.Timeline.Moments)
		for step, tail := range t.Output {
			p.Output[step] = new(slices.Clone(*tail))
		}
	})
	if !rec.prober.current() { // the probes say nothing while the program runs
		p.Finding = evidence.Finding{Fault: t.Fault.Name}
	}
	return p
}

// Package record turns the state of a test into a history, whose values no longer change.
package record

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/inplace/state"
	"github.com/mqlab/mqlab/labs/internal/run/clock"
	"github.com/mqlab/mqlab/labs/internal/run/output"
	"github.com/mqlab/mqlab/labs/internal/run/progress"
	"github.com/mqlab/mqlab/labs/internal/run/read"
)

// Recorder collects the evidence of the other parts.
type Recorder struct {
	Judge    func(*history.History) []evidence.Finding
	Fence    clock.Fence // may be nil
	Test     *labs.Test
	Setup    *history.Setup
	Profile  *history.Profile
	Course   *history.Course
	Ledger   *ledger.Ledger
	Source   sources.Source
	Prober   *state.Prober
	Comparer *state.Comparer
	Totals   *state.Totals
	Hide     output.Filter
}

// Findings judges the evidence so far.
func (rec *Recorder) Findings() []evidence.Finding { return rec.Judge(rec.History()) }

// History returns the evidence so far. The timelines are left to Finish.
func (rec *Recorder) History() *history.History {
	h := &history.History{
		Schema:  history.Schema,
		Setup:   *rec.Setup,
		Profile: *rec.Profile,
		Course:  *rec.Course,
		State:   rec.Comparer.Account(),
	}
	if rec.Fence != nil {
		h.Course.Refused = rec.Fence.Refused()
	}
	complete := h.Course.Stage == history.Complete
	rec.Ledger.With(func(r *ledger.Records) {
		addContact(h, r)
		for _, t := range r.Trials {
			h.Trials = append(h.Trials, rec.trial(t))
		}
		rec.Prober.Complete(h, r)
		rec.Totals.Complete(h)
		if complete {
			rec.compareEvents(r, &h.State)
		}
		effects := rec.usualEffects(r.Trials[0].Messages)
		for _, m := range ledger.MessagesOf(r.Trials) {
			h.Messages = append(h.Messages, rec.message(r, m, effects))
		}
	})
	if complete && !h.Setup.Replay {
		h.Course.Untried = plan.Untried(&h.Profile, h.Trials)
	}
	return h
}

func addContact(h *history.History, r *ledger.Records) {
	h.Profile.Process.Transacts, h.Course.Others = r.Contact.Transacts, r.Contact.Others
	h.Profile.Subscription.Filters = slices.Clone(r.Contact.Filters)
	for _, i := range r.Instances {
		if paths := i.Process.Mapped(); len(paths) > 0 {
			h.Profile.Process.Mapped = cmp.Or(h.Profile.Process.Mapped, paths[0])
		}
	}
}

func (rec *Recorder) trial(t *ledger.Trial) history.Trial {
	trial := t.Trial
	trial.Unmarked, trial.Timeline = maps.Clone(t.Unmarked), history.Timeline{}
	if len(rec.Setup.Choice.Accept) > 0 {
		trial.Peers = plan.Peers(rec.Profile, &trial, t.Line)
	}
	return trial
}

// message returns the evidence about a message. effects holds the writes that the message should have got.
func (rec *Recorder) message(r *ledger.Records, m *ledger.Message, effects []ledger.Effect) history.Message {
	message := m.Message
	message.Halfway = m.Halfway || m.Midway()
	message.Published, message.Unsent = slices.Clone(m.Published), slices.Clone(m.Unsent)
	message.Work.Posts = slices.DeleteFunc(slices.Clone(m.Work.Posts), func(p history.Post) bool {
		return rec.ignores(p.Server)
	})
	for i, p := range message.Work.Posts {
		message.Work.Posts[i].Probed = rec.Prober.Reads(p.Server, p.Line)
	}
	for _, e := range effects {
		if !m.Effects()[e] {
			message.Work.Missed = append(message.Work.Missed, e.Name)
		}
	}
	message.Work.Concluded = m.Concluded(rec.Profile.One)
	message.Place, _ = rec.Source.Locate(read.Trace(r, rec.Profile, m))
	rec.Comparer.Complete(&message, m, rec.Prober.Finished(m))
	return message
}

// PlaceOf returns where an unfinished message has been seen, such as a queue or a table of dead letters.
func (rec *Recorder) PlaceOf(r *ledger.Records, m *ledger.Message) history.Place {
	return rec.message(r, m, nil).Place
}

// ignores reports whether the writes to a file or a server are not effects of a message.
func (rec *Recorder) ignores(target string) bool {
	if rec.Profile.Bookkeeping(moment.Moment{Verb: moment.Send, Target: target}) {
		return true
	}
	return rec.Test.Ignores(target) || rec.Test.Exempts(target)
}

// usualEffects returns the writes that every message of the baseline run has got, and that no probe reads.
func (rec *Recorder) usualEffects(baseline []*ledger.Message) (effects []ledger.Effect) {
	inBatch := map[ledger.Effect]int{}
	for _, m := range rec.Profile.Many {
		inBatch[ledger.EffectOf(m)]++
	}
	for _, m := range rec.Profile.One {
		e := ledger.EffectOf(m)
		lacks := func(o *ledger.Message) bool { return !o.Effects()[e] }
		switch {
		case slices.Contains(effects, e), slices.ContainsFunc(baseline, lacks):
		case m.Encrypted > 0 && inBatch[e] < timing.Several: // a timer's request mentions no message either
		case rec.Prober.Reads(e.Target, e.Name), rec.ignores(e.Target), rec.Comparer.Covers(e.Target):
		default:
			effects = append(effects, e)
		}
	}
	return effects
}

// Finish completes a history with the parts that the judge does not read, and returns the output of each trial. The
// program must have ended.
func (rec *Recorder) Finish(h *history.History, now time.Time) (outputs []map[string]*launch.Tail) {
	h.Course.Ended, h.Path = now, plan.Path(&h.Profile, h.Trials)
	h.Profile.Process.Stubborn = rec.Profile.Process.Stubborn
	spent := history.Spent{Looks: rec.Prober.Reading()}
	rec.Ledger.With(func(r *ledger.Records) {
		h.Course.Remark, h.Course.Starts = r.Contact.Remark, len(r.Instances)
		spent.Starts, spent.Work = r.Starting(), r.Effort.Sum
		for i, t := range r.Trials[:len(h.Trials)] {
			h.Trials[i].Timeline = t.Timeline
			rec.Hide.Timeline(&t.Timeline)
			h.Profile.Noise = units.Noise(slices.Concat(h.Profile.Noise, t.Line, t.Recovery), r.Matters)
			outputs = append(outputs, t.Output)
		}
	})
	// The program may work during a look or beside a start, so the waits are what is left.
	spent.Waits = max(0, now.Sub(h.Course.Started)-spent.Starts-spent.Work-spent.Looks)
	h.Course.Spent = spent
	rec.addRecoveries(h)
	return outputs
}

// SoFar returns the provisional finding of a trial, with its evidence.
func (rec *Recorder) SoFar(t *ledger.Trial) progress.Progress {
	p := progress.Progress{Phase: progress.Injected, Number: t.Index, Finding: rec.Findings()[t.Index]}
	rec.Ledger.With(func(*ledger.Records) {
		p.Trial, p.Output = new(t.Trial), map[string]*launch.Tail{}
		p.Trial.Unmarked, p.Trial.Timeline.Moments = nil, slices.Clone(t.Timeline.Moments)
		for step, tail := range t.Output {
			p.Output[step] = new(slices.Clone(*tail))
		}
	})
	if !rec.Prober.Current() { // the probes say nothing while the program runs
		p.Finding = evidence.Finding{Fault: t.Fault.Name}
	}
	return p
}

package explore

import (
	"cmp"
	"maps"
	"slices"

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
	setup      history.Setup
	judge      Judge
	ordered    bool // the order of the messages matters
}

// history returns the evidence so far. The timelines are left to result.
func (rec *recorder) history() *history.History {
	h := &history.History{
		Schema:  history.Schema,
		Setup:   rec.setup,
		Profile: *rec.profile,
		Course:  *rec.course,
		Looks:   slices.Clip(rec.prober.looks),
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
			h.Trials = append(h.Trials, trial)
		}
		if rec.ordered {
			h.Order = rec.prober.order(r)
		}
		h.Profile.Subscription.Filters = slices.Clone(r.Contact.Filters)
		h.Profile.Probed = slices.DeleteFunc(plan.Servers(rec.profile), func(s string) bool { return !rec.prober.reads(s) })
		effects := rec.usualEffects(r.Trials[0].Messages)
		for _, m := range ledger.MessagesOf(r.Trials) {
			message := m.Message
			message.Published, message.Unsent = slices.Clone(m.Published), slices.Clone(m.Unsent)
			message.Work.Posts = slices.DeleteFunc(slices.Clone(m.Work.Posts), func(p history.Post) bool {
				return rec.ledger.Ignores(p.Server)
			})
			for _, e := range effects {
				if !m.Effects()[e] {
					message.Work.Missed = append(message.Work.Missed, e.Name)
				}
			}
			message.Place, _ = rec.locate(r, m)
			h.Messages = append(h.Messages, message)
		}
	})
	return h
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
		exempt := rec.prober.reads(e.Target) || rec.ledger.Ignores(e.Target)
		if !byChance && !exempt && !slices.Contains(effects, e) && !slices.ContainsFunc(baseline, lacks) {
			effects = append(effects, e)
		}
	}
	return effects
}

// result completes a history with the parts that the judge does not read. The program must have ended.
func (rec *recorder) result(h *history.History) *Result {
	const lastWords = 5 // lines
	result := &Result{History: h}
	h.Course.Ended, h.Path = rec.clock.Now(), plan.Path(&h.Profile, h.Trials)
	h.Profile.Process.Stubborn = rec.profile.Process.Stubborn
	rec.ledger.With(func(r *ledger.Records) {
		h.Course.Starts = len(r.Instances)
		for i, t := range r.Trials[:len(h.Trials)] {
			h.Trials[i].Timeline = t.Timeline
			result.Output = append(result.Output, t.Output)
		}
		if program := r.Latest(); program != nil {
			h.Course.Unconnected = rec.supervisor.launcher.Accepted() == 0
			h.Course.Foreign = rec.supervisor.launcher.Foreign()
			result.Clues = Clues{LastWords: rec.lastLines(program, lastWords), Denied: rec.supervisor.launcher.Denied()}
		}
	})
	if rows := rec.prober.foreignRows(); rows != nil {
		result.Clues.Rows, result.Clues.Row = len(rows), rows[0]
	}
	return result
}

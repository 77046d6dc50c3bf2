package run

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/run/output"
	"github.com/mqlab/mqlab/servicetest/run/probes"
	"github.com/mqlab/mqlab/servicetest/sources"
)

// This part of the package turns the state of a test into a history, whose values no longer change.

// Recorder collects the evidence of the other parts.
type Recorder struct {
	Fence      clock.Fence // may be nil
	Test       *scenario.Test
	Setup      *history.Setup
	Profile    *history.Profile
	Course     *history.Course
	Ledger     *ledger.Ledger
	Source     sources.Source
	Prober     *probes.Prober
	Invariants *probes.Invariants
	Hide       output.Filter
}

// History returns the evidence so far. The timelines are left to Finish.
func (rec *Recorder) History() *history.History {
	h := &history.History{
		Schema:  history.Schema,
		Setup:   *rec.Setup,
		Profile: *rec.Profile,
		Course:  *rec.Course,
	}
	if rec.Fence != nil {
		h.Course.Refused = rec.Fence.Refused()
	}
	rec.Ledger.With(func(r *ledger.Records) {
		addContact(h, r)
		for _, t := range r.Trials {
			h.Trials = append(h.Trials, rec.trial(t))
		}
		rec.Prober.Complete(h, r)
		rec.Invariants.Complete(h)
		for _, m := range ledger.MessagesOf(r.Trials) {
			h.Messages = append(h.Messages, rec.message(r, m))
		}
	})
	return h
}

func addContact(h *history.History, r *ledger.Records) {
	h.Profile.Process.Transacts, h.Course.Others = r.Contact.Transacts, r.Contact.Others
	h.Course.Subscriptions = history.Subscriptions{}
	for name := range r.Contact.Handlers {
		h.Course.Subscriptions[name] = r.Contact.Fed[name] || h.Profile.Source.Is(name)
	}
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
	if kind := t.FaultKind(); t.Before != nil && (kind == fault.FailWrite || kind == fault.Cut) {
		trial.Sequel = plan.SequelOf(rec.Profile, *t.Before, t.Recovery, struckNumber(t))
	}
	if len(rec.Setup.Choice.Accept) > 0 {
		trial.Peers = plan.Peers(rec.Profile, &trial, t.Line)
	}
	return trial
}

// struckNumber returns the message at which a fault was aimed, or "" if it had several.
func struckNumber(t *ledger.Trial) string {
	if t.Fault.Messages > 1 || t.Fed >= len(t.Messages) {
		return ""
	}
	return t.Messages[t.Fed].Number
}

// message returns the evidence about a message.
func (rec *Recorder) message(r *ledger.Records, m *ledger.Message) history.Message {
	message := m.Message
	message.Halfway, message.Undone = m.Midway(), !rec.Prober.HasFootprint(m)
	message.Published, message.Unsent = slices.Clone(m.Published), slices.Clone(m.Unsent)
	message.Work.Posts = slices.DeleteFunc(slices.Clone(m.Work.Posts), func(p history.Post) bool {
		return rec.Ignores(p.Server)
	})
	for i, p := range message.Work.Posts {
		message.Work.Posts[i].Probed = rec.Prober.Reads(p.Server, p.Line)
	}
	message.Work.Concluded = m.Concluded(rec.Profile.One)
	message.Place, _ = rec.Source.Locate(ledger.Trace(r, rec.Profile, m))
	return message
}

// Ignores reports whether the writes to a file or a server are not effects of a message.
func (rec *Recorder) Ignores(target string) bool {
	if rec.Profile.Bookkeeping(moment.Moment{Verb: moment.Send, Target: target}) {
		return true
	}
	return rec.Test.Ignores(target) || rec.Test.Exempts(target)
}

// Finish completes a history with the parts that the judge does not read, and returns the output of each trial. The
// program must rest or have ended. looks is the time of all looks.
func (rec *Recorder) Finish(h *history.History, now time.Time, looks time.Duration) (outputs []map[string]*launch.Tail) {
	h.Course.Ended, h.Path = now, plan.Path(&h.Profile, h.Trials)
	h.Profile.Process.Stubborn = rec.Profile.Process.Stubborn
	spent := history.Spent{Looks: looks}
	rec.Ledger.With(func(r *ledger.Records) {
		h.Course.Remark, h.Course.Starts = r.Contact.Remark, len(r.Instances)
		spent.Starts, spent.Work = r.Starting(), r.Effort.Sum
		for i, t := range r.Trials[:len(h.Trials)] {
			h.Trials[i].Timeline = cloneTimeline(t.Timeline)
			rec.Hide.Timeline(&h.Trials[i].Timeline)
			h.Profile.Noise = units.Noise(slices.Concat(h.Profile.Noise, t.Line, t.Recovery), r.Matters)
			outputs = append(outputs, rec.Hide.Output(t.Output))
		}
	})
	// The program may work during a look or beside a start, so the waits are what is left.
	spent.Waits = max(0, now.Sub(h.Course.Started)-spent.Starts-spent.Work-spent.Looks)
	h.Course.Spent = spent
	return outputs
}

func cloneTimeline(t history.Timeline) history.Timeline {
	t.Moments = slices.Clone(t.Moments)
	for i := range t.Moments {
		t.Moments[i].Details = slices.Clone(t.Moments[i].Details)
	}
	return t
}

// CloneOutput returns a copy of a trial's output.
func CloneOutput(output map[string]*launch.Tail) map[string]*launch.Tail {
	clone := map[string]*launch.Tail{}
	for step, tail := range output {
		clone[step] = new(slices.Clone(*tail))
	}
	return clone
}

package explore

import (
	"bytes"
	"context"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// consumerMode is the mode of a program that reads a queue or a topic. The other modes build on it.
type consumerMode struct{}

func (consumerMode) readiness(source string, _ time.Duration) (done, hint string, guessAfter time.Duration) {
	return "subscribed to " + source, "check the name, or ", timing.GuessAfter
}

func (consumerMode) equip(context.Context, *supervisor, *launch.Options, ledger.Watcher) error {
	return nil
}

func (consumerMode) meet(ctx context.Context, p *profiler, w timing.Window) (timing.Window, error) {
	first := w
	first.Missing = w.Complete // the batch waits for late work
	line, err := p.open(ctx, first)
	if i := slices.IndexFunc(line, moment.Moment.Works); i > 0 {
		p.profile.Cold = line[i].Time.Sub(line[0].Time)
	}
	return w, err
}

func (consumerMode) observeAgain(ctx context.Context, p *profiler, w timing.Window) error {
	return p.observe(ctx, w)
}

func (consumerMode) measure(p *profiler, r *ledger.Records, _ int) { p.measureLags(r) }

func (consumerMode) measureOne(*profiler) {}

func (consumerMode) prepare(context.Context, *feeder, *ledger.Trial, int) (bool, error) {
	return false, nil
}

// sendBatch sends the messages that a fault begins with.
func (consumerMode) sendBatch(ctx context.Context, f *feeder, t *ledger.Trial, count int) (err error) {
	for i := 0; i < count && err == nil; i++ {
		switch spoils := t.FaultKind().Spoils(); {
		case spoils && i == count/2:
			err = f.sendSpoiled(ctx, t)
		case t.Fault.Together, spoils: // the others must wait behind the bad message
			err = f.send(ctx, t, 0)
		default:
			err = f.send(ctx, t, plan.Lane(f.profile, i))
		}
	}
	return err
}

// sendTruncated sends the first half of a body. The body of the user's command is known from a delivery.
func (consumerMode) sendTruncated(ctx context.Context, f *feeder, _ *ledger.Trial, m *ledger.Message) error {
	byCommand := f.scenario.Send != ""
	f.ledger.With(func(r *ledger.Records) {
		body := m.Parcel.Body
		if model := r.Trials[0].Messages[0]; byCommand {
			body = bytes.ReplaceAll(model.Body(), []byte(model.Number), []byte(m.Number))
		}
		m.Truncate(body)
	})
	p := parcelOf(m)
	p.Raw = byCommand
	return f.dispatch(ctx, m, p)
}

func (consumerMode) busy(ctx context.Context, w *wait, st ledger.State) (bool, error) {
	if err := w.keepRunning(ctx, st); err != nil {
		return false, err
	}
	w.hurryGroup(ctx, st)
	return w.pending(ctx, st)
}

func (consumerMode) resting(ctx context.Context, w *wait, st ledger.State) bool {
	return w.resting(ctx, st, w.window, w.hurry)
}

func (consumerMode) rested(context.Context, *wait, ledger.State) (bool, *history.Stall, error) {
	return true, nil, nil
}

func (consumerMode) stop(ctx context.Context, wr *waiter) error { return wr.supervisor.stop(ctx) }

func (consumerMode) realTime(s *skipper, r *ledger.Records) string {
	if s.profile.Source.ChecksTime && r.Contact.Published {
		return dependsOn(foreignBroker)
	}
	return dependsOn(r.Clocks.Foreign())
}

func (consumerMode) stride(p *history.Profile, passed time.Duration) time.Duration {
	return timing.Stride(p, passed)
}

func (consumerMode) ownClock() bool { return true }

func (consumerMode) resume(ctx context.Context, a *attempt) error {
	if err := a.feeder.send(ctx, a.trial, make([]int, a.trial.Fault.Meanwhile)...); err != nil || a.trial.Stall != nil {
		return err
	}
	return a.recover(ctx)
}

func (consumerMode) stalled(context.Context, *attempt, timing.Window) error { return nil }

// prove ends a fault by showing that the program still takes new work. A program that can never start again
// would otherwise pass if the fault came after the work of its own message.
func (consumerMode) prove(ctx context.Context, a *attempt) (err error) {
	t := a.trial
	if t.Stall != nil || !a.struck(t) || a.proved() {
		return nil
	}
	a.ledger.With((*ledger.Records).DisarmSecondKill)
	recovery := ledger.Read(a.ledger, func(*ledger.Records) int { return len(t.Recovery) })
	if err = a.feeder.send(ctx, t, 0); err == nil {
		t.Stall, err = a.waiter.await(ctx, timing.FollowUp(a.profile), &ledger.Trial{Messages: t.Messages[len(t.Messages)-1:]})
	}
	a.ledger.With(func(*ledger.Records) { t.Recovery = t.Recovery[:recovery] }) // the rest is the new message's
	return err
}

func (consumerMode) admitted(_ context.Context, a overlap) bool {
	return ledger.Read(a.ledger, func(r *ledger.Records) bool { return r.Latest().Ready })
}

func (consumerMode) part(ctx context.Context, a overlap, w timing.Window) error {
	_, err := a.waiter.await(ctx, w, a.trial)
	return err
}

func (consumerMode) dismiss(ctx context.Context, a overlap, grace time.Duration) error {
	s := a.supervisor
	if s.other != nil {
		s.finish(ctx, s.other, grace)
	}
	if a.profile.Source.Commits && !a.profile.Traced() { // without tracing, the tap keeps a single list of members
		s.other = nil
		return s.stop(ctx)
	}
	return nil
}

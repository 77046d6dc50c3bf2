package explore

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/sources"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/probe"
)

// feeder gives the program new messages.
type feeder struct {
	*shared
	waiter   *waiter
	cycler   *cycler
	scenario *labs.Scenario
	reserve  func(count int64) (int64, error)
	sentWord history.Word
	took     time.Duration // to send the latest message
	seeded   func()        // is called between a seed and its message; may be nil
	oneLane  bool          // all messages go to the first partition
}

// feed arms a trial's fault and hands the program new messages all at once. It returns when the
// fault has struck or the program is at rest.
func (f *feeder) feed(ctx context.Context, t *ledger.Trial, count int, w timing.Window) error {
	atOnce, every := count, t.Fault.Every.Std()
	inTurn, err := f.mode.prepare(ctx, f, t, count)
	if err != nil {
		return err
	}
	if every > 0 || inTurn {
		atOnce = 1
	}
	release := ledger.Read(f.ledger, func(r *ledger.Records) func() { return r.Arm(t, atOnce, f.profile) })
	defer f.ledger.With((*ledger.Records).Disarm)
	if inTurn || t.Kind == "" && count > timing.Several { // the program works while the rest of a sample is sent
		release()
	}
	err = f.mode.sendBatch(ctx, f, t, atOnce)
	release()
	if err == nil {
		err = f.sendRest(ctx, t, count-atOnce, inTurn && every == 0)
	}
	if err == nil && t.Stall == nil {
		t.Stall, err = f.waiter.await(ctx, w, t)
	}
	if err == nil && f.struck(t) && t.FaultKind().Interrupts() {
		err = f.cycler.flush(ctx, t.Messages...)
	}
	return err
}

// sendRest sends messages one by one until the fault strikes. inTurn makes each request wait for
// the end of the previous request.
func (f *feeder) sendRest(ctx context.Context, t *ledger.Trial, count int, inTurn bool) (err error) {
	struck := func() bool { return f.struck(t) }
	for ; count > 0 && err == nil && t.Stall == nil; count-- {
		if inTurn {
			t.Stall, err = f.waiter.await(ctx, timing.Window{Prompt: true}, t)
		}
		if err != nil || t.Stall != nil || f.refusal(t) != "" || timing.Until(ctx, f.clock, t.Fault.Every.Std(), struck) {
			break
		}
		err = f.send(ctx, t, 0)
	}
	return err
}

// refusal returns why a request of the latest sample of the baseline run has failed, or "".
func (f *feeder) refusal(t *ledger.Trial) (why string) {
	f.ledger.With(func(*ledger.Records) {
		for _, m := range t.Messages[t.Fed:] {
			if t.Kind == "" && m.Optional {
				why = cmp.Or(why, m.Call.Failure)
			}
		}
	})
	return why
}

// request sends a new request when the program is ready, and returns why the request has failed, or "".
func (f *feeder) request(ctx context.Context, t *ledger.Trial) (failure string, err error) {
	if err = f.mode.sendBatch(ctx, f, t, 1); err == nil && t.Stall == nil {
		t.Stall, err = f.waiter.await(ctx, timing.Window{Prompt: true}, t)
	}
	if err != nil || t.Stall != nil {
		return "", err
	}
	return ledger.Read(f.ledger, func(*ledger.Records) string {
		if m := t.Messages[len(t.Messages)-1]; !m.Call.Answered {
			return m.Call.Failure
		}
		return ""
	}), nil
}

func (s *shared) struck(t *ledger.Trial) bool {
	return ledger.Read(s.ledger, func(*ledger.Records) bool { return t.Struck() })
}

// send sends a new message to each of some partitions.
func (f *feeder) send(ctx context.Context, t *ledger.Trial, lanes ...int) error {
	for _, lane := range lanes {
		m, err := f.add(t, lane)
		if err == nil {
			err = f.dispatch(ctx, m, parcelOf(m))
		}
		if crowded := t.Fault.Messages > 1 && t.Fault.Part <= 1 || t.FaultKind().Doubles && f.struck(t); err == nil && crowded {
			err = f.cycler.flush(ctx, m)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// add makes a new message, which is about to be sent.
func (f *feeder) add(t *ledger.Trial, lane int) (m *ledger.Message, err error) {
	number, err := f.reserve(1)
	if err != nil {
		return nil, err
	}
	if f.oneLane {
		lane = 0
	}
	parts := f.scenario.Cycle(number)
	f.ledger.With(func(r *ledger.Records) {
		m = r.Sent(t, ledger.Parcel{Fixture: parts[0], Lane: lane}, f.sentWord, f.profile.Source.Name)
		m.Begin(parts, turnOf(t, 0))
	})
	f.waiter.prober.auditor.expect(m.Number)
	return m, nil
}

func parcelOf(m *ledger.Message) sources.Parcel {
	return sources.Parcel{Fixture: m.Parcel.Fixture, Lane: m.Parcel.Lane}
}

func (f *feeder) dispatch(ctx context.Context, m *ledger.Message, p sources.Parcel) error {
	if f.seeded != nil && p.Seed != "" {
		if err := probe.Write(ctx, p.Seed); err != nil {
			return history.Obstacle{Err: err}
		}
		p.Seed = ""
		f.seeded()
	}
	began := f.clock.Now()
	err := f.source.Send(ctx, p)
	if f.took = f.since(began); errors.Is(err, sources.ErrGone) {
		f.ledger.With(func(*ledger.Records) { m.Abandon(history.Dropped) })
		return nil
	}
	if err == nil && p.Request != "" {
		f.waiter.client.beginPart(ctx, m, p.Fixture, p.Lane)
	}
	return err
}

// sendSpoiled sends a message that the program can never finish.
func (f *feeder) sendSpoiled(ctx context.Context, t *ledger.Trial) error {
	m, err := f.add(t, 0)
	if err != nil {
		return err
	}
	if t.FaultKind().Truncates {
		return f.mode.sendTruncated(ctx, f, t, m)
	}
	f.ledger.With(func(*ledger.Records) { m.Poison(plan.Refusable(f.profile)) })
	return f.dispatch(ctx, m, parcelOf(m))
}

// choosesLanes reports whether mqlab picks the partitions. The user's command and a service pick them themselves.
func (f *feeder) choosesLanes() bool { return f.scenario.Send+f.scenario.Request() == "" }

func (f *feeder) sendAgain(ctx context.Context, m *ledger.Message, asNew bool) error {
	p := parcelOf(m)
	if p.Again = true; asNew {
		p.Fixture = p.AsNewAttempt()
	}
	if p.Request == "" {
		f.ledger.With(func(r *ledger.Records) { r.SentAgain(m, p.Envelope.MessageID, f.sentWord) })
	}
	return f.dispatch(ctx, m, p)
}

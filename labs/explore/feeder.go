package explore

import (
	"bytes"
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
)

// feeder gives the program new messages.
type feeder struct {
	*shared
	waiter   *waiter
	scenario *labs.Scenario
	reserve  func(count int64) (int64, error)
	sentWord history.Word
	took     time.Duration // to send the latest message
	oneLane  bool          // all messages go to the first partition
}

// feed arms a trial's fault and hands the program new messages all at once. It returns when the
// fault has struck or the program is at rest.
func (f *feeder) feed(ctx context.Context, t *ledger.Trial, count int, w timing.Window) error {
	atOnce, every := count, t.Fault.Every.Std()
	// Without a fault, and in a long series, the requests take turns, so that their moments do too.
	inTurn := f.profile.Source.Requests && (t.Kind == "" || count > timing.Several+1)
	if every > 0 || inTurn {
		atOnce = 1
	}
	// A worker finds a batch only if the jobs are there before it starts.
	if f.profile.Source.Jobs && atOnce > 1 {
		if err := f.waiter.retire(ctx); err != nil {
			return err
		}
	}
	release := ledger.Read(f.ledger, func(r *ledger.Records) func() { return r.Arm(t, atOnce, f.profile) })
	defer f.ledger.With((*ledger.Records).Disarm)
	if inTurn || t.Kind == "" && count > timing.Several { // the program works while the rest of a sample is sent
		release()
	}
	err := f.sendBatch(ctx, t, atOnce)
	release()
	if err == nil {
		err = f.sendRest(ctx, t, count-atOnce, inTurn && every == 0)
	}
	if err == nil && t.Stall == nil {
		t.Stall, err = f.waiter.await(ctx, w, t)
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
	if err = f.sendBatch(ctx, t, 1); err == nil && t.Stall == nil {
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

// sendBatch sends the messages that a fault begins with.
func (f *feeder) sendBatch(ctx context.Context, t *ledger.Trial, count int) (err error) {
	if f.profile.Source.Requests { // no queue keeps a request for a program that is down
		if t.Stall, err = f.waiter.await(ctx, timing.Window{Prompt: true}, t); t.Stall != nil {
			return nil
		}
		defer f.awaitEvents(ctx, count)
	}
	for i := 0; i < count && err == nil; i++ {
		switch truncates := t.FaultKind().Truncates; {
		case truncates && i == count/2:
			err = f.sendTruncated(ctx, t)
		case t.Fault.Together, truncates: // the others must wait behind a malformed message
			err = f.send(ctx, t, 0)
		default:
			err = f.send(ctx, t, plan.Lane(f.profile, i))
		}
	}
	return err
}

// awaitEvents gives a batch of requests the time to publish, so that a program that reads its own
// events gets them as a batch.
func (f *feeder) awaitEvents(ctx context.Context, count int) {
	if count > 1 && !f.profile.Source.OnlyRequests {
		timing.Until(ctx, f.clock, timing.GatherTimeout, func() bool { return f.waiter.prober.state().Calling == nil })
	}
}

// send sends a new message to each of some partitions.
func (f *feeder) send(ctx context.Context, t *ledger.Trial, lanes ...int) error {
	for _, lane := range lanes {
		m, err := f.add(t, lane)
		if err == nil {
			err = f.dispatch(ctx, m, parcelOf(m))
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
	parcel := ledger.Parcel{Fixture: f.scenario.Generate("", number), Lane: lane}
	f.ledger.With(func(r *ledger.Records) { m = r.Sent(t, parcel, f.sentWord, f.profile.Source.Name) })
	return m, nil
}

func parcelOf(m *ledger.Message) sources.Parcel {
	return sources.Parcel{Fixture: m.Parcel.Fixture, Lane: m.Parcel.Lane}
}

func (f *feeder) dispatch(ctx context.Context, m *ledger.Message, p sources.Parcel) error {
	began := f.clock.Now()
	err := f.source.Send(ctx, p)
	if f.took = f.since(began); errors.Is(err, sources.ErrGone) {
		f.ledger.With(func(*ledger.Records) { m.Abandon(history.Dropped) })
		return nil
	}
	if err == nil && f.profile.Source.Requests {
		f.waiter.client.begin(ctx, m, p.Lane)
	}
	return err
}

// sendTruncated sends the first half of a body. The body of the user's command is known from a delivery.
func (f *feeder) sendTruncated(ctx context.Context, t *ledger.Trial) error {
	m, err := f.add(t, 0)
	if err != nil {
		return err
	}
	if f.profile.Source.Jobs {
		return f.sendTruncatedJob(ctx, t, m)
	}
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

func (f *feeder) sendTruncatedJob(ctx context.Context, t *ledger.Trial, m *ledger.Message) error {
	p := parcelOf(m)
	p.Truncate = true
	f.ledger.With(func(*ledger.Records) { m.Malformed = true })
	err := f.dispatch(ctx, m, p)
	if !errors.Is(err, sources.ErrWhole) && !errors.Is(err, sources.ErrRefused) {
		return err
	}
	f.ledger.With(func(*ledger.Records) { t.Missed = err.Error() })
	return nil
}

// sendAgain sends a second copy of a message.
func (f *feeder) sendAgain(ctx context.Context, m *ledger.Message, asNew bool) error {
	p := parcelOf(m)
	if p.Again = true; f.profile.Source.Requests {
		return f.dispatch(ctx, m, p)
	}
	if asNew {
		p.Fixture = p.AsNewAttempt()
	}
	f.ledger.With(func(r *ledger.Records) { r.SentAgain(m, p.Envelope.MessageID, f.sentWord) })
	return f.dispatch(ctx, m, p)
}

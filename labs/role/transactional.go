package role

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs/role/store"
	"github.com/mqlab/mqlab/scenario"
)

// transactor sends half messages, which stay invisible until their order is committed. The
// database decides the outcome, so the transactor can also answer the broker's checks for
// messages of a crashed process.
type transactor struct {
	*service
	p brokers.Transactional
	// seen is a second connection, because a check can arrive during a transaction.
	seen *store.Store

	mu    sync.Mutex
	known map[string]string // "unknown" or "decided", by ID, for the messages that this process handled
}

// transact sends the messages sequentially while answering the broker's checks.
func (s *service) transact(ctx context.Context, settings scenario.Producer) (err error) {
	t := &transactor{service: s, known: map[string]string{}}
	if t.seen, err = s.openStore(ctx, settings.Store, false); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, t.seen.Close()) }()
	d, ok := s.driver.(brokers.Transactor)
	if !ok {
		return fmt.Errorf("%s does not support transactional messages", s.driver.Name())
	}
	if t.p, err = d.OpenTransactional(ctx, s.o.Address, s.dest, brokers.ProducerOptions{ClientName: s.client, Settings: settings.Settings}); err != nil {
		return err
	}
	close(s.connected)
	asking, stop := context.WithCancel(ctx)
	answered := make(chan error, 1)
	go func() { answered <- t.answer(ctx, asking) }()
	for _, name := range settings.Messages {
		if err = s.serve(ctx, s.lab.Fixtures[name], t.handle); err != nil {
			break
		}
	}
	stop()
	// Wait for a pending check, so that its log line precedes the done line.
	if err = errors.Join(err, <-answered, t.p.Close(ctx)); err == nil {
		s.done(int64(len(settings.Messages)))
	}
	return err
}

func (t *transactor) handle(ctx context.Context, f scenario.Fixture) error {
	t.setState(f.Envelope.MessageID, "unknown")
	if err := t.passing(ctx, gate.BeforePublish, f.Envelope); err != nil {
		return err
	}
	h, err := t.p.Begin(ctx, f.Message())
	if err != nil {
		return err
	}
	t.logFixture("half_stored", f)
	if err := t.commit(ctx, f, nil); err != nil && !errors.Is(err, errInjected) {
		return err
	}
	committed, receipt, err := t.decide(ctx, h)
	if err != nil {
		return err
	}
	if !committed {
		t.logFixture("rolled_back", f)
		return nil
	}
	return t.confirmed(ctx, f.Envelope, receipt, t.driver.SentWord())
}

func (t *transactor) setState(id, what string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.known[id] = what
}

// decide commits the half message if its order exists, and otherwise rolls the message back.
func (t *transactor) decide(ctx context.Context, h brokers.Half) (committed bool, r brokers.Receipt, err error) {
	if committed, err = t.seen.Written(ctx, h.Message().Key); err == nil {
		r, err = h.End(ctx, committed)
	}
	if err == nil {
		t.setState(h.Message().ID, "decided")
	}
	return committed, r, err
}

// answer replies to the broker's checks until asking ends. A check for an open transaction
// gets no reply, and the broker repeats the check later.
func (t *transactor) answer(ctx, asking context.Context) error {
	for {
		h, err := t.p.Asked(asking)
		if err != nil && asking.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			return err
		}
		e, err := scenario.ReadEnvelope(h.Message().Body)
		if err != nil {
			return err
		}
		answer, err := t.reply(ctx, h, e)
		if err != nil {
			return err
		}
		t.log.line("asked", append(e.Pairs(), scenario.Pair{Key: "destination", Value: t.dest.Name()}, scenario.Pair{Key: "answer", Value: answer})...)
	}
}

// reply answers a check and returns the answer for the log.
func (t *transactor) reply(ctx context.Context, h brokers.Half, e scenario.Envelope) (string, error) {
	t.mu.Lock()
	known := t.known[e.MessageID]
	t.mu.Unlock()
	switch known {
	case "unknown":
		return known, nil
	case "decided": // The broker has copied the half message meanwhile. Committing the copy would create a duplicate.
		_, err := h.End(ctx, false)
		return known, err
	}
	committed, r, err := t.decide(ctx, h)
	if err != nil || !committed {
		return "rollback", err
	}
	t.stored(e, r, t.driver.SentWord())
	return "commit", nil
}

package role

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/role/store"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs"
)

// transactor sends messages that nobody sees before the order that they are about is
// committed. Whether it is, the database says: to the broker that asks about the message
// of a process that has died, too.
type transactor struct {
	*service
	p brokers.Transactional
	// seen reads beside the transaction in which a question can come.
	seen *store.Store

	mu    sync.Mutex
	known map[string]string // by a message's id, what this process can say of it: unknown or decided
}

// transact handles the messages one by one, and answers the broker meanwhile.
func (s *service) transact(ctx context.Context, settings labs.Producer) (err error) {
	t := &transactor{service: s, known: map[string]string{}}
	if t.seen, err = s.openStore(ctx, settings.Store, false); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, t.seen.Close()) }()
	d, ok := s.driver.(brokers.Transactor)
	if !ok {
		return fmt.Errorf("%s keeps no message back for its sender's decision", s.driver.Name())
	}
	if t.p, err = d.OpenTransactional(ctx, s.o.Address, s.dest, brokers.ProducerOptions{ClientName: s.client, Settings: settings.Settings}); err != nil {
		return err
	}
	close(s.connected)
	asking, stop := context.WithCancel(ctx)
	answered := make(chan error, 1)
	go func() { answered <- t.answer(ctx, asking) }()
	for _, name := range settings.Messages {
		if err = t.handle(ctx, s.lab.Fixtures[name]); err != nil {
			break
		}
	}
	stop()
	// The question in hand still gets its answer, and its line stands before the last one.
	if err = errors.Join(err, <-answered, t.p.Close(ctx)); err == nil {
		s.done(int64(len(settings.Messages)))
	}
	return err
}

func (t *transactor) handle(ctx context.Context, f labs.Fixture) error {
	t.knows(f.Envelope.MessageID, "unknown")
	if err := t.passing(ctx, gate.BeforePublish, f.Envelope); err != nil {
		return err
	}
	h, err := t.p.Begin(ctx, f.Message())
	if err != nil {
		return err
	}
	t.tell("half_stored", f)
	if err := t.commit(ctx, f, nil); err != nil && !errors.Is(err, errInjected) {
		return err
	}
	committed, receipt, err := t.decide(ctx, h)
	if err != nil {
		return err
	}
	if !committed {
		t.tell("rolled_back", f)
		return nil
	}
	return t.confirmed(ctx, f.Envelope, receipt, t.driver.SentWord())
}

func (t *transactor) knows(id, what string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.known[id] = what
}

// decide tells the broker what became of the order.
func (t *transactor) decide(ctx context.Context, h brokers.Half) (committed bool, r brokers.Receipt, err error) {
	if committed, err = t.seen.Written(ctx, h.Message().Key); err == nil {
		r, err = h.End(ctx, committed)
	}
	if err == nil {
		t.knows(h.Message().ID, "decided")
	}
	return committed, r, err
}

// answer answers the broker's questions for as long as asking lasts. One about a
// transaction that goes on has no answer yet, and comes again.
func (t *transactor) answer(ctx, asking context.Context) error {
	for {
		h, err := t.p.Asked(asking)
		if err != nil && asking.Err() != nil {
			return ctx.Err()
		}
		if err != nil {
			return err
		}
		e, err := labs.ReadEnvelope(h.Message().Body)
		if err != nil {
			return err
		}
		answer, err := t.reply(ctx, h, e)
		if err != nil {
			return err
		}
		t.log.line("asked", append(e.Pairs(), labs.Pair{Key: "destination", Value: t.dest.Name()}, labs.Pair{Key: "answer", Value: answer})...)
	}
}

// reply answers one question, and returns what it said.
func (t *transactor) reply(ctx context.Context, h brokers.Half, e labs.Envelope) (string, error) {
	t.mu.Lock()
	known := t.known[e.MessageID]
	t.mu.Unlock()
	switch known {
	case "unknown":
		return known, nil
	case "decided": // The broker copied it meanwhile. Committed as well, the copy would come as a second message.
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

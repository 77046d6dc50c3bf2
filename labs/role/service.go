package role

import (
	"context"
	"errors"
	"fmt"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs/role/designs"
	"github.com/mqlab/mqlab/labs/role/store"
	"github.com/mqlab/mqlab/scenario"
)

// service is a producer whose design sets the order of database writes and sends.
type service struct {
	*role
	design string
	p      brokers.Producer
	store  *store.Store // nil for a design without a database

	committed bool // the order of the current message
}

// serve calls handle for a message. In a design with a database, an injected error ends only that order's request, and
// the service goes on with the next.
func (s *service) serve(ctx context.Context, f scenario.Fixture, handle func(context.Context, scenario.Fixture) error) error {
	s.committed = false
	err := handle(ctx, f)
	if s.store == nil || !errors.Is(err, errInjected) {
		return err
	}
	if !s.committed {
		s.logFixture("rolled_back", f)
	}
	return nil
}

// handle writes and sends a message according to the design.
func (s *service) handle(ctx context.Context, f scenario.Fixture) error {
	switch s.design {
	case "retry-same-id", "retry-new-id":
		err := s.send(ctx, s.p, f)
		switch {
		case errors.Is(err, brokers.ErrConnectionLost):
			if err := s.reconnect(ctx); err != nil {
				return err
			}
		case !errors.Is(err, errInjected):
			return err
		}
		s.logFixture("retried", f) // the broker may or may not have the first copy
		if s.design == "retry-new-id" {
			f = f.Renamed()
		}
		return s.send(ctx, s.p, f)
	case "swallow-error":
		if err := s.commit(ctx, f, nil); err != nil {
			return err
		}
		if err := s.send(ctx, s.p, f); err != nil {
			s.logFixture("swallowed", f)
		}
		return nil
	case "send-then-commit":
		if err := s.send(ctx, s.p, f); err != nil {
			return err
		}
		return s.commit(ctx, f, nil)
	case scenario.OutboxProducer:
		return s.commit(ctx, f, func(tx designs.Tx) error { return store.Enqueue(ctx, tx, f.Name) })
	}
	return s.send(ctx, s.p, f)
}

// reconnect replaces a producer that has lost its connection.
func (s *service) reconnect(ctx context.Context) error {
	p, err := s.open(ctx, true)
	if err != nil {
		return err
	}
	err = s.p.Close(ctx)
	s.p = p
	return err
}

// commit inserts the producer's order row. If also is not nil, also runs in the same transaction.
func (s *service) commit(ctx context.Context, f scenario.Fixture, also func(designs.Tx) error) error {
	o, err := f.Envelope.Payload.Order()
	if err != nil {
		return fmt.Errorf("write the order of %s: %w", f.Name, err)
	}
	err = s.store.InTx(ctx, func(tx designs.Tx) error {
		if err := tx.Insert(ctx, o, f.Envelope.MessageID); err != nil {
			return err
		}
		if also != nil {
			if err := also(tx); err != nil {
				return err
			}
		}
		return s.passing(ctx, gate.BeforeCommit, f.Envelope)
	})
	if err != nil {
		return err
	}
	s.committed = true
	s.logFixture("business_committed", f)
	return s.passing(ctx, gate.AfterCommit, f.Envelope)
}

func (r *role) logFixture(word string, f scenario.Fixture) {
	r.log.line(word, append(f.Envelope.Pairs(), scenario.Pair{Key: "destination", Value: r.dest.Name()})...)
}

// reconcile resends the orders that are in the producers' store but not in the consumers' store.
func (r *role) reconcile(ctx context.Context) (err error) {
	settings := r.lab.Scenario.ProducerOf(r.step)
	paid, err := r.orders(ctx, settings.Store)
	if err != nil {
		return err
	}
	done, err := r.orders(ctx, r.lab.Scenario.StoreOf(scenario.Step{}))
	if err != nil {
		return err
	}
	return r.sending(ctx, func(p brokers.Producer) (sent int64, err error) {
		for _, name := range settings.Messages {
			f := r.lab.Fixtures[name]
			if !paid[f.Envelope.AggregateID] || done[f.Envelope.AggregateID] {
				continue
			}
			if err := r.send(ctx, p, f); err != nil {
				return sent, err
			}
			sent++
		}
		return sent, nil
	})
}

// orders returns the IDs of the paid orders in a store.
func (r *role) orders(ctx context.Context, name string) (there map[string]bool, err error) {
	s, err := r.openStore(ctx, name, false)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	rows, err := s.Rows(ctx)
	there = map[string]bool{}
	for _, row := range rows {
		if row.Table == "orders" && row.State == store.Paid {
			there[row.Order.ID] = true
		}
	}
	return there, err
}

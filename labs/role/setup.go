package role

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/labs/role/store"
	"github.com/mqlab/mqlab/scenario"
)

// setup creates the destination and prepares the stores.
func (r *role) setup(ctx context.Context) error {
	if err := r.driver.Prepare(ctx, r.o.Address, r.dest); err != nil {
		return fmt.Errorf("prepare the destination: %w", err)
	}
	r.log.line("prepared", scenario.Pair{Key: "destination", Value: r.dest.Name()})
	seeded := map[string]bool{} // by store
	for _, s := range r.lab.Scenario.Steps {
		if c := r.lab.Scenario.ConsumerOf(s); s.Consumes() {
			seeded[c.Store] = seeded[c.Store] || scenario.Designs()[c.Design].Seeded
		}
	}
	for _, name := range slices.Sorted(maps.Keys(seeded)) {
		if err := r.prepareStore(ctx, name, seeded[name]); err != nil {
			return err
		}
	}
	return nil
}

// prepareStore adds a unique business key if the scenario sets that option. With seeded,
// prepareStore also inserts an unpaid order for each message.
func (r *role) prepareStore(ctx context.Context, name string, seeded bool) (err error) {
	unique := r.lab.Scenario.BusinessKey == scenario.UniqueKey
	if !seeded && !unique {
		return nil
	}
	s, err := r.openStore(ctx, name, false)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	if unique {
		err = s.Unique(ctx)
	}
	if err == nil && seeded {
		err = r.seed(ctx, s)
	}
	return err
}

func (r *role) seed(ctx context.Context, s *store.Store) error {
	for _, m := range r.sent() {
		o, err := r.lab.Fixtures[m].Envelope.Payload.Order()
		if err != nil {
			continue // a poison message has no valid order
		}
		if err := s.Seed(ctx, o); err != nil {
			return err
		}
		r.log.line("seeded", scenario.Pair{Key: "aggregateId", Value: o.ID}, scenario.Pair{Key: "table", Value: "orders"}, scenario.Pair{Key: "state", Value: store.WaitPay})
	}
	return nil
}

// sent lists the scenario's fixtures and those of its producers, each once.
func (r *role) sent() []string {
	names := slices.Clone(r.lab.Scenario.Messages)
	for _, s := range r.lab.Scenario.Steps {
		if !s.Produces() {
			continue
		}
		for _, m := range r.lab.Scenario.ProducerOf(s).Messages {
			if !slices.Contains(names, m) {
				names = append(names, m)
			}
		}
	}
	return names
}

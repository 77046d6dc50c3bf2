package servicetest

import (
	"context"
	"errors"
	"testing"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/observe/wire"
)

// countedBrokers stands for the driver and the provider of a real broker.
type countedBrokers struct {
	brokers.Driver
	started, stopped, emptied int
	refusal                   error
}

func (c *countedBrokers) Empty(context.Context, brokers.Address) error {
	c.emptied++
	return c.refusal
}

type countedBroker struct {
	brokers.None
	counts *countedBrokers
}

func (countedBroker) Origin() brokers.Origin {
	return brokers.Origin{Product: "rabbitmq", Provider: "native"}
}
func (countedBroker) Act(context.Context, brokers.Act) error { return nil }

func (b countedBroker) Release() error {
	b.counts.stopped++
	return nil
}

func TestARealBrokerStaysUp(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		restarts         bool
		refusal          error
		started, emptied int
	}{
		"usually":                 {started: 1, emptied: 2},
		"after a restart":         {restarts: true, started: 3},
		"if it cannot be emptied": {refusal: errors.New("a transaction is open"), started: 3, emptied: 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			counts := &countedBrokers{started: 1, refusal: c.refusal}
			pool := newBrokerPool(&Test{
				Driver: counts, Broker: countedBroker{counts: counts}, NewProtocol: func() wire.Protocol { return wire.Protocol{} },
				NewBroker: func(context.Context) (brokers.Control, wire.Protocol, error) {
					counts.started++
					return countedBroker{counts: counts}, wire.Protocol{}, nil
				},
			})
			for range 3 {
				control, _, err := pool.start(t.Context())
				if err == nil && c.restarts {
					err = control.Act(t.Context(), brokers.Restart)
				}
				if err != nil || control.Release() != nil {
					t.Fatal(err)
				}
			}
			if err := pool.close(); err != nil || counts.started != c.started || counts.emptied != c.emptied || counts.stopped != c.started {
				t.Errorf("got %+v, %v", *counts, err)
			}
		})
	}
}

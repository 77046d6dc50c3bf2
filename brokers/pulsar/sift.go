package pulsar

import (
	"context"
	"errors"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

// siftSilence ends the wait for the rest of a backlog, whose size includes the markers of transactions.
const siftSilence = 3 * time.Second

// Sift implements brokers.Sifter.
func (driver Driver) Sift(
	ctx context.Context, at brokers.Address, d brokers.Destination, choose func(brokers.Message) brokers.Choice,
) (result brokers.Sifted, err error) {
	a, err := enter(ctx, at)
	if err != nil {
		return result, err
	}
	stats, err := a.stats(ctx, d)
	if result.Waiting = stats.Subscriptions[d.OnWire(d.Readers())].Backlog; result.Waiting == 0 {
		return result, err
	}
	c, err := driver.OpenConsumer(ctx, at, d, brokers.ConsumerOptions{ClientName: "mqlab cleanup", Prefetch: 100})
	if err != nil {
		return result, err
	}
	defer func() { err = errors.Join(err, c.Close(ctx)) }()
	for entries := int64(0); entries < result.Waiting && err == nil; {
		receiving, cancel := context.WithTimeout(ctx, siftSilence)
		m, failure := c.Receive(receiving)
		if cancel(); errors.Is(failure, context.DeadlineExceeded) {
			return result, ctx.Err()
		} else if failure != nil {
			return result, failure
		}
		if id := m.(*delivery).m.ID(); id.BatchIdx()+1 >= id.BatchSize() || id.BatchIdx() < 0 {
			entries++
		}
		switch choose(m.Message()) {
		case brokers.KeepRest:
			return result, nil
		case brokers.Remove:
			err = m.Ack(ctx)
		}
	}
	return result, err
}

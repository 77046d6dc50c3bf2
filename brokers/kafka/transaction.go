package kafka

import (
	"cmp"
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mqlab/mqlab/brokers"
)

// transaction atomically copies a message to the output topic and commits the message's offset.
type transaction struct {
	session *kgo.GroupTransactSession
	to      string // the output topic on the wire
}

// transact returns the constructor and options of the client, which is transactional if
// the destination has an output topic. The transactional ID follows the instance ID, so a
// restarted consumer aborts its predecessor's open transaction.
func (c *consumer) transact(opts []kgo.Opt, o brokers.ConsumerOptions, instance string) (connect, []kgo.Opt) {
	out, ok := c.d.Output()
	if !ok {
		return kgo.NewClient, opts
	}
	c.txn = &transaction{to: out.OnWire(out.Topic)}
	return func(opts ...kgo.Opt) (_ *kgo.Client, err error) {
		if c.txn.session, err = kgo.NewGroupTransactSession(opts...); err != nil {
			return nil, err
		}
		return c.txn.session.Client(), nil
	}, append(opts, kgo.TransactionalID(c.d.OnWire(cmp.Or(instance, o.ClientName))))
}

// begin opens a transaction and copies the record to the output topic.
func (c *consumer) begin(ctx context.Context, r *kgo.Record) error {
	if err := c.txn.session.Begin(); err != nil {
		return fmt.Errorf("begin a transaction: %w", c.s.reason(ctx, err))
	}
	sending, cancel := c.s.during(ctx)
	defer cancel()
	out := &kgo.Record{Topic: c.txn.to, Key: r.Key, Value: r.Value, Headers: r.Headers}
	if err := c.txn.session.ProduceSync(sending, out).FirstErr(); err != nil {
		return fmt.Errorf("forward offset %d: %w", r.Offset, c.s.reason(ctx, err))
	}
	return nil
}

// endTransaction commits or aborts. A commit that turns into an abort is a refusal: the
// group has rebalanced without this member.
func (c *consumer) endTransaction(ctx context.Context, how kgo.TransactionEndTry) error {
	if c.refused {
		return errGone
	}
	ending, cancel := c.s.during(ctx)
	defer cancel()
	committed, err := c.txn.session.End(ending, how)
	forcedAbort := how == kgo.TryCommit && !committed
	if err == nil && forcedAbort {
		c.refused = true
		return errGone
	}
	return c.s.reason(ctx, err)
}

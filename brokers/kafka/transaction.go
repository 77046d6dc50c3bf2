package kafka

import (
	"cmp"
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/mqlab/mqlab/brokers"
)

// transaction is one that a consumer opens for each message: a copy in the output topic
// and the position behind the message are there together, or neither is.
type transaction struct {
	session *kgo.GroupTransactSession
	to      string // the output topic on the wire
}

// transact are the options of a consumer whose acknowledgements end transactions. Its id
// is that of its place in the group: who comes back ends what it has left open.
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

// begin opens a transaction with a copy of the record in it.
func (c *consumer) begin(ctx context.Context, r *kgo.Record) error {
	if err := c.txn.session.Begin(); err != nil {
		return fmt.Errorf("begin a transaction: %w", c.s.reason(ctx, err))
	}
	sending, cancel := c.s.during(ctx)
	defer cancel()
	out := &kgo.Record{Topic: c.txn.to, Key: r.Key, Value: r.Value, Headers: r.Headers}
	if err := c.txn.session.ProduceSync(sending, out).FirstErr(); err != nil {
		return fmt.Errorf("send on offset %d: %w", r.Offset, c.s.reason(ctx, err))
	}
	return nil
}

// endTransaction does so. One that was to be committed and is not was refused: the group
// has gone on without this member.
func (c *consumer) endTransaction(ctx context.Context, how kgo.TransactionEndTry) error {
	if c.refused {
		return errGone
	}
	ending, cancel := c.s.during(ctx)
	defer cancel()
	committed, err := c.txn.session.End(ending, how)
	if err == nil && how == kgo.TryCommit && !committed {
		c.refused = true
		return errGone
	}
	return c.s.reason(ctx, err)
}

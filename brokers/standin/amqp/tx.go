package amqp

import (
	"cmp"
	"slices"

	wire "github.com/mqlab/mqlab/brokers/wire/amqp"
)

// transaction is the work of a channel since the last commit or rollback.
type transaction struct {
	publishes   []func()
	settlements []settlement
}

// settlement is an ack, reject or nack with the deliveries that it covers.
type settlement struct {
	by         *wire.Command
	deliveries []delivery
}

func (ch *channel) txSelect(m *wire.Command) error {
	if ch.confirm {
		return preconditionFailed("cannot switch from confirm to tx mode")
	}
	ch.tx = cmp.Or(ch.tx, &transaction{})
	return ch.reply(m, wire.Method{ID: wire.TxSelectOk})
}

func (ch *channel) txCommit(m *wire.Command) error {
	if ch.tx == nil {
		return preconditionFailed("channel is not transactional")
	}
	for _, publish := range ch.tx.publishes {
		publish()
	}
	for _, s := range ch.tx.settlements {
		ch.apply(s)
	}
	ch.tx = &transaction{}
	return ch.reply(m, wire.Method{ID: wire.TxCommitOk})
}

func (ch *channel) txRollback(m *wire.Command) error {
	if ch.tx == nil {
		return preconditionFailed("channel is not transactional")
	}
	ch.rollback()
	return ch.reply(m, wire.Method{ID: wire.TxRollbackOk})
}

// rollback discards the transaction. The deliveries stay unacknowledged on the channel.
func (ch *channel) rollback() {
	for _, s := range ch.tx.settlements {
		ch.unacked = append(ch.unacked, s.deliveries...)
	}
	slices.SortFunc(ch.unacked, func(a, b delivery) int { return cmp.Compare(a.tag, b.tag) })
	ch.tx = &transaction{}
}

package amqp

import wire "github.com/mqlab/mqlab/brokers/wire/amqp"

// replyQueue is the pseudo-queue of RabbitMQ's direct reply-to.
const replyQueue = "amq.rabbitmq.reply-to"

// openReplies creates the queue behind a channel's pseudo-queue, and points a basic.consume to that
// queue. The queue ends with its consumer.
func (ch *channel) openReplies(m *wire.Command) error {
	switch {
	case ch.takesReplies():
		return preconditionFailed("reply consumer already set")
	case !m.NoAck:
		return preconditionFailed("reply consumer cannot acknowledge")
	}
	m.Queue = randomName(replyQueue + ".")
	ch.replies = newQueue(&wire.Command{Method: wire.Method{Queue: m.Queue, AutoDelete: true}})
	ch.conn.b.queues[m.Queue] = ch.replies
	return nil
}

func (ch *channel) takesReplies() bool { return ch.replies != nil && !ch.replies.deleted }

// addressReply replaces the pseudo-queue in a message's reply-to with the channel's own address.
func (ch *channel) addressReply(p *wire.Properties) error {
	if p.ReplyTo != replyQueue {
		return nil
	}
	if !ch.takesReplies() {
		return preconditionFailed("fast reply consumer does not exist")
	}
	p.ReplyTo = ch.replies.name
	return nil
}

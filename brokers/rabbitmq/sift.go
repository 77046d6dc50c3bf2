package rabbitmq

import (
	"context"
	"errors"
	"fmt"
	"slices"

	amqp "github.com/rabbitmq/amqp091-go"

	"github.com/mqlab/mqlab/brokers"
)

// Sift implements brokers.Sifter. AMQP cannot browse a queue, so Sift fetches the messages, and those
// that stay return to the queue marked as redelivered.
func (Driver) Sift(
	ctx context.Context, at brokers.Address, d brokers.Destination, choose func(brokers.Message) brokers.Choice,
) (result brokers.Sifted, err error) {
	i, err := openInspector(ctx, at)
	if err != nil {
		return result, err
	}
	defer func() { err = errors.Join(err, i.Close()) }()
	all, err := i.queues(ctx)
	found := slices.IndexFunc(all, func(q queue) bool { return q.Name == d.OnWire(d.Queue) })
	if found < 0 {
		return result, err
	}
	if result.Waiting, _, err = i.look(ctx, d); err != nil {
		return result, err
	}
	if err = i.s.call(ctx, func() error { return sift(i.s.ch, all[found], result.Waiting, choose) }); err != nil {
		return result, fmt.Errorf("look through queue %s: %w", d.Queue, err)
	}
	return result, i.s.barrier(ctx, all[found].Name)
}

func sift(ch *amqp.Channel, q queue, count int64, choose func(brokers.Message) brokers.Choice) error {
	var lastKept uint64
	for choice := brokers.Keep; count > 0 && choice != brokers.KeepRest; count-- {
		m, found, err := ch.Get(q.Name, false)
		if err != nil {
			return err
		}
		if !found {
			break
		}
		switch choice = choose((&delivery{d: m}).Message()); {
		case choice == brokers.Remove:
			err = m.Ack(false)
		case q.dropsOnReturn(m):
			err = renew(ch, q.Name, m)
		default:
			lastKept = m.DeliveryTag
		}
		if err != nil {
			return err
		}
	}
	if lastKept == 0 {
		return nil
	}
	return ch.Nack(lastKept, true, true)
}

// dropsOnReturn reports whether a message has used up the queue's delivery limit.
func (q queue) dropsOnReturn(m amqp.Delivery) bool {
	limit, set := q.setting("delivery-limit").(float64)
	if !set {
		limit = brokers.DefaultDeliveryLimit
	}
	returns, _ := m.Headers["x-delivery-count"].(int64)
	return q.Type == "quorum" && limit >= 0 && returns >= int64(limit)
}

// renew replaces a message with a copy at the end of its queue.
func renew(ch *amqp.Channel, queue string, m amqp.Delivery) error {
	if err := ch.Confirm(false); err != nil {
		return err
	}
	delete(m.Headers, "x-delivery-count")
	confirm, err := ch.PublishWithDeferredConfirm("", queue, false, false, amqp.Publishing{
		Headers: m.Headers, ContentType: m.ContentType, ContentEncoding: m.ContentEncoding, DeliveryMode: m.DeliveryMode,
		Priority: m.Priority, CorrelationId: m.CorrelationId, ReplyTo: m.ReplyTo, Expiration: m.Expiration,
		MessageId: m.MessageId, Timestamp: m.Timestamp, Type: m.Type, AppId: m.AppId, Body: m.Body,
	})
	if err != nil {
		return err
	}
	if !confirm.Wait() {
		return fmt.Errorf("put a message back: %w", brokers.ErrRefused)
	}
	return m.Ack(false)
}

package role

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs/role/designs"
	"github.com/mqlab/mqlab/labs/role/store"
	"github.com/mqlab/mqlab/scenario"
)

// consumer receives deliveries sequentially and passes them to its design.
type consumer struct {
	*role
	settings   scenario.Consumer
	design     designs.Design
	store      *store.Store
	markers    *store.Markers // nil unless the design keeps markers in Redis
	source     brokers.Consumer
	forwarders forwarders
}

// consume runs until the runner asks the role to finish, a signal arrives, or the --received
// limit is reached.
func (r *role) consume(ctx context.Context) (err error) {
	c := &consumer{role: r, settings: r.lab.Scenario.ConsumerOf(r.step)}
	if c.design, err = designs.New(c.settings.Design); err != nil {
		return err
	}
	if scenario.Designs()[c.settings.Design].Affects() && r.o.Sink == "" {
		return fmt.Errorf("the design %s calls an external service: set %s to its address", c.settings.Design, scenario.EnvSink)
	}
	if c.store, err = r.openStore(ctx, c.settings.Store, false); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.markers.Close(), c.store.Close()) }()
	if scenario.Designs()[c.settings.Design].Markers == scenario.Redis {
		if c.markers, err = r.openMarkers(ctx, c.settings.TTL.Std()); err != nil {
			return err
		}
	}
	defer func() { err = errors.Join(err, c.forwarders.close(ctx)) }()
	if err := c.openForwarders(ctx); err != nil {
		return err
	}
	o := r.lab.Scenario.ReaderOf(r.step)
	o.ClientName = r.client
	c.source, err = r.driver.OpenConsumer(ctx, r.o.Address, r.dest, o)
	if err != nil {
		return err
	}
	close(r.connected)
	defer func() { err = errors.Join(err, c.source.Close(ctx)) }()
	received, err := c.loop(ctx)
	// Shut down first: the done line must be the last line, and must mean success.
	if err := errors.Join(err, c.design.Drain(ctx), c.source.Close(ctx)); err != nil {
		return err
	}
	r.log.line("done", scenario.Pair{Key: r.dest.Kind(), Value: r.dest.Name()}, number("received", received))
	return nil
}

// loop handles deliveries. A requested stop is not an error.
func (c *consumer) loop(ctx context.Context) (received int64, err error) {
	receiving, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	watched := c.watch(ctx, receiving, stop)
	defer func() { stop(errStopped); err = errors.Join(err, <-watched) }()
	for c.o.Received == 0 || received < int64(c.o.Received) {
		d, err := c.source.Receive(receiving)
		if err != nil {
			if errors.Is(context.Cause(receiving), errStopped) || errors.Is(err, brokers.ErrClosed) { // Cancel can end Receive before the cause is set
				return received, nil
			}
			return received, err
		}
		received++
		if err := c.handle(ctx, d); err != nil {
			return received, err
		}
		if receiving.Err() != nil {
			return received, nil
		}
	}
	return received, nil
}

// errStopped is the cause of a clean stop.
var errStopped = errors.New("asked to stop")

// watch stops the receive loop on the runner's request or on a signal. A signal cancels the
// subscription before the current delivery is acknowledged, so that the ack does not trigger
// another delivery.
func (c *consumer) watch(ctx, receiving context.Context, stop func(error)) <-chan error {
	ended := make(chan error, 1)
	signals, unwatch := stopSignals()
	go func() { // exits with the receive loop
		defer unwatch()
		select {
		case <-c.gate.Finishing():
			stop(errStopped)
		case <-signals:
			err := c.source.Cancel(ctx)
			c.log.line("stopping", scenario.Pair{Key: c.dest.Kind(), Value: c.dest.Name()})
			stop(errStopped)
			ended <- err
			return
		case <-receiving.Done():
		}
		ended <- nil
	}()
	return ended
}

// handle logs, processes and settles a delivery.
func (c *consumer) handle(ctx context.Context, d brokers.Delivery) error {
	h := &handling{consumer: c, d: d, marks: d.Marks()}
	envelope, err := envelopeOf(d.Message())
	h.about = append(envelope.Pairs(), scenario.Pair{Key: "destination", Value: c.dest.Name()})
	h.envelope, h.readable = envelope, err == nil
	c.log.line("received", append(append(h.pairs(), words(h.marks.Fields)...), scenario.Pair{Key: "consumer", Value: h.marks.Consumer}, number("attempt", int64(h.marks.Attempt)),
		scenario.Pair{Key: "redelivered", Value: string(h.marks.Redelivered)})...)
	if err == nil {
		err = h.work(ctx)
	}
	if err != nil {
		return h.failed(ctx, err)
	}
	return nil
}

// envelopeOf parses a message's envelope. On error, the result holds the ID and key reported
// by the broker.
func envelopeOf(m brokers.Message) (scenario.Envelope, error) {
	e, err := scenario.ReadEnvelope(m.Body)
	if err != nil {
		return scenario.Envelope{MessageID: m.ID, AggregateID: m.Key}, err
	}
	return e, nil
}

// handling is the state of a delivery being handled.
type handling struct {
	*consumer
	d        brokers.Delivery
	marks    brokers.Marks
	envelope scenario.Envelope
	about    []scenario.Pair
	settled  bool
	readable bool // the body is an envelope
}

// pairs returns a copy of the fields that start every log line about the delivery.
func (h *handling) pairs() []scenario.Pair { return append([]scenario.Pair(nil), h.about...) }

func (h *handling) work(ctx context.Context) error {
	if err := h.reach(ctx, gate.AfterDelivery); err != nil {
		return err
	}
	order, err := h.envelope.Payload.Order()
	if err != nil {
		return err
	}
	key := h.envelope.MessageID
	if h.settings.Key == "aggregateId" {
		key = h.envelope.AggregateID
	}
	return h.design.Handle(ctx, &designs.Work{Key: key, MessageID: h.envelope.MessageID, Order: order,
		Redelivered: h.marks.Redelivered == brokers.Yes, Store: h.store,
		Markers: h.markers, Forgets: h.settings.OnError == scenario.DeleteMarker,
		Sink:  store.Sink{Address: h.o.Sink, Key: key, Effect: scenario.Effect{MessageID: h.envelope.MessageID, AggregateID: h.envelope.AggregateID}},
		Reach: h.reach, Confirm: h.confirm, Log: h.logAttempt, Blame: func(err error) error { return h.blame(ctx, err, "") }})
}

func (h *handling) reach(ctx context.Context, cp gate.Checkpoint) error {
	if cp == gate.AfterClaim && scenario.Designs()[h.settings.Design].MarksAlone() {
		h.log.line("marker_committed", append(h.pairs(), scenario.Pair{Key: scenario.Builtin, Value: "true"})...)
	}
	return h.role.reach(ctx, cp, h.envelope.MessageID, h.envelope.AggregateID, func() { h.log.line("crash_injected", h.pairs()...) })
}

func (h *handling) confirm(ctx context.Context) error {
	h.settled = true
	err := h.d.Ack(ctx)
	if err == nil {
		h.log.line("acknowledged", append(h.pairs(), scenario.Pair{Key: scenario.Builtin, Value: "true"})...)
	}
	for kind, word := range map[error]string{brokers.ErrAckRefused: "ack_refused", brokers.ErrAckUnanswered: "ack_unanswered"} {
		if errors.Is(err, kind) {
			h.log.line(word, append(h.pairs(), scenario.Pair{Key: "error", Value: err.Error()})...)
		}
	}
	return err
}

func (h *handling) logAttempt(status string, pairs ...scenario.Pair) {
	h.log.line(status, append(append(h.pairs(), number("attempt", int64(h.marks.Attempt))), pairs...)...)
}

// failed logs a handler error and nacks the delivery, with requeue if a retry can help. With a
// dead letter queue, every message uses up its attempts first. Broker errors are returned and
// end the role.
func (h *handling) failed(ctx context.Context, err error) error {
	again := h.readable && !errors.Is(err, scenario.ErrInvalidOrder) || h.dest.Buries()
	requeued := strconv.FormatBool(again)
	sendsOn := h.dest.DLQ != nil && !h.dest.Buries()
	if h.settled || sendsOn {
		requeued = "" // already acknowledged, or about to be forwarded
	}
	if end := h.blame(ctx, err, requeued); end != nil || h.settled {
		return end
	}
	if sendsOn {
		return h.sendOn(ctx)
	}
	return h.giveBack(ctx, again)
}

// blame logs a handler error and returns nil. Broker errors, a lost database and cancellation
// are returned instead, and end the role.
func (h *handling) blame(ctx context.Context, err error, requeued string) (end error) {
	kind := "error"
	switch {
	case errors.Is(err, brokers.ErrConnectionLost), errors.Is(err, brokers.ErrRefused), errors.Is(err, brokers.ErrAckRefused), errors.Is(err, brokers.ErrAckUnanswered):
		return err
	case ctx.Err() != nil, errors.Is(err, designs.ErrDatabaseLost):
		return err
	case errors.Is(err, errInjected):
		kind = "injected"
	case errors.Is(err, scenario.ErrInvalidOrder):
		kind = "invalid_order"
	case errors.Is(err, designs.ErrConflict):
		kind = "conflict"
	}
	h.log.line("business_failed", append(h.pairs(), scenario.Pair{Key: "requeued", Value: requeued}, scenario.Pair{Key: "errorType", Value: kind}, scenario.Pair{Key: "error", Value: err.Error()})...)
	return nil
}

package rocketmq

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	rmq "github.com/apache/rocketmq-client-go/v2"
	rmqerrors "github.com/apache/rocketmq-client-go/v2/errors"
	"github.com/apache/rocketmq-client-go/v2/primitive"
	"github.com/apache/rocketmq-client-go/v2/producer"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// sender publishes with the official client, one synchronous send after another.
type sender struct {
	s      *session
	n      names
	client rmq.Producer
	idle   chan struct{} // closed when the last SendSync is back
}

// OpenProducer connects. It looks for the topic first: the client would let the
// broker make a missing one.
func (Driver) OpenProducer(ctx context.Context, at brokers.Address, d brokers.Destination, o brokers.ProducerOptions) (brokers.Producer, error) {
	s, err := open(ctx, at, onWire(d).topic)
	if err != nil {
		return nil, fmt.Errorf("open a producer for topic %s: %w", d.Topic, err)
	}
	if o.Is("one-way") {
		return &oneWay{s, onWire(d).topic, onWire(d).topic + "-producer"}, nil
	}
	quiet()
	p := &sender{s: s, n: onWire(d), idle: make(chan struct{})}
	close(p.idle)
	options := []producer.Option{
		producer.WithNsResolver(primitive.NewPassthroughResolver([]string{s.nameServer()})),
		producer.WithInstanceName(instance(o.ClientName)),
		producer.WithGroupName(p.n.topic + "-producer"),
		producer.WithCredentials(s.access.cred),
		producer.WithRetry(0), // a second try could store the message twice
		producer.WithSendMsgTimeout(answerTimeout),
		producer.WithCompressMsgBodyOverHowmuch(math.MaxInt), // the body goes out as it is
	}
	if s.access.tls { // the client does not look at the certificate; the session has, just before
		options = append(options, producer.WithTls(true))
	}
	p.client, err = rmq.NewProducer(options...)
	if err == nil {
		err = p.client.Start()
	}
	if err != nil {
		s.close()
		return nil, fmt.Errorf("open a producer for topic %s: %w", d.Topic, err)
	}
	s.watch(func(ctx context.Context) error { _, err := s.maxOffset(ctx, p.n.topic); return err })
	return p, nil
}

// result is what the client's SendSync returned.
type result struct {
	r   *primitive.SendResult
	err error
}

// Send publishes and waits for the broker's answer, and then until an inspector
// would count the message. One that the broker has stored but did not flush or replicate
// in time, as it is set up to, has a status that says so, and no error.
func (p *sender) Send(ctx context.Context, m brokers.Message) (brokers.Receipt, error) {
	start := time.Now()
	if p.s.broker.alive.Err() != nil {
		return brokers.Receipt{}, fmt.Errorf("send %s: %w", m.ID, brokers.ErrConnectionLost)
	}
	// The client waits for its answer even when the connection is gone, and looks
	// for a route without regard to a context.
	waiting, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(p.s.broker.alive, cancel)()
	sent, idle := make(chan result, 1), make(chan struct{})
	p.idle = idle
	go func() { // ends with SendSync, which waiting or the client's 6 s bound
		r, err := p.client.SendSync(waiting, toWire(p.n.topic, m))
		for busy(err) && time.Since(start) < answerTimeout && pause(waiting) == nil {
			r, err = p.client.SendSync(waiting, toWire(p.n.topic, m))
		}
		sent <- result{r, err}
		close(idle)
	}()
	var r *primitive.SendResult
	var err error
	select {
	case s := <-sent:
		r, err = s.r, s.err
	case <-waiting.Done():
		err = waiting.Err()
	}
	switch {
	case err != nil && ctx.Err() != nil:
		return brokers.Receipt{}, fmt.Errorf("send %s: %w", m.ID, ctx.Err())
	case err != nil:
		return brokers.Receipt{}, fmt.Errorf("send %s: %w", m.ID, p.failure(err))
	}
	took := time.Since(start)
	p.s.awaitCounted(ctx, p.n.topic, r.QueueOffset)
	p.s.trace(ctx, p.n, r.MsgID, m.Key, stored, strconv.FormatInt(start.UnixMilli(), 10), region, p.n.topic+"-producer", p.n.topic, r.MsgID, m.Type, m.Key, p.s.addr,
		strconv.Itoa(len(m.Body)), strconv.FormatInt(took.Milliseconds(), 10), "0", r.OffsetMsgID, "true", p.s.broker.nc.LocalAddr().String())
	receipt := brokers.Receipt{Took: took, Fields: []brokers.Field{
		{Key: "partitionOrQueue", Value: strconv.Itoa(r.MessageQueue.QueueId)},
		{Key: "offset", Value: strconv.FormatInt(r.QueueOffset, 10)},
		{Key: "brokerMessageId", Value: r.OffsetMsgID},
	}}
	if r.Status != primitive.SendOK {
		receipt.Fields = append(receipt.Fields, brokers.Field{Key: "sendStatus", Value: status(r.Status)})
	}
	return receipt, nil
}

// status is what was not SEND_OK, in the words of RocketMQ's SendStatus.
func status(s primitive.SendStatus) string {
	names := map[primitive.SendStatus]string{primitive.SendFlushDiskTimeout: "FLUSH_DISK_TIMEOUT",
		primitive.SendFlushSlaveTimeout: "FLUSH_SLAVE_TIMEOUT", primitive.SendSlaveNotAvailable: "SLAVE_NOT_AVAILABLE"}
	return cmp.Or(names[s], strconv.Itoa(int(s)))
}

// Close ends the client, behind the caller's back where a send that was given up
// still looks for its route.
func (p *sender) Close(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, closeTimeout)
	defer cancel()
	ended := make(chan struct{})
	go func() { // ends with the send, see there
		defer close(ended)
		<-p.idle
		p.client.Shutdown() //nolint:errcheck // it never fails
	}()
	select {
	case <-ended:
	case <-ctx.Done():
	}
	p.s.close()
	return nil
}

// busy reports whether the broker has dropped a message before it looked at it; the
// client has the code only as text.
func busy(err error) bool {
	return err != nil && strings.HasPrefix(err.Error(), fmt.Sprintf("CODE: %d, ", wire.SystemBusy))
}

// failure is what went wrong with a send, in the contract's words. The client
// has the broker's own words only as text.
func (p *sender) failure(err error) error {
	text := err.Error()
	switch {
	case errors.Is(err, context.Canceled): // by the watch, not by the caller
		return brokers.ErrConnectionLost
	case p.s.broker.alive.Err() != nil:
		return fmt.Errorf("%w: %w", brokers.ErrConnectionLost, err)
	case errors.Is(err, rmqerrors.ErrNotRunning):
		return fmt.Errorf("%w: %w", brokers.ErrClosed, err)
	case strings.HasSuffix(text, "route info not found"):
		return fmt.Errorf("%w: %w: %w", brokers.ErrRefused, brokers.ErrNotFound, err)
	case strings.HasPrefix(text, "CODE: "):
		return fmt.Errorf("%w: %w", brokers.ErrRefused, err)
	}
	return fmt.Errorf("%w: %w", brokers.ErrConnectionLost, err)
}

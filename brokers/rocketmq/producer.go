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

// sender publishes synchronously with the official client.
type sender struct {
	s      *session
	n      names
	client rmq.Producer
	idle   chan struct{} // closed when the last SendSync has returned
}

// OpenProducer checks that the topic exists and connects. The client library would let
// the broker create a missing topic.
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
		producer.WithCompressMsgBodyOverHowmuch(math.MaxInt), // never compress
	}
	if o.Manual {
		options = append(options, producer.WithQueueSelector(byNumber{}))
	}
	if s.access.tls { // the library skips certificate verification, but open has just verified the server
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

// result is the result of SendSync.
type result struct {
	r   *primitive.SendResult
	err error
}

// Send publishes, waits for the response and then waits until an inspector would count
// the message. If the broker stored the message but missed its flush or replication
// deadline, Send succeeds and the receipt has a sendStatus.
func (p *sender) Send(ctx context.Context, m brokers.Message) (brokers.Receipt, error) {
	start := time.Now()
	if p.s.broker.alive.Err() != nil {
		return brokers.Receipt{}, fmt.Errorf("send %s: %w", m.ID, brokers.ErrConnectionLost)
	}
	// The library keeps waiting after the connection is lost, and its route lookup ignores the context.
	waiting, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(p.s.broker.alive, cancel)()
	sent, idle := make(chan result, 1), make(chan struct{})
	p.idle = idle
	go func() { // bounded by waiting or by the library's 6 s timeout
		r, err := p.client.SendSync(waiting, toWire(p.n.topic, m))
		retryable := func() bool { return busy(err) && time.Since(start) < answerTimeout }
		for retryable() && pause(waiting) == nil {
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
	p.s.awaitCounted(ctx, p.n.topic, r.MessageQueue.QueueId, r.QueueOffset)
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

// status returns RocketMQ's name for a SendStatus other than SEND_OK.
func status(s primitive.SendStatus) string {
	names := map[primitive.SendStatus]string{primitive.SendFlushDiskTimeout: "FLUSH_DISK_TIMEOUT",
		primitive.SendFlushSlaveTimeout: "FLUSH_SLAVE_TIMEOUT", primitive.SendSlaveNotAvailable: "SLAVE_NOT_AVAILABLE"}
	return cmp.Or(names[s], strconv.Itoa(int(s)))
}

// Close shuts down the client. The shutdown continues in the background if an abandoned
// send is still looking up its route.
func (p *sender) Close(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, closeTimeout)
	defer cancel()
	ended := make(chan struct{})
	go func() { // bounded like the goroutine in Send
		defer close(ended)
		<-p.idle
		p.client.Shutdown() //nolint:errcheck // never fails
	}()
	select {
	case <-ended:
	case <-ctx.Done():
	}
	p.s.close()
	return nil
}

// busy reports whether the broker dropped the message unprocessed. The library exposes
// the code only as text.
func busy(err error) bool {
	return err != nil && strings.HasPrefix(err.Error(), fmt.Sprintf("CODE: %d, ", wire.SystemBusy))
}

// failure maps a send error to the errors of package brokers. The library exposes broker
// errors only as text.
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

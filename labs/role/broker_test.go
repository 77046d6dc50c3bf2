package role

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/rabbitmq"
)

// fakeBroker is a driver with a single in-memory queue. Its fields inject failures.
type fakeBroker struct {
	rabbitmq.Driver // provides the vocabulary

	onEmpty  func() // called once, when a consumer finds the queue empty
	ackErr   error
	nackErr  error
	sendErr  error
	openErr  error
	closeErr error
	counts   bool // the broker counts requeues
	broken   bool // an empty queue is a lost connection

	mu       sync.Mutex
	queue    []handed
	dead     []handed          // dead letters
	open     []brokers.Message // undecided half messages
	log      []string          // the role's requests, in order
	prepared int
}

type handed struct {
	m       brokers.Message
	again   bool
	returns int // the broker's requeue count
}

func (b *fakeBroker) note(format string, a ...any) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.log = append(b.log, fmt.Sprintf(format, a...))
}

// asked returns the role's requests, in order.
func (b *fakeBroker) asked() []string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return append([]string(nil), b.log...)
}

func (b *fakeBroker) Check(brokers.Destination) error { return nil }

func (b *fakeBroker) Prepare(context.Context, brokers.Address, brokers.Destination) error {
	b.prepared++
	return b.openErr
}

func (b *fakeBroker) Remove(context.Context, brokers.Address, brokers.Destination) error { return nil }

func (b *fakeBroker) OpenInspector(context.Context, brokers.Address) (brokers.Inspector, error) {
	return fakeInspector{b}, nil
}

// fakeInspector reports only the dead letters.
type fakeInspector struct{ b *fakeBroker }

func (i fakeInspector) State(_ context.Context, d brokers.Destination) (brokers.State, error) {
	if !strings.HasSuffix(d.Queue, "-dlq") {
		return brokers.State{}, errors.New("a role looks at the dead letters only")
	}
	return brokers.State{Left: int64(len(i.b.dead))}, i.b.openErr
}

func (fakeInspector) Close() error { return nil }

func (b *fakeBroker) Probe(context.Context, brokers.Address) (string, error) { return "0", nil }

func (b *fakeBroker) OpenProducer(_ context.Context, _ brokers.Address, d brokers.Destination, _ brokers.ProducerOptions) (brokers.Producer, error) {
	return &fakeProducer{b, d}, b.openErr
}

func (b *fakeBroker) OpenConsumer(_ context.Context, _ brokers.Address, d brokers.Destination, o brokers.ConsumerOptions) (brokers.Consumer, error) {
	from := &b.queue
	if strings.HasSuffix(d.Queue, "-dlq") {
		from = &b.dead
	}
	b.note("open %s prefetch %d heartbeat %s", o.Consumer, o.Prefetch, o.Duration("heartbeat"))
	if b.openErr != nil {
		return nil, b.openErr
	}
	return &fakeConsumer{b: b, from: from, name: o.Consumer, closed: make(chan struct{})}, nil
}

type fakeProducer struct {
	b *fakeBroker
	d brokers.Destination
}

func (p *fakeProducer) Send(_ context.Context, m brokers.Message) (brokers.Receipt, error) {
	if p.b.sendErr != nil {
		return brokers.Receipt{}, p.b.sendErr
	}
	if p.d.Queue != "orders.crash" {
		p.b.note("send %s to %s attempt=%d", m.Key, p.d.Queue, m.Attempt())
	}
	p.b.mu.Lock()
	defer p.b.mu.Unlock()
	to := &p.b.queue // the retry queue has no delay
	if strings.HasSuffix(p.d.Queue, "-dlq") {
		to = &p.b.dead
	}
	*to = append(*to, handed{m: m})
	return brokers.Receipt{Fields: []brokers.Field{{Key: "routingKey", Value: p.d.Queue}}}, nil
}

func (p *fakeProducer) Close(context.Context) error { return nil }

// OpenTransactional returns a producer that receives checks for earlier undecided messages.
func (b *fakeBroker) OpenTransactional(_ context.Context, _ brokers.Address, d brokers.Destination, _ brokers.ProducerOptions) (brokers.Transactional, error) {
	return &fakeTransactional{fakeProducer{b, d}}, b.openErr
}

type fakeTransactional struct{ fakeProducer }

type fakeHalf struct {
	p *fakeTransactional
	m brokers.Message
}

func (p *fakeTransactional) Begin(_ context.Context, m brokers.Message) (brokers.Half, error) {
	return fakeHalf{p, m}, nil
}

func (p *fakeTransactional) Asked(ctx context.Context) (brokers.Half, error) {
	<-ctx.Done() // send the check as late as possible
	if len(p.b.open) == 0 {
		return nil, ctx.Err()
	}
	h := fakeHalf{p, p.b.open[0]}
	p.b.open = p.b.open[1:]
	return h, nil
}

func (h fakeHalf) Message() brokers.Message { return h.m }

func (h fakeHalf) End(ctx context.Context, commit bool) (brokers.Receipt, error) {
	h.p.b.note("end %s commit=%t", h.m.Key, commit)
	if !commit {
		return brokers.Receipt{}, nil
	}
	return h.p.Send(ctx, h.m)
}

type fakeConsumer struct {
	b      *fakeBroker
	from   *[]handed
	name   string
	once   sync.Once
	empty  sync.Once
	closed chan struct{}
}

func (c *fakeConsumer) Receive(ctx context.Context) (brokers.Delivery, error) {
	if ctx.Err() != nil {
		return nil, fmt.Errorf("receive: %w", ctx.Err())
	}
	c.b.mu.Lock()
	if len(*c.from) > 0 {
		h := (*c.from)[0]
		*c.from = (*c.from)[1:]
		c.b.mu.Unlock()
		return &fakeDelivery{c: c, h: h}, nil
	}
	c.b.mu.Unlock()
	if c.b.broken {
		return nil, fmt.Errorf("receive: %w", brokers.ErrConnectionLost)
	}
	if c.b.onEmpty != nil {
		c.empty.Do(c.b.onEmpty)
	}
	if c.b.broken { // may have changed meanwhile
		return nil, fmt.Errorf("receive: %w", brokers.ErrConnectionLost)
	}
	select {
	case <-ctx.Done():
		return nil, fmt.Errorf("receive: %w", ctx.Err())
	case <-c.closed:
		return nil, fmt.Errorf("receive: %w", brokers.ErrClosed)
	}
}

func (c *fakeConsumer) Cancel(context.Context) error {
	c.b.note("cancel")
	c.once.Do(func() { close(c.closed) })
	return nil
}

func (c *fakeConsumer) Close(context.Context) error {
	c.b.note("close")
	c.once.Do(func() { close(c.closed) })
	return c.b.closeErr
}

type fakeDelivery struct {
	c *fakeConsumer
	h handed
}

func (d *fakeDelivery) Message() brokers.Message { return d.h.m }

func (d *fakeDelivery) Marks() brokers.Marks {
	m := brokers.Marks{Redelivered: brokers.No, Attempt: d.h.m.Attempt() + d.h.returns, Consumer: d.c.name}
	if d.h.again {
		m.Redelivered = brokers.Yes
	}
	return m
}

func (d *fakeDelivery) Ack(context.Context) error {
	d.c.b.note("ack %s", d.h.m.Key)
	return d.c.b.ackErr
}

func (d *fakeDelivery) Nack(_ context.Context, requeue bool) error {
	d.c.b.note("nack %s requeue=%v", d.h.m.Key, requeue)
	if d.c.b.nackErr != nil {
		return d.c.b.nackErr
	}
	if requeue {
		d.c.b.mu.Lock()
		defer d.c.b.mu.Unlock()
		back := handed{m: d.h.m, again: true}
		if d.c.b.counts {
			back.returns = d.h.returns + 1
		}
		d.c.b.queue = append(d.c.b.queue, back)
	}
	return nil
}

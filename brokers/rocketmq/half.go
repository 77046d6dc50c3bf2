package rocketmq

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/apache/rocketmq-client-go/v2/primitive"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// transactional sends half messages on the driver's own connection. The official client
// does not register before its first send, so a restarted producer would get no
// transaction checks. That client also sends decisions without waiting for a response.
type transactional struct {
	s     *session
	topic string
	group string
	beat  []byte
	sent  time.Time // time of the last heartbeat

	mu   sync.Mutex
	open map[string]fields // current location of each half message, by UNIQ_KEY
}

// OpenTransactional connects and registers the producer for transaction checks.
func (Driver) OpenTransactional(ctx context.Context, at brokers.Address, d brokers.Destination, o brokers.ProducerOptions) (brokers.Transactional, error) {
	topic := onWire(d).topic
	s, err := open(ctx, at, topic)
	if err != nil {
		return nil, fmt.Errorf("open a transactional producer for topic %s: %w", d.Topic, err)
	}
	p := &transactional{s: s, topic: topic, group: topic + "-producer", open: map[string]fields{}}
	p.beat, err = json.Marshal(map[string]any{"clientID": instance(o.ClientName), "producerDataSet": []any{fields{"groupName": p.group}}})
	if err == nil {
		err = p.keepAlive(ctx)
	}
	if err != nil {
		s.close()
		return nil, fmt.Errorf("open a transactional producer for topic %s: %w", d.Topic, err)
	}
	s.watch(p.keepAlive)
	return p, nil
}

// keepAlive sends a heartbeat when due, and otherwise checks that the broker responds.
func (p *transactional) keepAlive(ctx context.Context) error {
	if time.Since(p.sent) < heartbeatInterval {
		_, err := p.s.maxOffset(ctx, p.topic)
		return err
	}
	_, err := p.s.broker.ask(ctx, wire.Heartbeat, nil, p.beat)
	if err == nil {
		p.sent = time.Now()
	}
	return err
}

// half is a message that awaits commit or rollback.
type half struct {
	p   *transactional
	m   brokers.Message
	key string // its UNIQ_KEY
}

// Begin stores a half message.
func (p *transactional) Begin(ctx context.Context, m brokers.Message) (brokers.Half, error) {
	w := toWire(p.topic, m)
	key := primitive.CreateUniqID()
	for name, value := range map[string]string{primitive.PropertyUniqueClientMessageIdKeyIndex: key,
		primitive.PropertyTransactionPrepared: "true", primitive.PropertyProducerGroup: p.group} {
		w.WithProperty(name, value)
	}
	a, err := p.s.broker.ask(ctx, wire.SendMessage, sendFields(p.group, w, wire.Half), w.Body)
	if err != nil {
		return nil, fmt.Errorf("send the half message %s: %w", m.ID, err)
	}
	id, err := primitive.UnmarshalMsgID([]byte(a.Fields["msgId"]))
	if err != nil {
		return nil, fmt.Errorf("send the half message %s: read the answer: %w", m.ID, err)
	}
	p.setLocation(key, strconv.FormatInt(id.Offset, 10), a.Fields["queueOffset"])
	return &half{p, m, key}, nil
}

// setLocation records where a half message is stored. Each check refers to a new copy.
// Deciding an older copy would leave the new copy open, to be checked and committed
// again.
func (p *transactional) setLocation(key, place, offset string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.open[key] = fields{"commitLogOffset": place, "tranStateTableOffset": offset}
}

// Asked waits for the broker's next transaction check.
func (p *transactional) Asked(ctx context.Context) (brokers.Half, error) {
	select {
	case q := <-p.s.broker.checks:
		ms, err := wire.Messages(q.Body)
		if err != nil || len(ms) != 1 {
			return nil, fmt.Errorf("read a transaction check: %d messages: %w", len(ms), err)
		}
		key := ms[0].Properties[primitive.PropertyUniqueClientMessageIdKeyIndex]
		p.setLocation(key, q.Fields["commitLogOffset"], q.Fields["tranStateTableOffset"])
		return &half{p, fromWire(&ms[0]), key}, nil
	case <-p.s.broker.alive.Done():
		return nil, fmt.Errorf("wait for a transaction check: %w", context.Cause(p.s.broker.alive))
	case <-ctx.Done():
		return nil, fmt.Errorf("wait for a transaction check: %w", ctx.Err())
	}
}

func (h *half) Message() brokers.Message { return h.m }

// End sends the decision. After a commit, End waits until an inspector would count the message.
func (h *half) End(ctx context.Context, commit bool) (brokers.Receipt, error) {
	start, decision := time.Now(), wire.Rollback
	if commit {
		decision = wire.Commit
	}
	h.p.mu.Lock()
	f := fields{"producerGroup": h.p.group, "commitOrRollback": strconv.Itoa(decision), "fromTransactionCheck": "false", "msgId": h.key, "transactionId": h.key}
	for name, value := range h.p.open[h.key] {
		f[name] = value
	}
	h.p.mu.Unlock()
	if _, err := h.p.s.broker.ask(ctx, wire.EndTransaction, f, nil); err != nil {
		return brokers.Receipt{}, fmt.Errorf("end the transaction of %s: %w", h.m.ID, err)
	}
	took := time.Since(start)
	if commit {
		h.p.s.awaitIndexed(ctx)
	}
	return brokers.Receipt{Took: took}, nil
}

// Close disconnects. The broker then sends its checks to other producers.
func (p *transactional) Close(context.Context) error {
	p.s.broker.end(brokers.ErrClosed)
	p.s.close()
	return nil
}

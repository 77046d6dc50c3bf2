package rocketmq

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/apache/rocketmq-client-go/v2/primitive"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// oneWay sends without waiting for a response. Like a client that has sent before, oneWay
// already has a route and a connection; the official client would look up both during the
// first send.
type oneWay struct {
	s     *session
	topic string
	group string
}

// Send returns once the message is written to the connection.
func (p *oneWay) Send(_ context.Context, m brokers.Message) (brokers.Receipt, error) {
	w := toWire(p.topic, m)
	w.WithProperty(primitive.PropertyUniqueClientMessageIdKeyIndex, primitive.CreateUniqID())
	if _, err := p.s.broker.send(wire.SendMessage, wire.OneWay, sendFields(p.group, w, 0), w.Body); err != nil {
		return brokers.Receipt{}, fmt.Errorf("send %s: %w", m.ID, err)
	}
	return brokers.Receipt{Unconfirmed: true}, nil
}

// Close closes the connection.
func (p *oneWay) Close(context.Context) error {
	p.s.close()
	return nil
}

// sendFields returns the parameters of a send request; kind holds the sysFlag bits.
func sendFields(group string, w *primitive.Message, kind int) fields {
	return fields{
		"producerGroup": group, "topic": w.Topic, "defaultTopic": "TBW102", "defaultTopicQueueNums": strconv.Itoa(queues), "queueId": "0",
		"sysFlag": strconv.Itoa(kind), "bornTimestamp": strconv.FormatInt(time.Now().UnixMilli(), 10), "flag": "0",
		"properties": wire.FormatProperties(w.GetProperties()), "reconsumeTimes": "0", "unitMode": "false", "batch": "false",
	}
}

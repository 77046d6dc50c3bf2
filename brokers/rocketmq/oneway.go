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

// oneWay sends and waits for nothing. It has its route and its connection before the
// first message, as a client that has sent before; the official one looks for both when
// it sends.
type oneWay struct {
	s     *session
	topic string
	group string
}

// Send returns when the message is on its way.
func (p *oneWay) Send(_ context.Context, m brokers.Message) (brokers.Receipt, error) {
	w := toWire(p.topic, m)
	w.WithProperty(primitive.PropertyUniqueClientMessageIdKeyIndex, primitive.CreateUniqID())
	if _, err := p.s.broker.send(wire.SendMessage, wire.OneWay, sending(p.group, w, 0), w.Body); err != nil {
		return brokers.Receipt{}, fmt.Errorf("send %s: %w", m.ID, err)
	}
	return brokers.Receipt{Unconfirmed: true}, nil
}

// Close ends the connection.
func (p *oneWay) Close(context.Context) error {
	p.s.close()
	return nil
}

// sending are the parameters of a request that sends a message, with the bits that say
// what kind it is.
func sending(group string, w *primitive.Message, kind int) fields {
	return fields{
		"producerGroup": group, "topic": w.Topic, "defaultTopic": "TBW102", "defaultTopicQueueNums": strconv.Itoa(queues), "queueId": "0",
		"sysFlag": strconv.Itoa(kind), "bornTimestamp": strconv.FormatInt(time.Now().UnixMilli(), 10), "flag": "0",
		"properties": wire.FormatProperties(w.GetProperties()), "reconsumeTimes": "0", "unitMode": "false", "batch": "false",
	}
}

package rocketmq

import (
	"context"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/apache/rocketmq-client-go/v2/primitive"

	"github.com/mqlab/mqlab/brokers"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// Ask sends the requests that mqadmin sends for queryMsgByKey, queryMsgTraceById and
// consumerConnection.
func (Driver) Ask(ctx context.Context, at brokers.Address, d brokers.Destination, keys []string) ([]brokers.Finding, error) {
	s, err := open(ctx, at, onWire(d).topic)
	if err != nil {
		return nil, fmt.Errorf("ask about topic %s: %w", d.Topic, err)
	}
	defer s.close()
	s.awaitIndexed(ctx)
	var found []brokers.Finding
	for _, key := range keys {
		about, err := s.about(ctx, d, key)
		if err != nil {
			return nil, fmt.Errorf("look for the key %s: %w", key, err)
		}
		found = append(found, about...)
	}
	readers, err := s.readers(ctx, d)
	if err != nil {
		return nil, fmt.Errorf("list the members of group %s: %w", d.Readers(), err)
	}
	return append(found, readers...), nil
}

// about finds the messages with a key in all Parts of d, and their traces.
func (s *session) about(ctx context.Context, d brokers.Destination, key string) ([]brokers.Finding, error) {
	var found []brokers.Finding
	for _, p := range d.Parts() {
		messages, err := s.byKey(ctx, onWire(p).topic, key)
		if err != nil {
			return nil, err
		}
		for _, m := range messages {
			plain := fromWire(&m)
			found = append(found, brokers.Finding{Word: brokers.Found, Message: &plain, Fields: []brokers.Field{{Key: "destination", Value: p.Name()},
				{Key: "partitionOrQueue", Value: strconv.Itoa(int(m.Queue))}, {Key: "offset", Value: strconv.FormatInt(m.Offset, 10)}, {Key: "brokerMessageId", Value: m.ID()}}})
		}
	}
	n := onWire(d)
	if n.trace == "" {
		return found, nil
	}
	traces, err := s.byKey(ctx, n.trace, key)
	for _, m := range traces {
		for _, t := range steps(m.Body) {
			found = append(found, brokers.Finding{Word: brokers.Traced, Fields: []brokers.Field{{Key: "aggregateId", Value: key}, {Key: "trace", Value: t.kind},
				{Key: "consumerGroup", Value: strings.Replace(t.group, d.OnWire(""), "", 1)}, {Key: "success", Value: t.success}}})
		}
	}
	return found, err
}

// byKey returns a topic's messages with a key, oldest first.
func (s *session) byKey(ctx context.Context, topic, key string) ([]wire.Message, error) {
	a, err := s.broker.call(ctx, wire.QueryMessage, fields{"topic": topic, "key": key, "maxNum": "64", "beginTimestamp": "0", "endTimestamp": strconv.FormatInt(math.MaxInt64, 10)}, nil)
	if err != nil || a.Code == wire.QueryNotFound {
		return nil, err
	}
	if err := refused(a); err != nil {
		return nil, err
	}
	messages, err := wire.Messages(a.Body)
	if err != nil {
		return nil, fmt.Errorf("read the answer to a query: %w", err)
	}
	messages = slices.DeleteFunc(messages, func(m wire.Message) bool { // the broker compares hashes only
		return !slices.Contains(strings.Fields(m.Properties[primitive.PropertyKeys]), key)
	})
	slices.SortFunc(messages, func(a, b wire.Message) int { return int(a.Offset - b.Offset) })
	return messages, nil
}

// readers returns the group's members and subscription. The broker keeps only the latest
// member's subscription for the whole group.
func (s *session) readers(ctx context.Context, d brokers.Destination) ([]brokers.Finding, error) {
	n := onWire(d)
	a, err := s.broker.call(ctx, wire.Connections, fields{"consumerGroup": n.group}, nil)
	if err != nil || a.Code == wire.NotOnline {
		return nil, err
	}
	if err := refused(a); err != nil {
		return nil, err
	}
	var group struct {
		Members []struct {
			ID string `json:"clientId"`
		} `json:"connectionSet"`
		Subscriptions map[string]struct {
			Tags string `json:"subString"`
		} `json:"subscriptionTable"`
	}
	if err := decode(a.Body, &group); err != nil {
		return nil, err
	}
	readers := brokers.Field{Key: "consumerGroup", Value: d.Readers()}
	var found []brokers.Finding
	for _, m := range group.Members {
		found = append(found, brokers.Finding{Word: brokers.Member, Fields: []brokers.Field{readers, {Key: "consumer", Value: m.ID}}})
	}
	return append(found, brokers.Finding{Word: brokers.Subscribes, Fields: []brokers.Field{readers,
		{Key: "destination", Value: d.Topic}, {Key: "tag", Value: group.Subscriptions[n.topic].Tags}}}), nil
}

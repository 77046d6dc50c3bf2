package rocketmq

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/mqlab/mqlab/brokers"
)

// Sift implements brokers.Sifter for the topic and for the group's retry topic.
func (Driver) Sift(
	ctx context.Context, at brokers.Address, d brokers.Destination, choose func(brokers.Message) brokers.Choice,
) (brokers.Sifted, error) {
	n := onWire(d)
	s, err := open(ctx, at, n.topic)
	if err != nil {
		return brokers.Sifted{}, err
	}
	defer s.close()
	sifter := sifter{session: s, group: n.group, choose: choose}
	for _, topic := range []string{n.topic, n.retry} {
		ends, err := s.ends(ctx, topic)
		for queue := 0; queue < len(ends) && err == nil; queue++ {
			err = sifter.sift(ctx, topic, queue, ends[queue])
		}
		if err != nil && !errors.Is(err, brokers.ErrNotFound) {
			return sifter.result, fmt.Errorf("look through topic %s: %w", d.Topic, err)
		}
	}
	return sifter.result, nil
}

type sifter struct {
	*session
	group  string
	choose func(brokers.Message) brokers.Choice
	last   brokers.Choice
	result brokers.Sifted
}

func (s *sifter) sift(ctx context.Context, topic string, queue int, end int64) error {
	committed, err := s.committedIn(ctx, s.group, topic, queue)
	if err != nil {
		return err
	}
	var cursor brokers.SiftCursor
	at := *cmp.Or(committed, new(int64))
	for s.result.Waiting += max(0, end-at); at < end && s.last != brokers.KeepRest; {
		next, messages, err := s.pull(ctx, toolsGroup, topic, queue, "*", at, false)
		if err != nil {
			return err
		}
		for i := 0; i < len(messages) && s.last != brokers.KeepRest; i++ {
			s.last = s.choose(fromWire(&messages[i]))
			s.result.Advance(&cursor, messages[i].Offset, s.last)
		}
		at = next
	}
	if cursor.Commit == 0 {
		return nil
	}
	return s.commitIn(ctx, s.group, topic, queue, cursor.Commit)
}

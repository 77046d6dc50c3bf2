package kafka

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/brokers"
)

// A broker that its controller misses for a moment leads nothing; the topic is
// there all the same.
func TestLeaderComesBack(t *testing.T) {
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	var asked atomic.Int32
	c.ControlKey(int16(kmsg.Metadata), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		q := r.(*kmsg.MetadataRequest)
		if len(q.Topics) != 1 || asked.Add(1) > 3 {
			return nil, nil, false
		}
		res := r.ResponseKind().(*kmsg.MetadataResponse)
		topic := kmsg.NewMetadataResponseTopic()
		topic.Topic = q.Topics[0].Topic
		partition := kmsg.NewMetadataResponseTopicPartition()
		partition.Leader = -1
		topic.Partitions = append(topic.Partitions, partition)
		res.Topics = append(res.Topics, topic)
		return res, nil, true
	})
	at, err := brokers.ParseAddress("kafka://" + c.ListenAddrs()[0])
	if err != nil {
		t.Fatal(err)
	}
	err = administer(t.Context(), at, "test", func(s *session) error {
		n, err := s.topic(t.Context(), brokers.Destination{Topic: "orders"})
		if n != 1 {
			t.Errorf("%d partitions", n)
		}
		return err
	})
	if err != nil || asked.Load() != 4 {
		t.Errorf("asked %d times: %v", asked.Load(), err)
	}
}

// A topic that is there is taken as it is, unless the scenario says otherwise.
func TestPrepareWhatIsThere(t *testing.T) {
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(3, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	at, err := brokers.ParseAddress("kafka://" + c.ListenAddrs()[0])
	if err != nil {
		t.Fatal(err)
	}
	for partitions, fits := range map[string]bool{"": true, "3": true, "1": false} {
		d := brokers.Destination{Topic: "orders", Settings: brokers.Settings{}}
		if partitions != "" {
			d.Settings["partitions"] = partitions
		}
		if err := (Driver{}).Prepare(t.Context(), at, d); (err == nil) != fits || err != nil && !errors.Is(err, brokers.ErrRefused) {
			t.Errorf("partitions %q: %v", partitions, err)
		}
	}
}

// A broker that is missed for a moment can hold no new topic.
func TestBrokerComesBack(t *testing.T) {
	c, err := kfake.NewCluster(kfake.NumBrokers(1))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	var asked atomic.Int32
	c.ControlKey(int16(kmsg.CreateTopics), func(r kmsg.Request) (kmsg.Response, error, bool) {
		c.KeepControl()
		if asked.Add(1) > 3 {
			return nil, nil, false
		}
		res := r.ResponseKind().(*kmsg.CreateTopicsResponse)
		one := kmsg.NewCreateTopicsResponseTopic()
		one.Topic, one.ErrorCode = r.(*kmsg.CreateTopicsRequest).Topics[0].Topic, kerr.InvalidReplicationFactor.Code
		res.Topics = append(res.Topics, one)
		return res, nil, true
	})
	at, err := brokers.ParseAddress("kafka://" + c.ListenAddrs()[0])
	if err != nil {
		t.Fatal(err)
	}
	if err := (Driver{}).Prepare(t.Context(), at, brokers.Destination{Topic: "orders"}); err != nil || asked.Load() != 4 {
		t.Errorf("asked %d times: %v", asked.Load(), err)
	}
}

// A broker that is missed for a moment coordinates no group and leads no partition; its
// numbers come a little later, and not an error.
func TestNumbersComeBack(t *testing.T) {
	refusals := []struct {
		key    kmsg.Key
		refuse func(kmsg.Request, kmsg.Response)
	}{
		{kmsg.FindCoordinator, func(q kmsg.Request, r kmsg.Response) {
			res := r.(*kmsg.FindCoordinatorResponse)
			res.ErrorCode = kerr.CoordinatorNotAvailable.Code
			for _, key := range q.(*kmsg.FindCoordinatorRequest).CoordinatorKeys {
				one := kmsg.NewFindCoordinatorResponseCoordinator()
				one.Key, one.ErrorCode = key, kerr.CoordinatorNotAvailable.Code
				res.Coordinators = append(res.Coordinators, one)
			}
		}},
		{kmsg.FindCoordinator, func(q kmsg.Request, r kmsg.Response) { // one that is in no list of brokers
			res := r.(*kmsg.FindCoordinatorResponse)
			res.NodeID = 7
			for _, key := range q.(*kmsg.FindCoordinatorRequest).CoordinatorKeys {
				one := kmsg.NewFindCoordinatorResponseCoordinator()
				one.Key, one.NodeID = key, 7
				res.Coordinators = append(res.Coordinators, one)
			}
		}},
		{kmsg.ListOffsets, func(q kmsg.Request, r kmsg.Response) {
			partition := kmsg.NewListOffsetsResponseTopicPartition()
			partition.ErrorCode = kerr.LeaderNotAvailable.Code
			topic := kmsg.NewListOffsetsResponseTopic()
			topic.Topic, topic.Partitions = q.(*kmsg.ListOffsetsRequest).Topics[0].Topic, append(topic.Partitions, partition)
			r.(*kmsg.ListOffsetsResponse).Topics = append(r.(*kmsg.ListOffsetsResponse).Topics, topic)
		}},
	}
	for _, of := range refusals {
		c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		var asked atomic.Int32
		c.ControlKey(int16(of.key), func(q kmsg.Request) (kmsg.Response, error, bool) {
			c.KeepControl()
			if asked.Add(1) > 60 {
				return nil, nil, false
			}
			r := q.ResponseKind()
			of.refuse(q, r)
			return r, nil, true
		})
		at, err := brokers.ParseAddress("kafka://" + c.ListenAddrs()[0])
		if err != nil {
			t.Fatal(err)
		}
		i, err := Driver{}.OpenInspector(t.Context(), at)
		if err != nil {
			t.Fatal(err)
		}
		defer i.Close() //nolint:errcheck // it never fails
		if s, err := i.State(t.Context(), brokers.Destination{Topic: "orders"}); err != nil || s.Left != 0 {
			t.Errorf("after %d questions: %+v, %v", asked.Load(), s, err)
		}
	}
}

// A coordinator that stays away is told of; one that was there in between is waited for.
func TestCoordinatorStaysAway(t *testing.T) {
	for _, c := range []struct {
		pause time.Duration
		bears bool
	}{{returns / 5, false}, {2 * returns, true}} {
		var waits consumer
		now, bears := time.Now(), true
		for range 10 {
			now = now.Add(c.pause)
			bears = bears && waits.bears(now)
		}
		if bears != c.bears {
			t.Errorf("away every %v: bears it is %v", c.pause, bears)
		}
	}
}

// The last word of a broker is told with the end of the context.
func TestLastWord(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	err := again(ctx, func() error {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		cancel()
		return kerr.LeaderNotAvailable
	})
	if !errors.Is(err, context.Canceled) || !strings.Contains(err.Error(), "LEADER_NOT_AVAILABLE") {
		t.Error(err)
	}
}

// A busy broker can forget a member that has just joined; the client joins again, and
// who waits for a message learns nothing of it.
func TestMemberIsForgotten(t *testing.T) {
	c, err := kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(1, "orders"))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	var refused atomic.Bool
	c.ControlKey(int16(kmsg.SyncGroup), func(r kmsg.Request) (kmsg.Response, error, bool) {
		if refused.Swap(true) {
			return nil, nil, false
		}
		res := r.ResponseKind().(*kmsg.SyncGroupResponse)
		res.ErrorCode = kerr.UnknownMemberID.Code
		return res, nil, true
	})
	at, err := brokers.ParseAddress("kafka://" + c.ListenAddrs()[0])
	if err != nil {
		t.Fatal(err)
	}
	d := brokers.Destination{Topic: "orders"}
	p, err := (Driver{}).OpenProducer(t.Context(), at, d, brokers.ProducerOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer p.Close(t.Context()) //nolint:errcheck // it never fails
	if _, err := p.Send(t.Context(), brokers.Message{ID: "m1", Body: []byte("x")}); err != nil {
		t.Fatal(err)
	}
	reader, err := (Driver{}).OpenConsumer(t.Context(), at, d, brokers.ConsumerOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close(t.Context()) //nolint:errcheck // it never fails
	if got, err := reader.Receive(t.Context()); err != nil || got.Message().ID != "m1" || !refused.Load() {
		t.Errorf("received %v, %v; refused %v", got, err, refused.Load())
	}
}

// Kafka counts nothing, so that a second attempt needs a topic of its own.
func TestAttemptsNeedATopic(t *testing.T) {
	for attempts, fits := range map[string]bool{"1": true, "2": false} {
		d := brokers.Destination{Topic: "orders", DLQ: &brokers.Place{}, Settings: brokers.Settings{"max-attempts": attempts}}
		if err := (Driver{}).Check(d); (err == nil) != fits {
			t.Errorf("%s attempts: %v", attempts, err)
		}
		d.Retry = &brokers.Place{}
		if err := (Driver{}).Check(d); err != nil {
			t.Errorf("%s attempts with a retry topic: %v", attempts, err)
		}
	}
}

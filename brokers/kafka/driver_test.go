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

// A topic still exists while its broker is fenced and leads no partition.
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

// Prepare accepts an existing topic unless the scenario asks for another partition count.
func TestPrepareExistingTopic(t *testing.T) {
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

// Prepare waits for a fenced broker, which cannot host a new topic.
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

// State waits for a fenced broker, which coordinates no group and leads no partition.
func TestStateWaitsForFencedBroker(t *testing.T) {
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
		{kmsg.FindCoordinator, func(q kmsg.Request, r kmsg.Response) { // a coordinator missing from the broker list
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
		defer i.Close() //nolint:errcheck // never fails
		if s, err := i.State(t.Context(), brokers.Destination{Topic: "orders"}); err != nil || s.Left != 0 {
			t.Errorf("after %d requests: %+v, %v", asked.Load(), s, err)
		}
	}
}

// A lasting coordinator outage is an error; separate short outages are not.
func TestCoordinatorStaysAway(t *testing.T) {
	for _, c := range []struct {
		pause                time.Duration
		coordinatorMayReturn bool
	}{{recoveryTimeout / 5, false}, {2 * recoveryTimeout, true}} {
		var waits consumer
		now, coordinatorMayReturn := time.Now(), true
		for range 10 {
			now = now.Add(c.pause)
			coordinatorMayReturn = coordinatorMayReturn && waits.coordinatorMayReturn(now)
		}
		if coordinatorMayReturn != c.coordinatorMayReturn {
			t.Errorf("unavailable every %v: coordinatorMayReturn = %v", c.pause, coordinatorMayReturn)
		}
	}
}

// The context's error includes the broker's last error.
func TestRetryKeepsLastError(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	err := retry(ctx, func() error {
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

// A busy broker can forget a new member. The client rejoins without failing Receive.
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
	defer p.Close(t.Context()) //nolint:errcheck // never fails
	if _, err := p.Send(t.Context(), brokers.Message{ID: "m1", Body: []byte("x")}); err != nil {
		t.Fatal(err)
	}
	reader, err := (Driver{}).OpenConsumer(t.Context(), at, d, brokers.ConsumerOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close(t.Context()) //nolint:errcheck // never fails
	if got, err := reader.Receive(t.Context()); err != nil || got.Message().ID != "m1" || !refused.Load() {
		t.Errorf("received %v, %v; refused %v", got, err, refused.Load())
	}
}

// Kafka does not count attempts, so retries need their own topic.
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

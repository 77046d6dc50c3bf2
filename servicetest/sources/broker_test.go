package sources

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/kafka"
	kafkatap "github.com/mqlab/mqlab/brokers/kafka/tap"
	"github.com/mqlab/mqlab/brokers/pulsar"
	pulsartap "github.com/mqlab/mqlab/brokers/pulsar/tap"
	"github.com/mqlab/mqlab/brokers/rabbitmq"
	rabbittap "github.com/mqlab/mqlab/brokers/rabbitmq/tap"
	"github.com/mqlab/mqlab/brokers/rocketmq"
	rockettap "github.com/mqlab/mqlab/brokers/rocketmq/tap"
	"github.com/mqlab/mqlab/brokers/standin"
	"github.com/mqlab/mqlab/brokers/standin/amqp"
	kafkastandin "github.com/mqlab/mqlab/brokers/standin/kafka"
	pulsarstandin "github.com/mqlab/mqlab/brokers/standin/pulsar"
	"github.com/mqlab/mqlab/brokers/standin/remoting"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// located is a broker that only knows its address.
type located struct {
	brokers.Control
	address brokers.Address
}

func (l located) Origin() brokers.Origin {
	return brokers.Origin{Address: l.address, Provider: "embedded"}
}

// simulated returns the configuration of a source on a new simulated broker.
func simulated(t *testing.T, product string) Config {
	t.Helper()
	c := Config{Clock: timing.System{}, Patience: time.Minute, OwnsPort: func() bool { return true },
		Scenario: &scenario.Scenario{Message: "order-{n}", Test: &scenario.Test{Partitions: 3}}}
	c.Scenario.Destination.Topic = "orders"
	var s standin.Server
	var o standin.Options
	switch product {
	case "kafka":
		s, c.Driver, c.Protocol = must(kafkastandin.Open(t.Context(), o)), kafka.Driver{}, kafkatap.Protocol()
	case "rocketmq":
		s, c.Driver, c.Protocol = must(remoting.Open(t.Context(), o)), rocketmq.Driver{}, rockettap.Protocol()
	case "pulsar":
		s, c.Driver, c.Protocol = must(pulsarstandin.Open(t.Context(), o)), pulsar.Driver{}, pulsartap.Protocol()
	default:
		s, c.Driver, c.Protocol = must(amqp.Open(t.Context(), o)), rabbitmq.Driver{}, rabbittap.Protocol()
		c.Scenario.Destination = brokers.Destination{Queue: "orders"}
	}
	t.Cleanup(func() { check(t, s.Close()) })
	c.Broker = located{address: must(brokers.ParseAddress(s.URL()))}
	return c
}

func prepared(t *testing.T, c Config) Source {
	t.Helper()
	s := OnBroker(c)
	t.Cleanup(func() { s.Close(context.WithoutCancel(t.Context())) })
	check(t, s.Prepare(t.Context()))
	return s
}

// ends sends a message on each lane and returns the ends of the partitions.
func ends(t *testing.T, s Source, lanes ...int) []int64 {
	t.Helper()
	o := s.(*offsets)
	for n, lane := range lanes {
		check(t, s.Send(t.Context(), Parcel{Fixture: o.Scenario.Generate("", int64(n)), Lane: lane}))
	}
	check(t, o.measure(t.Context()))
	return o.ends
}

// fetch plays a program that fetches from an offset.
func fetch(c Config, partition int, offset int64) {
	at := wire.Partition{Topic: "orders", Name: fmt.Sprint(partition)}
	c.Protocol.Offsets.Ask(wire.Position{Partition: at, Offset: offset})
}

func TestLanes(t *testing.T) {
	for _, product := range []string{"kafka", "rocketmq"} {
		t.Run(product, func(t *testing.T) {
			c := simulated(t, product)
			if got := ends(t, prepared(t, c), 0, 0, 3, 1, 1, 2); !slices.Equal(got, []int64{3, 2, 1}) {
				t.Errorf("the partitions end at %v", got)
			}
			c.Scenario.Key, c.Scenario.Test.Partitions = "account", 1 // the topic keeps its partitions
			want := []int64{3, 2, 1}
			want[c.Driver.(brokers.Partitioner).PartitionOf("account", 3)] += 3
			if got := ends(t, prepared(t, c), 0, 1, 2); !slices.Equal(got, want) {
				t.Errorf("with one key the partitions end at %v, want %v", got, want)
			}
		})
	}
}

func TestOnlyReadPartitionsGetMessages(t *testing.T) {
	c := simulated(t, "kafka")
	ends(t, prepared(t, c), 2) // of an earlier test
	s := prepared(t, c)
	fetch(c, 1, 0)
	got := ends(t, s, 0, 1, 2)
	if used, all := s.(Cursor).Partitions(); used != 1 || all != 3 || !slices.Equal(got, []int64{0, 3, 1}) {
		t.Errorf("%d of %d partitions are used, and they end at %v", used, all, got)
	}
	for offset, want := range []bool{true, true, true, false} {
		if fetch(c, 1, int64(offset)); must(s.Pending(t.Context())).Messages != want {
			t.Errorf("at offset %d, pending is not %v", offset, want)
		}
	}
}

func TestStoredOffsetBeyondTheEnd(t *testing.T) {
	c := simulated(t, "kafka")
	s := prepared(t, c)
	fetch(c, 0, 7)
	err := s.Send(t.Context(), Parcel{})
	_, ok := errors.AsType[history.Obstacle](err)
	if !ok || !strings.Contains(err.Error(), "clear the stored offsets") {
		t.Errorf("Send returned %v", err)
	}
}

func TestDiscard(t *testing.T) {
	for _, product := range []string{"kafka", "rocketmq", "rabbitmq"} {
		c := simulated(t, product)
		s := prepared(t, c)
		check(t, s.(Creator).Create(t.Context()))
		check(t, s.Send(t.Context(), Parcel{Fixture: c.Scenario.Generate("", 1)}))
		check(t, s.(Discarder).Discard(t.Context()))
		inspector := must(c.Driver.OpenInspector(t.Context(), c.Broker.Origin().Address))
		if state := must(inspector.State(t.Context(), c.Scenario.DestinationOf(""))); state.Left != 0 {
			t.Errorf("%s has %d messages left", product, state.Left)
		}
		check(t, inspector.Close())
	}
}

func TestParcels(t *testing.T) {
	c := simulated(t, "rabbitmq")
	c.Scenario.Send = "true"
	s := prepared(t, c)
	check(t, s.(Creator).Create(t.Context()))
	failing := scenario.Fixture{Body: []byte("false"), Seed: "exec: false"}
	check(t, s.Send(t.Context(), Parcel{Fixture: failing, Again: true, Raw: true}))
	if !must(s.Pending(t.Context())).Messages {
		t.Error("the raw message is not in the queue")
	}
	err := s.Send(t.Context(), Parcel{Fixture: scenario.Fixture{Body: []byte("true")}, LoseConfirm: true})
	if !errors.Is(err, ErrNoConfirm) {
		t.Errorf("a command without a confirm: %v", err)
	}
}

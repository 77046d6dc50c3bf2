package tap

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/observe/wire/wiretest"
)

// pacer is the watcher of `mqlab test`.
type pacer struct{ *wiretest.Diary }

func (pacer) Withhold() bool { return false }

// instance starts a client behind its own entrance. The result makes the instance count as ended.
func (s *stage) instance(t *testing.T, opts ...kgo.Opt) (d *wiretest.Diary, end func()) {
	t.Helper()
	d = &wiretest.Diary{}
	var ended atomic.Bool
	e := s.proxy.Entrance(pacer{d})
	e.Follow(ended.Load)
	t.Cleanup(e.Close)
	port, err := e.Port(t.Context(), s.proxy.Port())
	if err != nil {
		t.Fatal(err)
	}
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers("127.0.0.1:1"), kgo.DisableClientMetrics(),
		kgo.WithContext(t.Context()), // Close would otherwise wait for a rebalance to end
		kgo.HeartbeatInterval(100*time.Millisecond), kgo.Dialer(dialPort(port)))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cl.Close)
	return d, func() { ended.Store(true) }
}

func TestBuryLeavesRunningInstancesAlone(t *testing.T) {
	for name, balancer := range map[string]kgo.Opt{
		"eager": kgo.Balancers(kgo.RangeBalancer()), "cooperative": kgo.Balancers(kgo.CooperativeStickyBalancer()),
	} {
		t.Run(name, func(t *testing.T) {
			s, opts := open(t, 3), []kgo.Opt{balancer, kgo.ConsumerGroup("ledger"), kgo.ConsumeTopics("orders")}
			first, end := s.instance(t, opts...)
			first.Told(t, "subscribed to orders by ledger")
			second, _ := s.instance(t, opts...)
			second.Told(t, "subscribed to orders by ledger")
			if err := s.proxy.Closed(t.Context()); err != nil {
				t.Fatal(err)
			}
			if done, err := s.proxy.Bury(t.Context()); done != "" || err != nil {
				t.Errorf("with two running instances: %q, %v", done, err)
			}
			end()
			if done, err := s.proxy.Bury(t.Context()); !strings.HasPrefix(done, "1 member(s)") || err != nil {
				t.Errorf("after the end of an instance: %q, %v", done, err)
			}
		})
	}
}

// A client goes on fetching its old partitions while it asks for its position in a new one.
func TestNewPartitionWaitsForNoLongPoll(t *testing.T) {
	old, taken := wire.Partition{Topic: "orders", Name: "0"}, wire.Partition{Topic: "orders", Name: "1"}
	tap := &tap{watch: pacer{}, program: &program{
		partitions: map[string]int{"orders": 2}, members: map[string]*member{"only": {assigned: []wire.Partition{old, taken}}},
	}}
	for _, at := range []wire.Partition{old, taken} {
		tap.offsets.Of(t.Context()).Ask(wire.Position{Partition: at})
		if short := tap.shorten(t.Context(), &kmsg.FetchRequest{MaxWaitMillis: 5000}); short != (at == old) {
			t.Errorf("with positions up to partition %s, shorten returns %t", at.Name, short)
		}
	}
}

func TestProgramWithOwnPartitionSubscribes(t *testing.T) {
	own := map[string]map[int32]kgo.Offset{"orders": {0: kgo.NewOffset().AtEnd()}}
	d, _ := open(t, 3).instance(t, kgo.ConsumePartitions(own))
	d.Told(t, "subscribed to orders")
}

func dialPort(port int) func(context.Context, string, string) (net.Conn, error) {
	return func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, fmt.Sprint("127.0.0.1:", port))
	}
}

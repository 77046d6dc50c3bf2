package remoting

import (
	"bytes"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/mqlab/mqlab/brokers/internal/simclock"
	"github.com/mqlab/mqlab/brokers/standin"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

func (c *client) skip(by time.Duration) {
	c.t.Helper()
	c.must(simclock.Code, nil, simclock.Param, by)
}

func TestSkipEndsDelays(t *testing.T) {
	for property, value := range map[string]string{
		"DELAY": "17", "TIMER_DELAY_SEC": "3600", "TIMER_DELAY_MS": "3600000", "TIMER_DELIVER_MS": "3600007",
	} {
		c := connect(t, standin.Options{})
		c.prepare()
		c.skip(24 * time.Hour) // the producer's clock is behind
		c.produce(0, "later", "bornTimestamp", 7, "properties", property+"\x01"+value+"\x02")
		if next := c.s.b.nextDue(); next.Place != "" {
			t.Errorf("%s: without a reader, next is %v", property, next)
		}
		c.skip(50 * time.Minute)
		if a := c.pull("t", "g", 0, 0); a.Code != wire.PullNotFound {
			t.Errorf("%s: the message came early", property)
		}
		next := c.s.b.nextDue()
		if next.Place != "t" || next.In.Round(time.Minute) != 10*time.Minute {
			t.Errorf("%s: next is %v", property, next)
		}
		c.skip(next.In)
		has(t, c.pull("t", "g", 0, 0), "later")
	}
}

func TestSkipEndsOnlyAbandonedLocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b, holder := newBroker(netip.AddrPort{}), &conn{}
		lock := func(c *conn, client string) bool {
			a := b.run(c, &wire.Frame{Code: wire.LockQueues, Body: lockBody("g", client)})
			return bytes.Contains(a.Body, []byte(lockedQueue))
		}
		lock(holder, "a")
		b.clock.Advance(time.Hour)
		b.leave(holder)
		if lock(nil, "b") {
			t.Error("a skip has expired the lock of a connected client")
		}
		b.clock.Advance(lockLife)
		if !lock(nil, "b") {
			t.Error("an abandoned lock has outlasted a skip")
		}
	})
}

func TestSkipsSpareTheChecksOfAHalfMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBroker(netip.MustParseAddrPort("127.0.0.1:1"))
		b.senders["p"] = []*conn{{out: standin.NewOutbox()}}
		m := &wire.Message{Topic: "t", BornHost: b.addr, Properties: map[string]string{propSender: "p"}}
		b.storeHalf(m)
		for range 60 {
			b.clock.Advance(time.Second)
		}
		b.clock.Advance(time.Hour) // the producer could answer none of the further checks
		if checks := b.halves[m.Place]; checks != 2 {
			t.Errorf("%d checks, want 2", checks)
		}
	})
}

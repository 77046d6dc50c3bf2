package remoting

import (
	"bytes"
	"fmt"
	"net/netip"
	"testing"
	"testing/synctest"
	"time"

	"github.com/mqlab/mqlab/brokers/standin"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

const lockedQueue = `{"topic":"t","brokerName":"b","queueId":1}`

func lockBody(group, client string) []byte {
	return fmt.Appendf(nil, `{"consumerGroup":%q,"clientId":%q,"mqSet":[%s]}`, group, client, lockedQueue)
}

func TestQueueLocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		b := newBroker(netip.AddrPort{})
		for _, step := range []struct {
			name          string
			after         time.Duration
			code          int
			group, client string
			granted       bool
		}{
			{"free queue", 0, wire.LockQueues, "g", "a", true},
			{"another group", 0, wire.LockQueues, "h", "b", true},
			{"unlock by another client", 0, wire.UnlockQueues, "g", "b", false},
			{"locked queue", 0, wire.LockQueues, "g", "b", false},
			{"renewal", lockLife, wire.LockQueues, "g", "a", true},
			{"renewed lock", lockLife, wire.LockQueues, "g", "b", false},
			{"expired lock", time.Second, wire.LockQueues, "g", "b", true},
			{"unlock", 0, wire.UnlockQueues, "g", "b", false},
			{"unlocked queue", 0, wire.LockQueues, "g", "a", true},
		} {
			time.Sleep(step.after) // advances the fake clock
			a := b.run(nil, &wire.Frame{Code: step.code, Body: lockBody(step.group, step.client)})
			if a.Code != wire.Success || bytes.Contains(a.Body, []byte(lockedQueue)) != step.granted {
				t.Errorf("%s: code %d, body %s", step.name, a.Code, a.Body)
			}
		}
	})
}

func TestOrderlyConsumerGivesUp(t *testing.T) {
	c := connect(t, standin.Options{})
	c.must(wire.CreateTopic, nil, "topic", "%RETRY%g", "readQueueNums", 1, "writeQueueNums", 1, "perm", readWrite)
	c.prepare()
	c.must(wire.SendShort, []byte("retried"), "b", "%RETRY%g", "j", 1, "l", 1)
	has(t, c.pull("%RETRY%g", "g", 0, 0), "retried")
	c.must(wire.SendShort, []byte("poison"), "b", "%RETRY%g", "j", 2, "l", 1, "i", "DELAY\x013\x02")
	has(t, c.pull("%DLQ%g", "g", 0, 0), "poison")
}

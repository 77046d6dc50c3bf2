//go:build linux && (amd64 || arm64)

package explore

import (
	"encoding/json"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/source"
)

// sleepers are consumers with slow timers. The sweepers among them skip a claimed message, and a timer
// finishes the claims of a crashed instance.
var sleepers = map[string]func(consumer){
	"acks-late-after-bad-json": func(c consumer) {
		var delay time.Duration
		c.each(10, func(o order) {
			if !json.Valid(o.Body) {
				delay = 12 * time.Second
				o.ack()
				return
			}
			markDone(strings.Trim(o.id, `"`))
			time.AfterFunc(delay, o.ack)
		})
	},
	"sweeps-a-file": func(c consumer) {
		var mu sync.Mutex
		go every(3*time.Minute, func() {
			mu.Lock()
			defer mu.Unlock()
			for id := range strings.FieldsSeq(read("claims")) {
				check(appendOnce(id))
			}
		})
		c.once(func(id string) {
			mu.Lock()
			defer mu.Unlock()
			if !strings.Contains(read("claims"), id) {
				appendLine("claims", id)
				appendLine("ledger", id)
			}
		})
	},
	// The claims expire on the server's clock, long after the test.
	"sweeps-a-server": func(c consumer) {
		q := openJobQueue()
		go every(time.Minute, func() { q.Keys(q.ctx, "claim:*") })
		c.once(func(id string) {
			if must(q.SetNX(q.ctx, "claim:"+id, 1, lease).Result()) {
				check(q.RPush(q.ctx, "done", id).Err())
			}
		})
	},
}

func every(period time.Duration, f func()) {
	for range time.Tick(period) {
		f()
	}
}

func TestClockSkipsToASlowSweeper(t *testing.T) {
	t.Parallel()
	test := newTest(t, "sweeps-a-file")
	succeed(t, os.WriteFile(test.State+"/claims", nil, 0o666))
	test.Setup.Choice.Only = []string{"/ledger"}
	expect(t, test, safe).expectCauses(t, none)

	test.Lab.Scenario.Test.RealTime = true
	expect(t, test, notSafe).expectCauses(t, skipped)
}

func TestSlowSweeperOnAServersClockIsInconclusive(t *testing.T) {
	t.Parallel()
	test := newTest(t, "sweeps-a-server", "REDIS=127.0.0.1:6379")
	sc := &test.Lab.Scenario
	sc.Test.Servers, sc.Test.Probe = []string{"redis"}, "redis://127.0.0.1: LRANGE done 0 -1"
	sc.Timeout, test.Setup.Choice.Only = source.Duration(5*time.Second), []string{"before rpush"}
	expect(t, test, assert.Inconclusive).expectCauses(t, cause{"waiting", evidence.Inconclusive})
}

func TestSlowHandlerOnABrokerNamesTheLease(t *testing.T) {
	t.Parallel()
	test := newHazardTest(t, "checks-then-appends")
	test.Setup.Choice.Skip, test.Setup.Choice.Strict, test.Setup.Choice.Only = nil, nil, []string{"slow before"}
	for _, f := range expect(t, test, safe).findings {
		const want = "a handler takes less than 30m, or 10s if it blocks the client's heartbeats"
		if f.Hazard == string(fault.Slow) && f.Condition != want {
			t.Errorf("%s: the condition is %q, want %q", f.Fault, f.Condition, want)
		}
	}
}

//go:build linux && (amd64 || arm64)

package servicetest

import (
	"encoding/json"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/compose/database/databasetest"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/scenario/source"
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
			for id := range strings.FieldsSeq(contentOf("claims")) {
				check(appendOnce(id))
			}
		})
		c.once(func(id string) {
			mu.Lock()
			defer mu.Unlock()
			replace("alive", "")
			if !strings.Contains(contentOf("claims"), id) {
				appendLine("claims", id)
				appendLine("ledger", id)
			}
		})
	},
	// The claims become due on the server's clock. The sweeper named by SWEEP finishes them, or only purges them.
	"sweeps-a-server": func(c consumer) {
		go every(time.Minute, func() { check(execute("%s FROM claims WHERE at < now() - interval '5 min'", os.Getenv("SWEEP"))) })
		c.once(func(id string) {
			if execute("INSERT INTO claims VALUES ('%s', now())", id) == nil {
				check(execute("INSERT INTO done VALUES ('%s')", id))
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
}

func TestSweeperOnAServersClock(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	const finishes = "INSERT INTO done SELECT id"
	for name, c := range map[string]struct {
		sweep, reason string
		own           bool
		verdict       assert.Outcome
	}{
		"the user's server": {sweep: finishes, verdict: assert.Inconclusive, reason: "--server postgres would decide it"},
		"mqlab's server":    {sweep: finishes, own: true, verdict: safe},
		"only a purge":      {sweep: "DELETE", verdict: notSafe, reason: "its redelivery was acknowledged without the step"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := newTest(t, "sweeps-a-server", "SWEEP="+c.sweep)
			sc, at := &test.Lab.Scenario, "postgres://postgres@127.0.0.1/postgres"
			if sc.Test.Servers = []string{"postgres"}; !c.own {
				sc.Test.Servers, at = nil, databasetest.Open(t, "postgres").Address
				sc.Test.Reach = probe.Addresses(need(scenario.ParseProbe(at + ": SELECT 1"))(t))
			}
			sc.Seed = at + ": CREATE TABLE IF NOT EXISTS claims (id text PRIMARY KEY, at timestamptz); CREATE TABLE IF NOT EXISTS done (id text)"
			sc.Test.Env, sc.Test.Probe = append(sc.Test.Env, "DATABASE="+at), at+": SELECT DISTINCT id FROM done"
			sc.Timeout, test.Setup.Choice.Only = source.Duration(15*time.Second), []string{"before INSERT INTO done"}
			sc.Test.Ignore = []string{"done"}
			expect(t, test, c.verdict).expectReason(t, c.reason)
		})
	}
}

func TestSlowHandlerOnABrokerNamesTheLease(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	test := newHazardTest(t, "checks-then-appends")
	test.Setup.Choice.Skip, test.Setup.Choice.Strict, test.Setup.Choice.Only = nil, nil, []string{"slow before"}
	test.Setup.Choice.Assume = append(test.Setup.Choice.Assume, "slow")
	for _, f := range expect(t, test, safe).findings {
		const want = "a handler takes less than 30m, or 10s if it blocks the client's heartbeats"
		if f.Hazard == string(fault.Slow) && f.Condition != want {
			t.Errorf("%s: the condition is %q, want %q", f.Fault, f.Condition, want)
		}
	}
}

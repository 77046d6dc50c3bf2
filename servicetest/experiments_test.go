//go:build linux && (amd64 || arm64)

package servicetest

import (
	"bytes"
	"context"
	"io"
	"net/url"
	"os"
	"path"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/progress"
)

// subjects are the programs whose work a footprint cannot describe.
var subjects = map[string]bookkeeper{
	"erases-in-two-steps": {
		older: "WITH n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n LIMIT 500) INSERT INTO attempts SELECT i FROM n",
		steps: []string{"INSERT INTO orders (id) VALUES ('$id')", "DELETE FROM attempts WHERE id = (SELECT min(id) FROM attempts)"},
		only:  "before COMMIT (no. 2)", verdict: notSafe, reason: "attempts still has 1 row that should be gone",
	},
	"gives-back-twice": {
		steps: []string{addOrder + "; UPDATE accounts SET balance = balance - 100" + ifNew, credit},
		only:  "before the ack", verdict: notSafe, reason: "accounts.balance is 100, not 0",
	},
	"sells-out": {
		steps: []string{"INSERT OR IGNORE INTO orders SELECT '$id', hex(randomblob(8)), $pid WHERE (SELECT count(*) FROM orders) < 4; " +
			"UPDATE accounts SET balance = (balance + 100) / 2" + ifNew},
		only: "six messages, before the first ack", verdict: safe,
	},
	"dead-letters-in-a-table": {
		steps: []string{addOrder}, onError: "INSERT INTO failed VALUES ('$id')", only: "error at create", verdict: safe, reason: "was set aside in failed",
	},
	"refunds-a-duplicate": {
		steps: []string{"INSERT INTO orders (id) VALUES ('$id')"}, journal: "refunds.txt", only: "before the ack", verdict: safe,
	},
	"skips-by-its-starts": {
		start: "INSERT INTO attempts VALUES ('start')", verdict: notSafe, reason: "orders has no row",
		steps: []string{"INSERT INTO orders (id) SELECT '$id' WHERE (substr('$id', -1) + (SELECT count(*) FROM attempts)) % 2 = 0"},
	},
	"fails-to-restart": { // only in a reference, which restarts before its first message
		start: "INSERT INTO attempts VALUES ('start'); INSERT INTO orders (id) SELECT 'same' FROM attempts " +
			"WHERE (SELECT count(*) FROM attempts) > 3 AND NOT EXISTS (SELECT 1 FROM orders)",
		steps: []string{addOrder}, verdict: assert.Inconclusive, reason: "the program ends at every restart: ",
	},
	"pays-seeded-orders": {steps: []string{"UPDATE orders SET status = 'paid' WHERE id = '$id'"}, verdict: assert.Inconclusive, reason: "the message changes nothing"},
}

// newExperiments prepares a test without a probe, and checks that the user's database stays as it is.
func newExperiments(t *testing.T, name string, b bookkeeper) *Test {
	t.Helper()
	test := newTest(t, name, "DATABASE=shop.db")
	at := test.State + "/shop.db"
	succeed(t, probe.Write(t.Context(), at+": "+shopSchema+"; "+b.older))
	before := need(os.ReadFile(at))(t)
	t.Cleanup(func() {
		if !bytes.Equal(before, need(os.ReadFile(at))(t)) {
			t.Error("the test has changed the user's database")
		}
	})
	test.Setup.Choice = history.Choice{Only: []string{b.only}, Skip: []fault.Hazard{fault.Instances}, Assume: []history.Assumption{}}
	return test
}

func TestExperiments(t *testing.T) {
	t.Parallel()
	for name, b := range subjects {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			r := expect(t, newExperiments(t, name, b), b.verdict)
			r.expectReason(t, b.reason)
			var gaps []string
			for _, gap := range r.History.State.Gaps {
				gaps = append(gaps, path.Base(gap.Place))
			}
			if !slices.Equal(gaps, strings.Fields(b.journal)) {
				t.Errorf("the gaps are %v", r.History.State.Gaps)
			}
		})
	}
}

// hangingUp is a tap that ends each connection at once.
type hangingUp struct{}

func (hangingUp) FromProgram(context.Context, io.Reader, io.Writer) error { return io.EOF }
func (hangingUp) FromBroker(context.Context, io.Reader, io.Writer) error  { return io.EOF }

func hangUpWhen(test *Test, broken func() bool) {
	newBroker := test.NewBroker
	test.NewBroker = func(ctx context.Context) (brokers.Control, wire.Protocol, error) {
		control, protocol, err := newBroker(ctx)
		if broken() {
			protocol.Tap = func(wire.Watcher, *url.URL, wire.Through) wire.Tap { return hangingUp{} }
		}
		return control, protocol, err
	}
}

func TestARunBeginsAgainAfterAFailedStart(t *testing.T) {
	t.Parallel()
	const firstReference = 3 // of the brokers
	for name, c := range map[string]struct {
		fails   func(broker int32) bool
		verdict assert.Outcome
		reason  string
	}{
		"once":   {func(broker int32) bool { return broker == firstReference }, safe, ""},
		"always": {func(broker int32) bool { return broker >= firstReference }, assert.Inconclusive, "its last line: "},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var started atomic.Int32
			test := newExperiments(t, "books-once", bookkeepers["books-once"])
			hangUpWhen(test, func() bool { return c.fails(started.Add(1)) })
			r := expect(t, test, c.verdict)
			r.expectReason(t, c.reason)
			if c.verdict != safe && len(r.Clues.Errors) == 0 {
				t.Errorf("the clues are not those of the failed run: %+v", r.Clues)
			}
		})
	}
}

// The second fault must be the first run to get a broken broker. So the test has too few faults for a chain, and no crashes,
// whose search for rare work would run beside the faults.
func TestAFailedStartIsBlamedOnItsOwnExperiment(t *testing.T) {
	t.Parallel()
	const first, second, third = "connection cut", "connection cut after the ack", "connection cut during the work"
	var broken atomic.Bool
	test := newExperiments(t, "books-once", bookkeeper{only: first})
	choice := &test.Setup.Choice
	choice.Skip, choice.Parallel = append(choice.Skip, fault.Crash), 1
	test.Progress = func(p progress.Progress) { broken.CompareAndSwap(false, p.Name == second) }
	hangUpWhen(test, broken.Load)
	want := map[string]evidence.Outcome{
		"baseline run": evidence.Once, first: evidence.Once, second: evidence.Inconclusive, third: evidence.NotTried,
	}
	for _, f := range expect(t, test, assert.Inconclusive).findings {
		if f.Outcome == want[f.Fault] {
			delete(want, f.Fault)
		}
	}
	if len(want) > 0 {
		t.Errorf("the findings lack %v", want)
	}
}

func TestOneFixedMessageIsEnoughToBegin(t *testing.T) {
	t.Parallel()
	for name, verdict := range map[string]assert.Outcome{"books-once": safe, "credits-again": notSafe} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := newExperiments(t, name, bookkeepers[name])
			test.Lab.Scenario.Message = "order-17"
			expect(t, test, verdict).expectReason(t, history.NeedsMessages)
		})
	}
}

func TestLateWorkOfAFixedMessageIsAGap(t *testing.T) {
	t.Parallel()
	test := newExperiments(t, "credits-late", bookkeeper{})
	test.Lab.Scenario.Message, test.Setup.Choice.Dry = "order-17", true
	if gaps := expect(t, test, safe).History.State.Gaps; len(gaps) == 0 || gaps[0].Place != "accounts" {
		t.Errorf("the gaps are %v", gaps)
	}
}

func TestSeedOfATruncatedMessageIsNoWork(t *testing.T) {
	t.Parallel()
	test := newExperiments(t, "pays-seeded-orders", bookkeeper{only: "truncated"})
	sc := &test.Lab.Scenario
	sc.Message, sc.Seed = `{"id":{n}}`, test.State+`/shop.db: INSERT INTO orders (id) VALUES ('{"id":{n}}')`
	expect(t, test, safe).expectCauses(t, none)
}

func TestASeedThatOvertakesAMessageIsNoDefect(t *testing.T) {
	t.Parallel()
	test := newExperiments(t, "books-once", bookkeepers["books-once"])
	test.Lab.Scenario.Seed, test.Setup.Choice.Dry = test.State+"/shop.db: UPDATE accounts SET balance = 1000", true
	if gaps := expect(t, test, safe).History.State.Gaps; len(gaps) != 1 || gaps[0].Place != "accounts.balance" {
		t.Errorf("the gaps are %v", gaps)
	}
}

func TestSavedFaultReplaysItsExperiment(t *testing.T) {
	t.Parallel()
	expectCrashBeforeAck(t, newExperiments(t, "credits-again", bookkeeper{}), evidence.Duplicated)
}

func TestRestartThatErasesTheDataIsNamed(t *testing.T) {
	t.Parallel()
	const name = "forgets-earlier-starts"
	r := expect(t, newExperiments(t, name, bookkeepers[name]), notSafe)
	if erased := r.History.State.Erased; !slices.Equal(erased, []string{"orders"}) {
		t.Errorf("a restart erases %q", erased)
	}
}

func TestGroupHasOffsetsInEachExperiment(t *testing.T) {
	t.Parallel()
	test := newTopicTest(t, "kafka/latest")
	test.Setup.Choice = history.Choice{Only: []string{"six messages, before the first ack"}}
	expect(t, test, safe).expectCauses(t, none)
}

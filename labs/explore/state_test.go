//go:build linux && (amd64 || arm64)

package explore

import (
	"context"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/topology"
	"github.com/mqlab/mqlab/labs/probe"
)

const shopSchema = `CREATE TABLE orders (id PRIMARY KEY, status, owner); CREATE TABLE payments (id); CREATE TABLE attempts (id);
	CREATE TABLE accounts AS SELECT 0 AS balance; CREATE TABLE failed (body); CREATE TABLE errors (text)`

const (
	addOrder = "INSERT OR IGNORE INTO orders VALUES ('$id', 'paid', $pid)"
	credit   = "UPDATE accounts SET balance = balance + 100"
	ifNew    = " WHERE changes() > 0"
)

// bookkeeper is a consumer that makes some transactions in SQLite.
type bookkeeper struct {
	steps   []string // in the handler, which takes an error for a duplicate
	onError string
	journal string // a file that gets a line after an error
	older   string // fills the database before the test
	sweep   string // every minute
	start   string // at each start

	only, invariant, ignore string
	probed, alone           assert.Outcome // the verdicts with a probe of the orders, and without one
	reason                  string
}

var bookkeepers = map[string]bookkeeper{
	"books-once": {steps: []string{addOrder + "; " + credit + ifNew}, only: "before the ack", probed: safe, alone: safe},
	"credits-again": {
		steps: []string{addOrder + "; " + credit}, only: "before the ack", probed: notSafe, alone: notSafe,
		reason: "accounts.balance rose by 300 for 2 messages, and by 200 without a fault",
	},
	"credits-an-old-row": {
		older: "WITH n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n LIMIT 20000) INSERT INTO accounts SELECT 500 FROM n",
		steps: []string{addOrder + "; " + credit + " WHERE rowid = 777"}, only: "before the ack", probed: notSafe, alone: notSafe,
		reason: "accounts.balance rose by 300 for 2 messages",
	},
	"pays-apart": {
		steps: []string{"INSERT INTO orders (id) VALUES ('$id')", "INSERT INTO payments VALUES ('$id')"},
		only:  "before COMMIT (no. 2)", probed: safe, alone: notSafe, reason: "payments has no row",
	},
	"completes-apart": {
		steps: []string{"INSERT INTO orders VALUES ('$id', 'created', $pid)", "UPDATE orders SET status = 'paid' WHERE id = '$id'"},
		only:  "before COMMIT (no. 2)", probed: safe, alone: notSafe, reason: "orders.status is created, not paid",
	},
	"logs-attempts": {
		steps: []string{"INSERT INTO attempts VALUES ('$id')", addOrder}, ignore: "attempts", only: "before the ack", probed: safe, alone: safe,
	},
	"breaks-a-rule": {
		steps: []string{"INSERT INTO attempts VALUES ('$id')", addOrder}, ignore: "attempts", only: "before the ack", probed: notSafe, alone: notSafe,
		invariant: "SELECT id FROM attempts GROUP BY id HAVING count(*) > 1", reason: "must return nothing",
	},
	"never-keeps-a-rule": {
		steps: []string{addOrder}, invariant: "SELECT id FROM orders", probed: assert.Inconclusive, alone: assert.Inconclusive,
		reason: "an invariant is broken before the first fault",
	},
	"credits-late": {
		steps: []string{addOrder + "; INSERT INTO payments VALUES ('$id')"}, only: "before the ack", probed: safe, alone: notSafe,
		sweep: credit + " * (SELECT count(*) FROM payments); DELETE FROM payments", reason: "accounts.balance rose by",
	},
	"forgets-earlier-starts": {
		steps: []string{addOrder}, sweep: "DELETE FROM orders WHERE owner <> $pid", only: "before the ack", probed: notSafe, alone: notSafe,
	},
	"forgets-unnoticed": { // the second step has put each number into the journal, so the sweep writes nothing new
		steps: []string{addOrder, "UPDATE orders SET status = 'sent' WHERE id = '$id'"}, sweep: "DELETE FROM orders WHERE owner <> $pid",
		only: "before the ack", probed: notSafe, alone: notSafe,
	},
	"keeps-the-latest-rows": {
		steps: []string{addOrder}, sweep: "DELETE FROM orders WHERE rowid < (SELECT max(rowid) - 12 FROM orders)", only: "before the ack",
		probed: safe, alone: safe,
	},
	"keeps-the-body": {
		steps: []string{addOrder}, onError: "INSERT INTO failed VALUES ('$id')", only: "error at create", probed: safe, alone: safe,
		reason: "was set aside in failed",
	},
	"only-logs-the-error": {
		steps: []string{addOrder}, onError: "INSERT INTO errors VALUES ('cannot store $id')", only: "error at create", probed: notSafe, alone: notSafe,
	},
	"stores-nothing": {probed: assert.Inconclusive, alone: assert.Inconclusive},
}

func (b bookkeeper) run(c consumer) {
	transact := func(statements, id string) error {
		return execute("BEGIN IMMEDIATE; %s; COMMIT", strings.NewReplacer("$id", id, "$pid", strconv.Itoa(os.Getpid())).Replace(statements))
	}
	if b.start != "" {
		check(transact(b.start, ""))
	}
	if b.sweep != "" {
		go every(time.Minute, func() { check(transact(b.sweep, "")) })
	}
	c.once(func(id string) {
		if slices.ContainsFunc(b.steps, func(step string) bool { return transact(step, id) != nil }) {
			check(transact(b.onError, id))
			if b.journal != "" {
				appendLine(b.journal, "refund")
			}
		}
	})
}

func TestStateIsCompared(t *testing.T) {
	t.Parallel()
	for name, b := range bookkeepers {
		for form, verdict := range map[string]assert.Outcome{"probed": b.probed, "alone": b.alone} {
			t.Run(name+"/"+form, func(t *testing.T) {
				t.Parallel()
				test := newTest(t, name)
				settings, at := test.Lab.Scenario.Test, test.State+"/shop.db"
				succeed(t, probe.Write(t.Context(), at+": "+shopSchema+"; "+b.older))
				settings.Env, settings.Ignore, settings.Disposable = append(settings.Env, "DATABASE="+at), strings.Fields(b.ignore), true
				if settings.Probe = string(labs.ProbeState); form == "probed" {
					settings.Probe = at + ": SELECT id FROM orders"
				}
				if b.invariant != "" {
					settings.Invariants = []string{at + ": " + b.invariant}
				}
				test.Setup.Choice = history.Choice{Only: []string{b.only}, Skip: []fault.Hazard{fault.Instances}}
				r := expectRecorded(t, untilItFails(test, nil), verdict)
				if r.expectReason(t, b.reason); b.alone == safe {
					r.expectCauses(t, none)
				}
			})
		}
	}
}

// On a busy disk, a look may come between the skip that sets off a clean-up and the commit of that clean-up.
func TestCleanUpThatShowsOneLookLate(t *testing.T) {
	t.Parallel()
	test := newTest(t, "keeps-the-latest-rows")
	sc, at := &test.Lab.Scenario, test.State+"/shop.db"
	succeed(t, probe.Write(t.Context(), at+": "+shopSchema))
	sc.Test.Env, sc.Test.Probe, sc.Test.Disposable = append(sc.Test.Env, "DATABASE="+at), at+": SELECT id FROM orders", true
	test.Setup.Choice.Only = []string{"before the ack"}
	test.topology, test.misses = new(topology.Memory), new(misses)
	e := test.engine(sc, surround(sc), sc.Test.Command, test.reserve)
	var latest []string
	e.Read = func(ctx context.Context, p labs.Probe) ([]string, error) {
		earlier := latest
		rows, err := probe.Read(ctx, p)
		if latest = rows; len(rows) < len(earlier) {
			return earlier, err
		}
		return rows, err
	}
	judgeResult(t, need(e.Run(t.Context()))(t)).expect(t, safe)
}

func (r *judged) expectReason(t testing.TB, part string) {
	t.Helper()
	var reasons []string
	for _, f := range r.findings {
		reasons = append(reasons, f.Reason)
	}
	if !strings.Contains(strings.Join(reasons, "\n"), part) {
		t.Errorf("no reason says %q: %q", part, slices.Compact(reasons))
	}
}

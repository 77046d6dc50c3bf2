//go:build linux && (amd64 || arm64)

package servicetest

import (
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/assert"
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
	verdict                 assert.Outcome
	reason                  string
}

var bookkeepers = map[string]bookkeeper{
	"books-once": {steps: []string{addOrder + "; " + credit + ifNew}, only: "before the ack", verdict: safe},
	"credits-again": {
		steps: []string{addOrder + "; " + credit}, only: "before the ack", verdict: notSafe,
		reason: "accounts.balance is 400, not 300",
	},
	"credits-an-old-row": {
		older: "WITH n(i) AS (SELECT 1 UNION SELECT i + 1 FROM n LIMIT 20000) INSERT INTO accounts SELECT 500 FROM n",
		steps: []string{addOrder + "; " + credit + " WHERE rowid = 777"}, only: "before the ack", verdict: notSafe,
		reason: "accounts.balance is 900, not 800",
	},
	"pays-apart": {
		steps: []string{"INSERT INTO orders (id) VALUES ('$id')", "INSERT INTO payments VALUES ('$id')"},
		only:  "before COMMIT (no. 2)", verdict: notSafe, reason: "payments has no row",
	},
	"completes-apart": {
		steps: []string{"INSERT INTO orders VALUES ('$id', 'created', $pid)", "UPDATE orders SET status = 'paid' WHERE id = '$id'"},
		only:  "before COMMIT (no. 2)", verdict: notSafe, reason: "orders.status is created, not paid",
	},
	"logs-attempts": {
		steps: []string{"INSERT INTO attempts VALUES ('$id')", addOrder}, ignore: "attempts", only: "before the ack", verdict: safe,
	},
	"breaks-a-rule": {
		steps: []string{"INSERT INTO attempts VALUES ('$id')", addOrder}, ignore: "attempts", only: "before the ack", verdict: notSafe,
		invariant: "SELECT id FROM attempts GROUP BY id HAVING count(*) > 1", reason: "must return nothing",
	},
	"credits-late": {
		steps: []string{addOrder + "; INSERT INTO payments VALUES ('$id')"}, only: "before the ack", verdict: notSafe,
		sweep: credit + " * (SELECT count(*) FROM payments); DELETE FROM payments", reason: "accounts.balance is 400, not 300",
	},
	"forgets-earlier-starts": {
		steps: []string{addOrder}, sweep: "DELETE FROM orders WHERE owner <> $pid", only: "before the ack", verdict: notSafe,
	},
	"forgets-unnoticed": { // the second step has put each number into the journal, so the sweep writes nothing new
		steps: []string{addOrder, "UPDATE orders SET status = 'sent' WHERE id = '$id'"}, sweep: "DELETE FROM orders WHERE owner <> $pid",
		only: "before the ack", verdict: notSafe,
	},
	"keeps-the-latest-rows": {
		steps: []string{addOrder}, sweep: "DELETE FROM orders WHERE rowid < (SELECT max(rowid) - 12 FROM orders)", only: "before the ack",
		verdict: safe,
	},
	"keeps-the-body": {
		steps: []string{addOrder}, onError: "INSERT INTO failed VALUES ('$id')", only: "error at create", verdict: safe,
		reason: "was set aside in failed",
	},
	"only-logs-the-error": {
		steps: []string{addOrder}, onError: "INSERT INTO errors VALUES ('cannot store $id')", only: "error at create", verdict: notSafe,
	},
	"stores-nothing": {verdict: assert.Inconclusive},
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
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test := newExperiments(t, name, b)
			settings := test.Lab.Scenario.Test
			if settings.Ignore = strings.Fields(b.ignore); b.invariant != "" {
				settings.Invariants = []string{test.State + "/shop.db: " + b.invariant}
			}
			r := expectRecorded(t, untilItFails(test, nil), b.verdict)
			if r.expectReason(t, b.reason); b.verdict == safe {
				r.expectCauses(t, none)
			}
		})
	}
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

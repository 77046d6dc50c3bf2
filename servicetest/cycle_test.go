//go:build linux && (amd64 || arm64)

package servicetest

import (
	"strings"
	"testing"

	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// lifeCycle is a program that gets "paid ID" and then "refunded ID", and has a transaction for each.
type lifeCycle struct {
	paid, refunded string
	way            string // of the refund: a queue's name, or "request" for both messages
	only           string
	reason         string // empty if the program is safe
}

const (
	refund       = "UPDATE orders SET status = 'refunded' WHERE id = '$id' AND status = 'paid'"
	refundAnyway = "REPLACE INTO orders VALUES ('$id', 'refunded', $pid)"
	// refundKnown fails for an unknown order.
	refundKnown = refund + "; SELECT json('?') WHERE '$id' NOT IN (SELECT id FROM orders)"
	debit       = "UPDATE accounts SET balance = balance - 100"
)

var lifeCycles = map[string]lifeCycle{
	"refunds-in-order":       {paid: addOrder, refunded: refund, only: "the ack"},
	"refunds-early":          {paid: addOrder, refunded: refundAnyway, way: "refunds", only: "2 before"},
	"requeues-early-refunds": {paid: addOrder, refunded: refundKnown, way: "refunds", only: "2 before"},
	"refuses-early-refunds":  {paid: addOrder, refunded: refundKnown, way: "request", only: "2 before"},
	"stops-halfway":          {paid: addOrder, refunded: refund, way: "request", only: "before COMMIT"},
	"waits-for-its-payment":  {paid: addOrder, refunded: refund, way: "refunds", only: "before the ack"},
	"drops-early-refunds":    {paid: addOrder, refunded: refund, way: "refunds", only: "2 before", reason: "finished in the order 2, 1"},
	"pays-a-refunded-order": {
		paid: "REPLACE INTO orders VALUES ('$id', 'paid', $pid)", refunded: refund, only: "sent again", reason: "finished in the order 2, 1",
	},
	"debits-again": {
		paid: addOrder + "; " + credit + ifNew, refunded: refund + "; " + debit, only: "before the ack",
		reason: "accounts.balance is -100, not 0",
	},
	"stops-inside-a-refund": {
		paid: addOrder, refunded: refund + "; COMMIT; BEGIN; INSERT INTO payments VALUES ('$id')", way: "request", only: "before COMMIT",
		reason: "payments has no row",
	},
}

func (l lifeCycle) run() {
	handle := locked(func(body string) error {
		kind, id, _ := strings.Cut(body, " ")
		statements := map[string]string{"paid": l.paid, "refunded": l.refunded}[kind]
		return execute("BEGIN IMMEDIATE; %s; COMMIT", strings.NewReplacer("$id", id, "$pid", "0").Replace(statements))
	})
	if l.way == "request" {
		serve(handle)
		return
	}
	read := func(from string) {
		c := consumer{dial("localhost")}
		c.declare(from, nil)
		for d := range must(c.Consume(from, "", false, false, false, false, nil)) {
			if handle(string(d.Body)) == nil {
				check(d.Ack(false))
			} else {
				check(d.Reject(true))
			}
		}
	}
	go read("refunds")
	read(queue)
}

func TestLifeCycles(t *testing.T) {
	t.Parallel()
	for name, l := range lifeCycles {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test, next := newTest(t, name), scenario.Next{Message: "refunded order-{n}", Queue: l.way}
			if l.way == "request" {
				test, next.Queue = newServiceTest(t, name), ""
			}
			sc, at := &test.Lab.Scenario, test.State+"/shop.db"
			succeed(t, probe.Write(t.Context(), at+": "+shopSchema))
			sc.Message, sc.Test.Next, sc.Test.Probe = "paid order-{n}", []scenario.Next{next}, string(scenario.ProbeState)
			sc.Test.Env = append(sc.Test.Env, "DATABASE=shop.db")
			test.Setup.Choice = history.Choice{
				Only: []string{l.only}, Strict: fault.Hazards(), Skip: []fault.Hazard{fault.Instances, fault.Slow}, FailFast: true,
			}
			if l.reason == "" {
				expectRecorded(t, test, safe).expectCauses(t, none)
			} else {
				expectRecorded(t, test, notSafe).expectReason(t, l.reason)
			}
		})
	}
}

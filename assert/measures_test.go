package assert

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/evidence"
)

// The expected verdict of an assertion on a recorded run.
type expectation struct {
	run, text string
	want      Outcome
	value     string // as in the report; if inconclusive, a part of the reason
}

func TestMeasures(t *testing.T) {
	const both = "in: [consumer-run1, consumer-run2]"
	all := map[string][]expectation{
		"exit": {
			{"consumer-crash", "{exit: consumer-run1, want: 137}", Held, "137"},
			{"consumer-crash", "{exit: consumer-run1, want: 0}", Violated, "137"},
			{"consumer-crash", "{exit: consumer-run1, want: {not: 0}}", Held, "137"},
			{"article", "{exit: consumer-run1, want: 137}", Inconclusive, "exit codes are not recorded"},
		},
		"count": {
			{"consumer-crash", "{count: {status: received}, " + both + ", want: 4}", Held, "4"},
			{"consumer-crash", "{count: {status: received, redelivered: true}, " + both + ", want: 1}", Held, "1"},
			{"consumer-crash", "{count: {status: received, attempt: 1}, " + both + ", want: {min: 4, max: 4}}", Held, "4"},
			{"consumer-crash", "{count: {status: received}, " + both + ", want: {max: 3}}", Violated, "4"},
			{"consumer-crash", "{count: {status: received}, from: producer, in: [consumer-run2], want: 3}", Held, "3"},
			{"article", "{count: {status: prepared}, in: [setup], want: 0}", Inconclusive, "setup wrote no structured line"},
			{"consumer-crash", "{count: {status: failed}, in: [consumer-run1], want: 0}", Held, "0"},
		},
		"distinct": {
			{"consumer-crash", "{distinct: messageId, where: {status: received}, " + both + ", want: 3}", Held, "3"},
			{"consumer-crash", "{distinct: messageId, where: {status: duplicate_skipped}, " + both + ", want: 0}", Violated, "1"},
			{"consumer-crash", "{distinct: redelivered, per: aggregateId, where: {status: received}, " + both + ", want: 2}", Held, "2"},
			{"consumer-crash", "{distinct: consumer, per: aggregateId, where: {status: received}, " + both + ", want: 1}", Held, "1"},
			{"consumer-crash", "{distinct: affected, per: aggregateId, in: [consumer-run2], want: {max: 1}}", Inconclusive, "no line has both affected and aggregateId"},
			{"article", "{distinct: destination, in: [setup], want: 0}", Inconclusive, "setup wrote no structured line"},
		},
		"repeats": {
			{"consumer-crash", "{repeats: messageId, " + both + ", want: 1}", Held, "1"},
			{"consumer-crash", "{repeats: messageId, in: [consumer-run2], want: 0}", Held, "0"},
			{"consumer-crash", "{repeats: messageId, " + both + ", want: 0}", Violated, "1"},
			{"ack-first", "{repeats: messageId, " + both + ", want: 0}", Held, "0"},
		},
		"last": {
			{"consumer-crash", "{last: business_rows, in: [inspect-db], want: 3}", Held, "3"},
			{"consumer-crash", "{last: aggregateId, where: {status: received}, " + both + ", want: order-1003}", Held, "order-1003"},
			{"consumer-crash", "{last: received, in: [consumer-run2], want: {min: 4}}", Violated, "3"},
			{"consumer-crash", "{last: redelivered, in: [consumer-run2], want: false}", Held, "false"},
			{"consumer-crash", "{last: errorType, in: [consumer-run2], want: {not: refused}}", Inconclusive, "no line of consumer-run2 has errorType"},
			{"consumer-crash", "{last: consumer, in: [consumer-run2], want: {min: 1}}", Violated, "consumer-1"},
		},
		"first": {
			{"consumer-crash", "{first: aggregateId, where: {redelivered: true}, in: [consumer-run2], want: order-1001}", Held, "order-1001"},
			{"ack-first", "{first: aggregateId, where: {redelivered: true}, in: [consumer-run2], want: order-1001}", Violated, "order-1002"},
			{"consumer-crash", "{first: aggregateId, where: {redelivered: true}, in: [consumer-run1], want: order-1001}", Inconclusive, "redelivered=true aggregateId"},
		},
		"sequence": {
			{"consumer-crash", "{sequence: aggregateId, where: {status: received}, in: [consumer-run2], want: [order-1001, order-1002, order-1003]}", Held, "order-1001,order-1002,order-1003"},
			{"consumer-crash", "{sequence: attempt, where: {status: received}, in: [consumer-run2], want: [1, 2, 3]}", Violated, "1,1,1"},
			{"consumer-crash", "{sequence: attempt, where: {status: received}, in: [consumer-run2], want: {not: [1, 2, 3]}}", Held, "1,1,1"},
			{"consumer-crash", "{sequence: errorType, in: [consumer-run2], want: []}", Held, "(none)"},
			{"article", "{sequence: destination, in: [setup], want: []}", Inconclusive, "setup wrote no structured line"},
		},
		"state": {
			{"consumer-crash", "{state: depth, at: end, want: 0}", Held, "0"},
			{"consumer-crash", "{state: depth, of: orders.crash, at: end, want: 1}", Violated, "0"},
			{"consumer-crash", "{state: ready, at: {step: consumer-run1, checkpoint: before-ack, message: order-1001}, want: 2}", Held, "2"},
			{"consumer-crash", "{state: unacknowledged, at: {step: consumer-run1, checkpoint: before-offset-commit}, want: {max: 0}}", Violated, "1"},
			{"consumer-crash", "{state: ready, at: {step: consumer-run1, checkpoint: before-ack, message: order-1002}, want: 2}", Inconclusive, "never recorded when consumer-run1 was at before-ack with order-1002"},
			{"consumer-crash", "{state: ready, at: {step: consumer-run2, checkpoint: after-delivery}, want: 2}", Inconclusive, "never recorded"},
			{"article", "{state: depth, at: end, want: 0}", Inconclusive, "not recorded: there is no run.json"},
		},
		"rows": {
			{"consumer-crash", "{rows: {table: orders, aggregateId: order-1001}, in: [inspect-db], want: 1}", Held, "1"},
			{"consumer-crash", "{rows: {table: orders, amountCents: 19900, state: PAID}, in: [inspect-db], want: 1}", Held, "1"},
			{"no-dedupe", "{rows: {table: orders, aggregateId: order-1001}, in: [inspect-db], want: 1}", Violated, "2"},
		},
		"effects": {
			{"effects", "{effects: {status: effect_done}, want: 4}", Held, "4"},
			{"effects", "{effects: {status: effect_done, aggregateId: order-1001}, want: 1}", Violated, "2"},
			{"effects", "{effects: {status: effect_refused}, want: 0}", Held, "0"},
		},
		"duration": {
			{"consumer-crash", "{duration: {from: {step: consumer-run1, status: crash_injected}, to: {step: consumer-run2, status: received, message: order-1001}}, want: {min: 1, max: 1000}}", Held, "3"},
			{"consumer-crash", "{duration: {from: {step: consumer-run2, status: received}, to: {step: consumer-run2, status: received}}, want: 0}", Violated, "18"},
			{"consumer-crash", "{duration: {from: {step: consumer-run1, status: received}, to: {step: consumer-run1, status: received}}, want: 0}", Inconclusive, "there is no line status=received of consumer-run1"},
			{"article", "{duration: {from: {step: setup, status: prepared}, to: {step: consumer-run1, status: received}}, want: 0}", Inconclusive, "setup wrote no structured line"},
		},
		"delivery-check": { // the new words; reports keep the released words
			{"consumer-crash", "{delivery-check: keys, want: exactly-once}", Held, "even"},
			{"no-dedupe", "{delivery-check: keys, want: exactly-once}", Violated, "doubled order-1001"},
			{"no-dedupe", "{delivery-check: keys, want: {duplicated: [order-1001]}}", Held, "doubled order-1001"},
			{"no-dedupe", "{account: keys, want: {duplicated: [order-1002]}}", Violated, "doubled order-1001"},
		},
		"account": {
			{"consumer-crash", "{account: keys, want: even}", Held, "even"},
			{"no-dedupe", "{account: keys, want: {doubled: [order-1001]}}", Held, "doubled order-1001"},
			{"no-dedupe", "{account: keys, want: even}", Violated, "doubled order-1001"},
			{"effects", "{account: keys, want: {doubled: [order-1001]}}", Held, "doubled order-1001"}, // one row, two effects
			{"balance", "{account: keys, want: {doubled: [order-1001]}}", Held, "doubled order-1001"}, // the balance includes the amount twice
			{"balance", "{account: keys, want: even}", Violated, "doubled order-1001"},
			{"ack-first", "{account: keys, want: {lost: [order-1001]}}", Held, "lost order-1001"},
			{"ack-first", "{account: keys, want: {lost: [order-1002]}}", Violated, "lost order-1001"},
			{"consumer-crash", "{account: keys, want: {lost: [order-1001]}}", Violated, "even"},
			{"dead-letters", "{account: keys, want: {dead: [order-poison]}}", Held, "dead order-poison"},
			{"dead-letters", "{account: keys, want: even}", Held, "dead order-poison"}, // a dead letter is not lost
			{"dead-letters", "{account: keys, want: {lost: [order-poison]}}", Violated, "dead order-poison"},
			{"dead-letters", "{account: keys, want: {dead: [order-1001]}}", Violated, "dead order-poison"},
			{"dead-by-broker", "{account: keys, want: {dead: [order-poison]}}", Held, "dead order-poison"},
			{"article-with-record", "{account: keys, want: even}", Inconclusive, "inspect-db listed no rows"},
		},
	}
	for name, cases := range all {
		t.Run(name, func(t *testing.T) {
			for _, c := range cases {
				check(t, loadRun(t, filepath.Join("testdata", c.run)), c)
			}
		})
	}
	for _, name := range measureNames() {
		if len(all[name]) == 0 {
			t.Errorf("no test measures %s", name)
		}
	}
}

// A balance that sums several orders does not show which orders were applied.
func TestBalanceOfSeveralOrders(t *testing.T) {
	run := loadRun(t, filepath.Join("testdata", "balance"))
	e := claim(t, run, "it: {account: keys, want: even}")
	*e.lab.Fixtures["order-1002"].Envelope.Payload.CustomerID = "customer-42"
	if r := Judge(run, e).Results[0]; r.Outcome != Inconclusive || !strings.HasPrefix(r.Reason, "customer-42 has several orders") {
		t.Errorf("the delivery check is %s: %s", r.Outcome, r.Reason)
	}
}

// The lines of `from` are those about messages that the broker has.
func TestFrom(t *testing.T) {
	dir := copyRun(t, "consumer-crash")
	rewrite(t, dir, "producer.out.txt", without("order-1003"))
	const text = "{count: {status: received}, in: [consumer-run2], from: producer, want: 2}"
	check(t, loadRun(t, dir), expectation{dir, text, Held, "2"})
	rewrite(t, dir, "producer.out.txt", without("status=confirmed"))
	check(t, loadRun(t, dir), expectation{dir, text, Inconclusive, "producer got no message confirmed"})
}

// The first state recorded at a checkpoint counts, and the last state at the end. Only states of
// the named destination count.
func TestSeveralStates(t *testing.T) {
	dir := copyRun(t, "consumer-crash")
	edit(t, dir, func(r *evidence.Record) {
		for _, s := range r.States {
			again, other, state := s, s, *s.State
			n := int64(77)
			state.Figures = map[string]*int64{"depth": &n}
			again.State, other.State, other.Of = &state, &state, "orders.other"
			if s.At == evidence.AtEnd {
				r.States = append(r.States, other)
			} else {
				r.States = append(r.States, again)
			}
		}
	})
	run := loadRun(t, dir)
	check(t, run, expectation{dir, "{state: depth, at: {step: consumer-run1, checkpoint: before-ack}, want: 3}", Held, "3"})
	check(t, run, expectation{dir, "{state: depth, at: end, want: 0}", Held, "0"})
}

// An explicit delivery check replaces the implicit check.
func TestAccountAskedFor(t *testing.T) {
	run := loadRun(t, "testdata/no-dedupe")
	got := textOf(t, Judge(run, claim(t, run, "account: {account: keys, want: {doubled: [order-1001]}}")))
	if want := "PASS delivery-check: duplicated order-1001\nas predicted: order-1001 is done 2 times: its row was written by consumer-run1 and again by consumer-run2\nRESULT: all assertions passed\n"; got != want {
		t.Errorf("got\n%s", got)
	}
}

// check judges an assertion and compares outcome, value and report text.
func check(t *testing.T, run *evidence.Run, c expectation) {
	t.Helper()
	r := Judge(run, claim(t, run, "it: "+c.text))
	res := r.Results[0]
	if res.Outcome != c.want {
		t.Errorf("%s: %s is %s (%s), want %s", c.run, c.text, res.Outcome, res.Reason, c.want)
		return
	}
	got := res.Text
	if c.want == Inconclusive {
		got = res.Reason
	}
	if c.want == Inconclusive && !strings.Contains(got, c.value) || c.want != Inconclusive && got != c.value {
		t.Errorf("%s: %s gives %q, want %q", c.run, c.text, got, c.value)
	}
	first, _, _ := strings.Cut(textOf(t, r), "\n")
	prefix := map[Outcome]string{Held: "PASS it: " + c.value, Violated: "FAIL it: expected=" + res.Want + " actual=" + c.value, Inconclusive: "INCONCLUSIVE it: "}[c.want]
	prefix = strings.NewReplacer("even", "exactly-once", "doubled", "duplicated").Replace(prefix) // the text has the words for people
	if !strings.HasPrefix(first, prefix) {
		t.Errorf("text %q, want %q", first, prefix)
	}
}

func TestWantText(t *testing.T) {
	n := func(i int64) *int64 { return &i }
	for want, w := range map[string]Want{
		"3":                          {Value: int64(3)},
		"not 0":                      {Value: int64(0), Not: true},
		"1,2,3":                      {Value: []string{"1", "2", "3"}},
		"at least 2":                 {Min: n(2)},
		"at most 2":                  {Max: n(2)},
		"2..5":                       {Min: n(2), Max: n(5)},
		"even":                       {Value: Balance{}},
		"lost a; doubled b,c":        {Value: Balance{Lost: []string{"a"}, Doubled: []string{"b", "c"}}},
		`"a\nb"`:                     {Value: "a\nb"},
		"(none)":                     {Value: []string{}},
		"lost a; phantom order-9999": {Value: Balance{Lost: []string{"a"}, Phantom: []string{"order-9999"}}},
	} {
		if got := w.String(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// A list is compared element by element: 1,2 is not [1, 2] joined.
func TestEqual(t *testing.T) {
	if (Want{Value: []string{"a,b"}}).Holds([]string{"a", "b"}) {
		t.Error("a,b matches [a, b]")
	}
	if (Want{Value: "3"}).Holds(int64(3)) {
		t.Error("a string matches a number")
	}
}

// The new and the old words of a delivery check give the same report.
func TestDeliveryCheckSynonyms(t *testing.T) {
	run := loadRun(t, "testdata/no-dedupe")
	for current, old := range map[string]string{
		"a: {delivery-check: keys, want: exactly-once}":               "a: {account: keys, want: even}",
		"a: {delivery-check: keys, want: {duplicated: [order-1001]}}": "a: {account: keys, want: {doubled: [order-1001]}}",
	} {
		got := textOf(t, Judge(run, claim(t, run, current)))
		if want := textOf(t, Judge(run, claim(t, run, old))); got != want {
			t.Errorf("%s gives\n%s\nwant\n%s", current, got, want)
		}
	}
}

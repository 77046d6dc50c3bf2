package assert

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/evidence"
)

// spoiling is a change that makes a passing run inconclusive.
type spoiling struct {
	name   string
	change func(t *testing.T, dir string)
	reason string // a part of the first reason
	all    bool   // every assertion is inconclusive, not only some
}

func record(change func(*testing.T, *evidence.Record)) func(*testing.T, string) {
	return func(t *testing.T, dir string) { edit(t, dir, func(r *evidence.Record) { change(t, r) }) }
}

func file(name string, change func(string) string) func(*testing.T, string) {
	return func(t *testing.T, dir string) { rewrite(t, dir, name, change) }
}

func spoilings() []spoiling {
	add := func(text string) func(string) string { return func(s string) string { return s + text + "\n" } }
	return []spoiling{
		{"spoiled", record(func(t *testing.T, r *evidence.Record) { r.Spoiled = []string{"the broker died"} }), "the broker died", true},
		{"interrupted", record(func(t *testing.T, r *evidence.Record) { r.Interrupted = true }), "the run was interrupted", true},
		{"not complete", record(func(t *testing.T, r *evidence.Record) { r.Complete = false }), "the run was never completed", true},
		{"fault not struck", record(func(t *testing.T, r *evidence.Record) { r.Faults[0].Struck, r.Faults[0].Seen = 0, 2 }),
			"the halt of consumer-run1 at before-ack for order-1001 did not strike: 0 of 1, 2 matching arrivals were seen", true},
		{"fault not recorded", record(func(t *testing.T, r *evidence.Record) { r.Faults = nil }), "the halt of consumer-run1 at before-ack for order-1001 is not in the record", true},
		{"another fault recorded", record(func(t *testing.T, r *evidence.Record) { r.Faults[0].Message = "order-1002" }),
			"the halt of consumer-run1 at before-ack for order-1001 is not in the record", true},
		{"step still running", record(func(t *testing.T, r *evidence.Record) { step(t, r, "consumer-run2").Exit = nil }), "consumer-run2 was still running", true},
		{"step never started", record(func(t *testing.T, r *evidence.Record) {
			*step(t, r, "consumer-run2") = evidence.StepRecord{Name: "consumer-run2", Role: "consumer"}
		}),
			"consumer-run2 was never started", true},
		{"step not in the record", record(func(t *testing.T, r *evidence.Record) { r.Steps = r.Steps[:4] }), "inspect-db was never started", true},
		{"unplanned end", record(func(t *testing.T, r *evidence.Record) { *step(t, r, "producer").Exit = 76 }), "producer ended with exit 76 instead of the planned 0", true},
		{"broken line", file("consumer-run2.out.txt", add("[consumer] timestamp=2026 status")), "consumer-run2.out.txt:20 cannot be read: column 27", true},
		{"unknown word", file("consumer-run2.out.txt", add("[consumer] status=recieved")), `consumer-run2.out.txt:20 has an unknown status word: "recieved"`, true},
		{"no word", file("consumer-run2.out.txt", add("[consumer] attempt=1")), `has an unknown status word: ""`, true},
		{"unknown key", file("consumer-run2.out.txt", add("[consumer] colour=red status=done")), `has a key that lines with status=done never have: "colour"`, true},
		{"doubled key", file("consumer-run2.out.txt", add("[consumer] received=1 received=2 status=done")), `has the key "received" twice`, true},
		{"state not recorded", record(func(t *testing.T, r *evidence.Record) { r.States = r.States[:1] }), "the broker's state was never recorded at the end", false},
		{"missing queue", record(func(t *testing.T, r *evidence.Record) {
			r.States[1].State, r.States[1].Err = nil, "no such destination: orders.crash"
		}),
			"the broker did not report its state at the end: no such destination: orders.crash", false},
		{"figure missing", record(func(t *testing.T, r *evidence.Record) { delete(r.States[1].State.Figures, "depth") }), "the broker's state at the end has no depth", false},
		{"log missing", func(t *testing.T, dir string) { remove(t, dir, "consumer-run1.out.txt") }, "consumer-run1 ran, but its log is missing", true},
		{"log empty", file("consumer-run1.out.txt", func(string) string { return "" }), "the halt of consumer-run1 struck, but its log does not end with crash_injected: the log is truncated", true},
		{"log foreign", file("consumer-run1.out.txt", func(string) string { return "hello\n" }), "the halt of consumer-run1 struck, but its log does not end with crash_injected: the log is truncated", true},
		{"no snapshot", file("inspect-db.out.txt", without("snapshot")), "inspect-db ended with exit 0, but its log does not end with snapshot: the log is truncated", true},
		{"inspect-db missing", func(t *testing.T, dir string) { remove(t, dir, "inspect-db.out.txt") }, "inspect-db ran, but its log is missing", true},
		{"row line cut", file("inspect-db.out.txt", without("amountCents=8950")), "inspect-db counts 3 rows of finished work and lists 2", false},
	}
}

// Each guard must prevent a false PASS. The unspoiled run passes.
func TestGuards(t *testing.T) {
	run := loadRun(t, "testdata/consumer-crash")
	if got := Judge(run, expectedOf(t, run)).Outcome(); got != Held {
		t.Fatalf("the unspoiled run is %s", got)
	}
	for _, s := range spoilings() {
		t.Run(s.name, func(t *testing.T) {
			dir := copyRun(t, "consumer-crash")
			s.change(t, dir)
			run := loadRun(t, dir)
			r := Judge(run, expectedOf(t, run))
			if r.Outcome() != Inconclusive {
				t.Errorf("the run is %s", r.Outcome())
			}
			text := textOf(t, r)
			if !strings.Contains(text, "RESULT: inconclusive: ") || !strings.Contains(text, s.reason) {
				t.Errorf("want %q in\n%s", s.reason, text)
			}
			for _, res := range r.Results {
				if s.all && res.Outcome != Inconclusive || res.Outcome == Violated {
					t.Errorf("%s is %s", res.Name, res.Outcome)
				}
			}
		})
	}
}

// A spoiled run reports a wrong value without a verdict.
func TestViolatedInSpoiledRun(t *testing.T) {
	dir := copyRun(t, "no-dedupe")
	edit(t, dir, func(r *evidence.Record) { r.Faults[0].Struck = 0 })
	run := loadRun(t, dir)
	text := textOf(t, Judge(run, expectedOf(t, run)))
	if want := "INCONCLUSIVE business_rows: for the same reason (4)\n"; !strings.Contains(text, want) {
		t.Errorf("want %q in\n%s", want, text)
	}
	if strings.Contains(text, "FAIL") || strings.Contains(text, "PASS") {
		t.Errorf("something was concluded:\n%s", text)
	}
}

// A violated exit assertion makes the other assertions inconclusive.
func TestExitThatIsAsked(t *testing.T) {
	dir := copyRun(t, "consumer-crash")
	edit(t, dir, func(r *evidence.Record) { *step(t, r, "consumer-run2").Exit = 1 })
	rewrite(t, dir, "consumer-run2.err.txt", func(string) string { return "open the store: disk full\n" })
	run := loadRun(t, dir)
	r := Judge(run, expectedOf(t, run))
	want := "FAIL consumer-run2.exitCode: expected=0 actual=1\n  measured: exit code of consumer-run2\n  last words:\n" +
		"    consumer-run2.err.txt:1  consumer-run2  open the store: disk full\nRESULT: 1 assertion(s) FAILED\n"
	if got := textOf(t, r); !strings.HasSuffix(got, want) {
		t.Errorf("got\n%s", got)
	}
	if r.Outcome() != Violated || len(r.Spoiled) > 0 || r.Results[8].Outcome != Violated || r.Results[0].Outcome != Held ||
		r.Results[6].Outcome != Inconclusive || r.Results[6].Reason != "consumer-run2 ended with exit 1, expected 0" {
		t.Errorf("%s", textOf(t, r))
	}
}

// The report shows the end of a failed step's standard error.
func TestLastWords(t *testing.T) {
	dir := copyRun(t, "consumer-crash")
	edit(t, dir, func(r *evidence.Record) {
		*step(t, r, "producer").Exit = 137
		step(t, r, "producer").Signal = "killed"
		r.Interrupted = true
	})
	rewrite(t, dir, "producer.err.txt", func(string) string { return strings.Repeat("noise\n", 9) + "\x1b[31mno route\tto broker\n" })
	run := loadRun(t, dir)
	golden(t, "testdata/reports/last-words.txt", textOf(t, Judge(run, expectedOf(t, run))))
}

// The delivery check is inconclusive if its evidence is incomplete.
func TestAccountGuards(t *testing.T) {
	lost, dead := "{account: keys, want: {lost: [order-1001]}}", "{account: keys, want: {dead: [order-poison]}}"
	atEnd := func(figure string, n int64) func(*testing.T, string) {
		return record(func(t *testing.T, r *evidence.Record) { r.States[len(r.States)-1].State.Figures[figure] = &n })
	}
	for name, c := range map[string]struct {
		run    string
		change func(t *testing.T, dir string)
		text   string
		want   Outcome
		says   string
	}{
		"still queued": {"ack-first", func(t *testing.T, dir string) {
			unreceived(t, dir, "order-1001")
			record(func(t *testing.T, r *evidence.Record) { r.States[1].State.Left = 1 })(t, dir)
		}, "{account: keys, want: even}", Held, "even"},
		"acknowledged, and something left": {"ack-first", record(func(t *testing.T, r *evidence.Record) { r.States[1].State.Left = 5 }), lost, Held, "lost order-1001"},
		"in hand at the crash, and something left": {"ack-first", func(t *testing.T, dir string) {
			file("consumer-run1.out.txt", without("checkpoint=after-ack"))(t, dir)
			record(func(t *testing.T, r *evidence.Record) { r.States[1].State.Left = 1 })(t, dir)
		}, "{account: keys, want: even}", Held, "even"},
		"unreceived, nothing left": {"ack-first", func(t *testing.T, dir string) { unreceived(t, dir, "order-1001") }, lost, Held, "lost order-1001"},
		"end unknown": {"ack-first", func(t *testing.T, dir string) {
			unreceived(t, dir, "order-1001")
			record(func(t *testing.T, r *evidence.Record) { r.States = r.States[:1] })(t, dir)
		}, lost, Inconclusive, "may or may not be queued"},
		"no answer": {"ack-first", func(t *testing.T, dir string) {
			unreceived(t, dir, "order-1001")
			record(func(t *testing.T, r *evidence.Record) { r.States[1].State, r.States[1].Err = nil, "timeout" })(t, dir)
		}, lost, Inconclusive, "the broker did not report its state at the end: timeout"},
		"read too early": {"ack-first", record(func(t *testing.T, r *evidence.Record) {
			step(t, r, "consumer-run2").Ended = step(t, r, "inspect-db").Started.Add(time.Millisecond)
		}), lost, Inconclusive, "inspect-db read the store before consumer-run2 had ended"},
		"nothing confirmed, yet received": {"ack-first", file("producer.out.txt", without("status=confirmed")), lost, Held, "lost order-1001"},
		"no snapshot":                     {"ack-first", file("inspect-db.out.txt", without("snapshot")), lost, Inconclusive, "inspect-db ended with exit 0, but its log does not end with snapshot: the log is truncated"},
		"store never read": {"ack-first", record(func(t *testing.T, r *evidence.Record) {
			r.Scenario.Text = strings.Replace(r.Scenario.Text, "{name: consumer-run2, role: consumer}",
				"{name: consumer-run2, role: consumer, consumer: {store: other}}", 1)
		}), lost, Inconclusive, "no inspect-db step has read the store of consumer-run2"},
		"all lost": {"ack-first", file("inspect-db.out.txt", func(s string) string {
			return strings.ReplaceAll(without("table=")(s), "business_rows=2", "business_rows=0")
		}), "{account: keys, want: {lost: [order-1003, order-1002, order-1001]}}", Held, "lost order-1001,order-1002,order-1003"},
		"not paid": {"consumer-crash", file("inspect-db.out.txt", func(s string) string {
			s = strings.Replace(s, "state=PAID", "state=WAIT_PAY", 1)
			return strings.ReplaceAll(s, "business_rows=3", "business_rows=2")
		}), lost, Held, "lost order-1001"},
		"phantom": {"consumer-crash", file("inspect-db.out.txt", func(s string) string { return strings.Replace(s, "aggregateId=order-1003", "aggregateId=order-77", 1) }),
			"{account: keys, want: {lost: [order-1003], phantom: [order-77]}}", Held, "lost order-1003; phantom order-77"},
		"more dead letters than were given back": {"dead-by-broker", atEnd("dead", 2), dead, Inconclusive, "1 messages were rejected and have no row, but the broker has 2 dead letters"},
		"no dead letter, and given back":         {"dead-by-broker", atEnd("dead", 0), dead, Violated, "lost order-poison"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := copyRun(t, c.run)
			c.change(t, dir)
			check(t, loadRun(t, dir), expectation{name, c.text, c.want, c.says})
		})
	}
}

// With two keys without a row and a single queued message, the lost key is unknown.
func TestAccountUndecided(t *testing.T) {
	dir := copyRun(t, "ack-first")
	rewrite(t, dir, "inspect-db.out.txt", func(s string) string {
		return strings.ReplaceAll(without("order-1002")(s), "business_rows=2", "business_rows=1")
	})
	edit(t, dir, func(r *evidence.Record) { r.States[1].State.Left = 1 })
	unreceived(t, dir, "order-1001")
	unreceived(t, dir, "order-1002")
	run := loadRun(t, dir)
	r := Judge(run, claim(t, run, "received: {count: {status: received}, in: [consumer-run2], want: 1}"))
	want := "PASS received: 1\n" +
		"INCONCLUSIVE delivery-check: order-1001 has no row, and the broker still holds 1 of 2 unacknowledged messages: cannot tell whether the message is lost\n" +
		"RESULT: inconclusive: order-1001 has no row, and the broker still holds 1 of 2 unacknowledged messages: cannot tell whether the message is lost\n"
	if got := textOf(t, r); got != want {
		t.Errorf("got\n%s", got)
	}
}

// The implicit delivery check is silent when there is no evidence.
func TestAccountUnasked(t *testing.T) {
	dir := copyRun(t, "ack-first")
	edit(t, dir, func(r *evidence.Record) { step(t, r, "inspect-db").Started = step(t, r, "consumer-run1").Started })
	run := loadRun(t, dir)
	r := Judge(run, claim(t, run, "received: {count: {status: received}, in: [consumer-run1], want: 1}"))
	if got, want := textOf(t, r), "PASS received: 1\nRESULT: all assertions passed\n"; got != want {
		t.Errorf("got\n%s", got)
	}
}

// In another program's folder, unknown words and foreign lines are ignored, but malformed
// structured lines are not.
func TestForeignFolder(t *testing.T) {
	for name, c := range map[string]struct {
		change func(t *testing.T, dir string)
		want   Outcome
		says   string
	}{
		"unknown word": {file("consumer-run2.out.txt", func(s string) string { return s + "[consumer] colour=red status=txn_check\n[sidecar] x\n" }), Held, ""},
		"noise":        {file("consumer-run2.out.txt", func(s string) string { return "\x00\xff\xfe[consumer\x00\n" + s + "\r\n\x1b[2J\n" }), Held, ""},
		"crlf":         {file("consumer-run2.out.txt", func(s string) string { return strings.ReplaceAll(s, "\n", "\r\n") }), Held, ""},
		"long line":    {file("consumer-run2.out.txt", func(s string) string { return strings.Repeat("x", 10<<20) + "\n" + s }), Held, ""},
		"long own line": {file("consumer-run2.out.txt", func(s string) string {
			return "[consumer] status=received messageId=" + strings.Repeat("x", 10<<20) + "\n" + s
		}), Inconclusive, "consumer-run2.out.txt:1 is too long to be read: 10485797 bytes"},
		"broken line":   {file("consumer-run2.out.txt", func(s string) string { return s + "[consumer] oops\n" }), Inconclusive, "cannot be read"},
		"no crash line": {file("consumer-run1.out.txt", without("crash_injected")), Inconclusive, "nothing shows that the halt of consumer-run1 at before-ack for order-1001 struck"},
		"crash of another message": {file("consumer-run1.out.txt", func(s string) string {
			i := strings.LastIndex(s, "[consumer]")
			return s[:i] + strings.ReplaceAll(s[i:], "01JMQ000000000000000000001", "01JMQ000000000000000000002")
		}), Inconclusive, "nothing shows that the halt"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := copyRun(t, "article")
			c.change(t, dir)
			run := loadRun(t, dir)
			r := Judge(run, claim(t, run, "receivedTotal: {count: {status: received}, in: [consumer-run1, consumer-run2], want: 4}"))
			if r.Outcome() != c.want || !strings.Contains(reasons(r), c.says) {
				t.Errorf("%s", textOf(t, r))
			}
		})
	}
}

// A folder without a record gets the implicit delivery check if its log lists the rows. The check
// finds a duplicate row, and a missing row whose message was acknowledged.
func TestForeignAccount(t *testing.T) {
	for name, want := range map[string]string{
		"consumer-crash": "RESULT: all assertions passed\n",
		"no-dedupe":      "FAIL delivery-check: expected=exactly-once actual=duplicated order-1001\n",
		"ack-first":      "FAIL delivery-check: expected=exactly-once actual=lost order-1001\n",
	} {
		t.Run(name, func(t *testing.T) {
			dir := copyRun(t, name)
			run := loadRun(t, dir)
			e := claim(t, run, "received: {count: {status: received}, in: [consumer-run1], want: 1}")
			remove(t, dir, evidence.RecordFile)
			if got := textOf(t, Judge(loadRun(t, dir), e)); !strings.Contains(got, want) {
				t.Errorf("got\n%s", got)
			}
			// The rows prove nothing if a consumer wrote after the inspection.
			rewrite(t, dir, "consumer-run2.out.txt", func(s string) string { return s + "[consumer] timestamp=2027-01-01T00:00:00Z status=done\n" })
			if got, want := textOf(t, Judge(loadRun(t, dir), e)), "PASS received: 1\nRESULT: all assertions passed\n"; got != want {
				t.Errorf("got\n%s", got)
			}
		})
	}
}

// Noise that any process may write does not change a verdict of our own runs.
func TestNoise(t *testing.T) {
	dir := copyRun(t, "consumer-crash")
	rewrite(t, dir, "consumer-run2.out.txt", func(s string) string { return "\x00\x01 panic: no\n" + s + strings.Repeat("\xff", 1000) })
	rewrite(t, dir, "broker.out.txt", func(string) string { return "[error] <0.1.0> oh\n" })
	run := loadRun(t, dir)
	if r := Judge(run, expectedOf(t, run)); r.Outcome() != Held {
		t.Errorf("%s", textOf(t, r))
	}
}

// A delivery that a consumer still takes after its done line is counted.
func TestLinesAfterDone(t *testing.T) {
	dir := copyRun(t, "consumer-crash")
	rewrite(t, dir, "consumer-run2.out.txt", func(s string) string { return s + strings.SplitN(s, "\n", 2)[0] + "\n" })
	run := loadRun(t, dir)
	r := Judge(run, expectedOf(t, run))
	if res := r.Results[2]; res.Outcome != Violated || res.Text != "5" {
		t.Errorf("receivedTotal is %s with %v", res.Outcome, res.Value)
	}
}

// A folder that was never completed is refused, or judged as inconclusive.
func TestPartialFolder(t *testing.T) {
	dir := copyRun(t, "consumer-crash")
	partial := dir + ".partial"
	if err := os.Rename(dir, partial); err != nil {
		t.Fatal(err)
	}
	edit(t, partial, func(r *evidence.Record) { r.Complete = false })
	if _, err := evidence.LoadRun(partial, false); !errors.Is(err, evidence.ErrPartial) {
		t.Errorf("got %v", err)
	}
	run := loadRun(t, partial)
	if r := Judge(run, expectedOf(t, run)); r.Outcome() != Inconclusive {
		t.Errorf("the run is %s", r.Outcome())
	}
}

// A report without results is not a pass.
func TestOutcome(t *testing.T) {
	for want, list := range map[Outcome][]Outcome{
		Violated:     {Held, Inconclusive, Violated, Skipped},
		Inconclusive: {Held, Inconclusive, Skipped},
		Held:         {Skipped, Held},
		Skipped:      {Skipped},
	} {
		r := &Report{}
		for _, o := range list {
			r.Results = append(r.Results, Result{Name: "x", Outcome: o, Reason: "because"})
		}
		if got := r.Outcome(); got != want {
			t.Errorf("%v is %s", list, got)
		}
	}
	if got := (&Report{}).Outcome(); got != Inconclusive {
		t.Errorf("nothing is %s", got)
	}
	r := &Report{Results: []Result{{Name: "x", Outcome: Skipped, Reason: "the broker lacks quorum"}}}
	if got := textOf(t, r); got != "SKIP x: the broker lacks quorum\nRESULT: skipped: the broker lacks quorum\n" {
		t.Errorf("got %q", got)
	}
}

func TestJSON(t *testing.T) {
	run := loadRun(t, "testdata/no-dedupe")
	b, err := json.MarshalIndent(Judge(run, expectedOf(t, run)), "", "  ")
	if err != nil {
		t.Fatal(err)
	}
	golden(t, filepath.Join("testdata", "reports", "no-dedupe.json"), string(b))
}

package main

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/compose/database"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario"
)

// TestDesignsAsPrograms runs `mqlab test` on each built-in design as an unmodified program.
// A wrong design must show its own failure, and a correct design must be safe.
// docs/reference/score.md must show the result.
func TestDesignsAsPrograms(t *testing.T) {
	t.Parallel()
	short.OnlyInFull(t)
	if err := tracer.Check(); err != nil {
		t.Skip(err)
	}
	names := slices.Sorted(maps.Keys(scenario.Designs()))
	rows := make([]string, len(names))
	t.Cleanup(func() { // runs after the parallel subtests
		const page = "docs/reference/score.md"
		if slices.Contains(rows, "") {
			return // a design has failed, or -run has left it out
		}
		table := "| design | is | verdict | found by |\n|---|---|---|---|\n" + strings.Join(rows, "")
		if !strings.Contains(string(markdownFiles(t)[page]), table) {
			t.Errorf("%s lacks this table:\n%s", page, table)
		}
	})
	for i, name := range names {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			rows[i] = scoreDesign(t, name)
		})
	}
}

// flaw is the failure that a wrong design must show.
type flaw struct {
	hazard    string
	outcome   evidence.Outcome
	condition bool
}

func flaws() map[string]flaw {
	lost := flaw{hazard: "crash", outcome: evidence.Lost}
	duplicated := flaw{hazard: "crash", outcome: evidence.Duplicated}
	return map[string]flaw{
		"ack-first": lost, "async-pool": lost, "setnx": lost, "skip-redelivered": lost, "split-transaction": lost,
		"balance-only": duplicated, "business-first": duplicated, "effect-then-commit": duplicated,
		"memory-dedupe": duplicated, "no-dedupe": duplicated,
		// The design writes to a local file, so a second instance is a condition.
		"check-then-insert": {hazard: "instances", outcome: evidence.Duplicated, condition: true},
	}
}

// scoreDesign tests a design and returns its row of the table.
func scoreDesign(t *testing.T, name string) (row string) {
	t.Helper()
	m := newMqlab(t)
	out, errs, code := m.run(m.completeTestOf(name)...)
	t.Logf("exit %d\n%s%s", code, out, errs)
	d, err := report.LoadTest(filepath.Join(m.dir, "runs", "rabbitmq", "test-payments"))
	if err != nil {
		t.Fatal(err)
	}
	want, wrong := flaws()[name]
	wantCode, verdict := exit.Held, "SAFE"
	if wrong && !want.condition {
		wantCode, verdict = exit.Violated, "NOT SAFE"
	}
	if wrong != scenario.Designs()[name].Wrong || code != wantCode || !strings.HasPrefix(d.Test.Summary, verdict+": ") {
		t.Fatalf("want %s, and an entry in flaws for each wrong design", verdict)
	}
	shown := false
	for _, r := range d.Runs {
		f := r.Report.Finding
		if f.Outcome == evidence.Inconclusive || f.Fails() && f.Outcome != want.outcome {
			t.Errorf("%s: unexpected %s", f.Fault, f)
		}
		shown = shown || flaw{f.Hazard, f.Outcome, f.Condition != ""} == want
	}
	switch {
	case !wrong:
		return fmt.Sprintf("| `%s` | correct | %s | |\n", name, verdict)
	case !shown:
		t.Fatalf("no finding is %+v", want)
	case want.condition:
		verdict += ", with a condition"
	}
	return fmt.Sprintf("| `%s` | wrong | %s | `%s`: %s |\n", name, verdict, want.hazard, want.outcome)
}

// completeTestOf is testOf with the seed, the probe and the servers that a design needs.
func (m *mqlab) completeTestOf(design string) []string {
	m.t.Helper()
	args, d := m.testOf(design), scenario.Designs()[design]
	add := func(flag, value string) { args = slices.Insert(args, 1, flag, value) }
	probe := func(text string) { args[slices.Index(args, "--probe")+1] = text }
	if d.Seeded {
		add("--seed", "orders.db: INSERT INTO orders "+
			"(order_id, customer_id, amount_cents, currency, message_id, created_at, status) "+
			"VALUES ('order-{n}', 'c', 100, 'CNY', '', '', 'WAIT_PAY')")
	}
	switch {
	case d.Affects():
		sink := effects(m.t)
		add("--env", scenario.EnvSink+"="+sink)
		add("--probe", sink)
	case design == "account-flow", design == "balance-only":
		probe("orders.db: SELECT customer_id, balance_cents / 100 AS times FROM accounts")
	}
	if d.Markers == scenario.Redis {
		redis, err := database.Open(m.t.Context(), scenario.Redis, "", "")
		if err != nil {
			m.t.Fatal(err)
		}
		m.t.Cleanup(func() { redis.Close(context.WithoutCancel(m.t.Context())) }) //nolint:errcheck // the test is over
		add("--env", scenario.EnvDatabase(scenario.Redis)+"="+redis.Address)
	}
	return args
}

// effects starts a service that records each POST by its idempotency key. A GET reports
// whether a key was recorded, or lists all keys.
func effects(t *testing.T) string {
	t.Helper()
	var mu sync.Mutex
	var done []string
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		switch key := r.URL.Query().Get("key"); {
		case r.Method == http.MethodPost:
			done = append(done, r.Header.Get("Idempotency-Key"))
		case key != "":
			fmt.Fprint(w, slices.Contains(done, key)) //nolint:errcheck // the program reports a failed response
		default:
			fmt.Fprint(w, strings.Join(done, "\n")) //nolint:errcheck // the probe reports a failed response
		}
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// testOf returns the arguments of `mqlab test` for a design. MARK lets Processes find the
// program.
func (m *mqlab) testOf(design string) []string {
	m.t.Helper()
	lab := filepath.Join(m.dir, "labs", "rabbitmq", "mine.yaml")
	text := "summary: a program\ndestination: {queue: payments}\nmessages: [order-1001]\nconsumer: {design: " + design + "}\nsteps: [{name: setup}, {name: producer}, {name: consumer}]\n"
	if err := os.MkdirAll(filepath.Dir(lab), 0o755); err != nil {
		m.t.Fatal(err)
	}
	if err := os.WriteFile(lab, []byte(text), 0o644); err != nil {
		m.t.Fatal(err)
	}
	return []string{"test", "--broker", "simulated", "--queue", "payments", "--env", envMain + "=1", "--env", "MQLAB_BROKER_URL=${broker.url}", "--env", "MARK=" + m.dir + "/state",
		"--message", `{"messageId":"m-{n}","aggregateId":"order-{n}","payload":{"orderId":"order-{n}","customerId":"c-{n}","amount":1,"currency":"CNY"}}`,
		"--probe", "orders.db: SELECT order_id FROM orders WHERE status = 'PAID'", "--", os.Args[0], "role", "consumer", "--labs", ".", "--lab", "rabbitmq/mine"}
}

// An interrupted or killed test leaves no program running.
func TestInterruptedTest(t *testing.T) {
	t.Parallel()
	for _, sig := range []syscall.Signal{syscall.SIGINT, syscall.SIGKILL} {
		t.Run(sig.String(), func(t *testing.T) {
			t.Parallel()
			m := newMqlab(t)
			c := m.command(t.Context(), m.testOf("no-dedupe")...)
			var out, errs clitest.Output
			c.Stdout, c.Stderr = &out, &errs
			if err := c.Start(); err != nil {
				t.Fatal(err)
			}
			clitest.Eventually(t, "a fault has struck", func() bool { return strings.Contains(errs.String(), "DUPLICATED") })
			if err := c.Process.Signal(sig); err != nil {
				t.Fatal(err)
			}
			err := c.Wait()
			m.cli().AwaitExit()
			if sig == syscall.SIGINT && c.ProcessState.ExitCode() != exit.Interrupted {
				t.Errorf("%v\n%s%s", err, out.String(), errs.String())
			}
		})
	}
}

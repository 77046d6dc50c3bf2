package main

import (
	"fmt"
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
	"github.com/mqlab/mqlab/compose/database"
	"github.com/mqlab/mqlab/gate/tracer"
	"github.com/mqlab/mqlab/labs"
)

// TestDesignsAsPrograms runs `mqlab test` on each built-in design as an unmodified program.
// Correct designs must be safe, and wrong designs must show their expected failure.
func TestDesignsAsPrograms(t *testing.T) {
	t.Parallel()
	if os.Getenv("MQLAB_TEST") != "full" {
		t.Skip("runs only with MQLAB_TEST=full")
	}
	if err := tracer.Check(); err != nil {
		t.Skip(err)
	}
	caught := map[string]string{
		"ack-first": "LOST", "async-pool": "LOST", "split-transaction": "LOST", "skip-redelivered": "LOST", "setnx": "LOST",
		"no-dedupe": "DUPLICATED", "business-first": "DUPLICATED", "memory-dedupe": "DUPLICATED", "balance-only": "DUPLICATED", "effect-then-commit": "DUPLICATED",
		"check-then-insert": "", // safe with a single consumer
	}
	const balances = "orders.db: SELECT customer_id, balance_cents / 100 AS times FROM accounts"
	probes := map[string]string{"account-flow": balances, "balance-only": balances}
	for name, d := range labs.Designs() {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newMqlab(t)
			args := m.testOf(name)
			if d.Seeded {
				args = append([]string{args[0], "--seed", "orders.db: INSERT INTO orders (order_id, customer_id, amount_cents, currency, message_id, created_at, status) " +
					"VALUES ('order-{n}', 'c', 100, 'CNY', '', '', 'WAIT_PAY')"}, args[1:]...)
			}
			if d.Affects() {
				sink := effects(t)
				args = append([]string{args[0], "--env", labs.EnvSink + "=" + sink}, args[1:]...)
				args[slices.Index(args, "--probe")+1] = sink
			} else if probes[name] != "" {
				args[slices.Index(args, "--probe")+1] = probes[name]
			}
			if d.Markers == labs.Redis {
				redis, err := database.Open(t.Context(), labs.Redis, "", "")
				if err != nil {
					t.Fatal(err)
				}
				defer redis.Close(t.Context()) //nolint:errcheck // the test is over
				args = append([]string{args[0], "--env", labs.EnvDatabase(labs.Redis) + "=" + redis.Address}, args[1:]...)
			}
			out, errs, code := m.run(args...)
			want, known := caught[name]
			if strings.Contains(out, "INCONCLUSIVE") || d.Wrong != known || (want != "") != (code == exitViolated) || want == "" && code != exitHeld {
				t.Fatalf("exit %d\n%s%s", code, out, errs)
			}
			for _, other := range []string{"LOST", "DUPLICATED"} {
				if strings.Contains(out, other) != (want == other) {
					t.Errorf("%s: want %q:\n%s", name, want, out)
				}
			}
		})
	}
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

// An interrupted or killed test leaves no program running. An interrupted test also reports
// which messages' rows remain.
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
			clitest.Eventually(t, "a fault has struck", func() bool { return strings.Contains(errs.String(), ": duplicated") })
			if err := c.Process.Signal(sig); err != nil {
				t.Fatal(err)
			}
			err := c.Wait()
			m.cli().AwaitExit()
			if said := "the program's data stays, for messages with numbers up to "; sig == syscall.SIGINT &&
				(c.ProcessState.ExitCode() != exitInterrupted || !strings.Contains(errs.String(), said)) {
				t.Errorf("%v\n%s%s", err, out.String(), errs.String())
			}
		})
	}
}

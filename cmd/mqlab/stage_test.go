package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

// ours lists the living processes whose environment or command line names this test's
// state folder, or that live there: everything that mqlab has started and that is not gone.
func (m *mqlab) ours() map[int]string {
	m.t.Helper()
	mark := []byte(m.dir + "/state")
	found := map[int]string{}
	dirs, err := filepath.Glob("/proc/[0-9]*")
	if err != nil {
		m.t.Fatal(err)
	}
	for _, d := range dirs {
		pid, _ := strconv.Atoi(filepath.Base(d))
		cmd, err := os.ReadFile(d + "/cmdline")
		if pid == os.Getpid() || err != nil || len(cmd) == 0 { // the kernel's have none
			continue
		}
		home, _ := os.Readlink(d + "/cwd") // one that ends has none
		if env, err := os.ReadFile(d + "/environ"); err == nil && (bytes.Contains(env, mark) || bytes.Contains(cmd, mark) || strings.HasPrefix(home, string(mark))) {
			found[pid] = strings.ReplaceAll(string(cmd), "\x00", " ")
		}
	}
	return found
}

// ended demands that no process of ours goes on. One that has let go of its lock
// may still be on its way out.
func (m *mqlab) ended() {
	m.t.Helper()
	within(m.t, 5*time.Second, "every process ends", func() bool { return len(m.ours()) == 0 })
}

// eventually waits for a condition.
func eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	within(t, time.Minute, what, ok)
}

// within looks until it is so, for half of the time at most: some looks start a process.
func within(t *testing.T, bound time.Duration, what string, ok func() bool) {
	t.Helper()
	for start := time.Now(); ; {
		looked := time.Now()
		if ok() {
			return
		}
		if time.Since(start) > bound {
			t.Fatalf("it never happened that %s", what)
		}
		time.Sleep(max(10*time.Millisecond, time.Since(looked)))
	}
}

// start starts mqlab and leaves it running.
func (m *mqlab) start(args ...string) (*exec.Cmd, *bytes.Buffer) {
	m.t.Helper()
	c := m.command(m.t.Context(), args...)
	out := &bytes.Buffer{}
	c.Stdout, c.Stderr = out, out
	if err := c.Start(); err != nil {
		m.t.Fatal(err)
	}
	return c, out
}

// up keeps a product's stand-in until the test ends.
func (m *mqlab) up(product string) brokers.Address {
	m.t.Helper()
	m.must(0, "broker", "up", product, "--broker", "embedded")
	m.t.Cleanup(func() {
		m.t.Helper()
		c := m.command(context.Background(), "broker", "down", product)
		if out, err := c.CombinedOutput(); err != nil {
			m.t.Errorf("broker down: %v\n%s", err, out)
		}
		m.ended()
	})
	b, err := os.ReadFile(m.dir + "/state/kept/" + product + ".json")
	var k struct{ Address string }
	if err != nil || json.Unmarshal(b, &k) != nil {
		m.t.Fatalf("the kept broker's record: %v %s", err, b)
	}
	at, err := brokers.ParseAddress(k.Address)
	if err != nil {
		m.t.Fatal(err)
	}
	return at
}

// queues lists the names of the queues on a broker.
func queues(t *testing.T, at brokers.Address) []string {
	t.Helper()
	admin := at.URL().Query().Get("management")
	req, err := http.NewRequestWithContext(t.Context(), http.MethodGet, admin+"/api/queues/%2F?disable_stats=true&enable_queue_totals=true", nil)
	if err != nil {
		t.Fatal(err)
	}
	req.SetBasicAuth("guest", "guest")
	res, err := http.DefaultClient.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close() //nolint:errcheck // it is decoded below, which says what is wrong
	var qs []struct{ Name string }
	if err := json.NewDecoder(res.Body).Decode(&qs); err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, q := range qs {
		names = append(names, q.Name)
	}
	return names
}

// slow writes a lab of the test's own into mine/: one that can be caught in
// the middle.
func (m *mqlab) slow() {
	m.t.Helper()
	for dir, text := range map[string]string{"labs": frozen, "expected": frozenExpected} {
		path := filepath.Join(m.dir, "mine", dir, "rabbitmq", "slow.yaml")
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			m.t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			m.t.Fatal(err)
		}
	}
}

const frozen = `summary: a consumer is frozen until another one is done
destination: {queue: orders.slow}
messages: [order-1001, order-1002, order-1003]
consumer: {design: transactional-dedupe, heartbeat: 1s}
steps:
  - {name: setup}
  - {name: producer}
  - {name: consumer-1, role: consumer, background: true, freeze: {at: after-delivery, message: order-1001, until: {step: consumer-2, status: done}}}
  - {name: consumer-2, role: consumer, after: {step: consumer-1, checkpoint: after-delivery}}
  - {name: inspect-db, after: {step: consumer-1, exit: any}}
`

const frozenExpected = `received:  {count: {status: received}, in: [consumer-1, consumer-2], want: 4}
repeats:   {repeats: messageId, in: [consumer-1, consumer-2], want: 1}
lateSkip:  {count: {status: duplicate_skipped}, in: [consumer-1], want: 1}
lateExit:  {exit: consumer-1, want: 75}
orders:    {last: business_rows, in: [inspect-db], want: 3}
`

// stopped reports whether one of our processes is stopped by a signal.
func (m *mqlab) stopped() bool {
	for pid := range m.ours() {
		b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
		if err == nil && strings.Contains(string(b), ") T ") {
			return true
		}
	}
	return false
}

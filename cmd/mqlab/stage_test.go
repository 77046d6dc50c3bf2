package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
)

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
	defer res.Body.Close() //nolint:errcheck // read-only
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

// slow writes a lab into mine/ that runs long enough to be interrupted.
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

// stopped reports whether any process of this test is stopped by a signal.
func (m *mqlab) stopped() bool {
	for pid := range m.cli().Processes() {
		b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
		if err == nil && strings.Contains(string(b), ") T ") {
			return true
		}
	}
	return false
}

// cli gives access to the helpers that the tests of compose share with this package.
func (m *mqlab) cli() *clitest.CLI {
	return &clitest.CLI{T: m.t, Path: os.Args[0], Dir: m.dir, Env: m.env}
}

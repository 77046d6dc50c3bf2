package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario"
)

// TestScore crashes every design at each of its checkpoints, on every simulated broker.
// Every wrong design must be caught, and every correct design must pass.
// docs/reference/score.md must show the result.
func TestScore(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	m := newMqlab(t)
	designOf := map[string]string{} // by lab
	for _, p := range products.All() {
		for name, d := range scenario.Designs() {
			if !d.Wrong { // a correct design must survive all crashes in a single lab
				designOf[m.writeCrashLab(p.Driver, name, d.First...)] = name
				continue
			}
			for _, cp := range d.First {
				designOf[m.writeCrashLab(p.Driver, name, cp)] = name
			}
		}
	}
	_, errs, _ := m.run("run", "*/*", "--labs", ".", "--broker", "embedded", "--parallel", "4", "--json", "score.json")
	b, err := os.ReadFile(filepath.Join(m.dir, "score.json"))
	if err != nil {
		t.Fatalf("%v\n%s", err, errs)
	}
	var all struct{ Runs []report.Run }
	if err := json.Unmarshal(b, &all); err != nil {
		t.Fatal(err)
	}
	caught, falseAlarms := map[string]bool{}, map[string]int{}
	for _, r := range all.Runs {
		product, _, _ := strings.Cut(r.Lab, "/")
		switch name := designOf[r.Lab]; {
		case r.Report == nil:
			t.Errorf("%s has no verdict: %s%s", r.Lab, r.Error, r.Skip)
		case r.Outcome != assert.Held && r.Outcome != assert.Violated:
			t.Errorf("%s is %s", r.Lab, r.Report.Sum())
		case scenario.Designs()[name].Wrong:
			caught[product+" "+name] = caught[product+" "+name] || r.Outcome == assert.Violated
		case r.Outcome == assert.Violated:
			falseAlarms[product]++
			t.Errorf("%s failed although its design is correct: see %s", r.Lab, r.Dir)
		}
	}
	// A crash alone does not reliably expose these designs. Their own labs add a race
	// between two consumers, or a held worker.
	own := map[string]string{"check-then-insert": "check-then-insert-race", "async-pool": "async-pool-crash"}
	table := "| broker | wrong designs caught | false alarms |\n|---|---|---|\n"
	for _, p := range products.All() {
		product, found, of := p.Driver.Name(), 0, 0
		for name, lab := range own {
			if _, _, code := m.run("run", product+"/"+lab, "--broker", "embedded"); code == exit.Held {
				caught[product+" "+name] = true
			}
		}
		for name, d := range scenario.Designs() {
			if !d.Wrong {
				continue
			}
			if of++; caught[product+" "+name] {
				found++
			} else {
				t.Errorf("%s was not caught on %s", name, product)
			}
		}
		table += fmt.Sprintf("| %s | %d of %d | %d |\n", product, found, of, falseAlarms[product])
	}
	const page = "docs/reference/score.md"
	if !strings.Contains(string(markdownFiles(t)[page]), table) {
		t.Errorf("%s lacks this table:\n%s", page, table)
	}
}

// writeCrashLab writes a lab that crashes a design at each checkpoint in turn, each time
// on a new message.
func (m *mqlab) writeCrashLab(d brokers.Driver, design string, at ...gate.Checkpoint) (id string) {
	m.t.Helper()
	kind := "topic"
	if products.HasKey(d, "destination.queue") {
		kind = "queue"
	}
	id = fmt.Sprintf("%s/%s-at-%s", d.Name(), design, at[0])
	file := filepath.Join(m.dir, "labs", id+".yaml")
	var halts strings.Builder
	messages := []string{"order-1001", "order-1002", "order-1003"}
	for n, cp := range at {
		if n == len(messages) {
			messages = append(messages, m.writeOrder(n+1))
		}
		fmt.Fprintf(&halts, "  - {name: consumer-run%d, role: consumer, halt: {at: %s, message: %s}}\n", n+1, cp, messages[n])
	}
	text := fmt.Sprintf(`summary: %s halted at %v
destination: {%s: orders-score}
messages: [%s]
consumer: {design: %s}
steps:
  - {name: setup}
  - {name: producer}
%s  - {name: consumer-last, role: consumer}
  - {name: inspect-db}
`, design, at, kind, strings.Join(messages, ", "), design, &halts)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		m.t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
		m.t.Fatal(err)
	}
	return id
}

// writeOrder writes the fixture of the n-th order: a copy of order-1001 for a new customer.
func (m *mqlab) writeOrder(n int) (name string) {
	m.t.Helper()
	first, err := os.ReadFile("../../labs/messages/order-1001.json")
	if err != nil {
		m.t.Fatal(err)
	}
	name = fmt.Sprintf("order-%d", 1000+n)
	text := strings.NewReplacer("order-1001", name, "customer-42", "customer-of-"+name, "000001", fmt.Sprintf("%06d", n)).Replace(string(first))
	if err := os.MkdirAll(filepath.Join(m.dir, "messages"), 0o755); err != nil {
		m.t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(m.dir, "messages", name+".json"), []byte(text), 0o644); err != nil {
		m.t.Fatal(err)
	}
	return name
}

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
	"github.com/mqlab/mqlab/cmd/mqlab/report"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs"
)

// TestScore is the harness's own examination: every design is halted at every
// checkpoint that it passes, on every broker. Each wrong one has to be caught, and no
// right one accused. UPDATE=1 writes the result into the README.
func TestScore(t *testing.T) {
	t.Parallel()
	m := newMqlab(t)
	whose := map[string]string{} // designs, by lab
	for _, p := range products() {
		for name, d := range labs.Designs() {
			if !d.Wrong { // it has to come through all of them
				whose[m.halted(p.driver, name, d.First...)] = name
				continue
			}
			for _, cp := range d.First {
				whose[m.halted(p.driver, name, cp)] = name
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
	caught, accused := map[string]bool{}, map[string]int{}
	for _, r := range all.Runs {
		product, _, _ := strings.Cut(r.Lab, "/")
		switch name := whose[r.Lab]; {
		case r.Report == nil:
			t.Errorf("%s has no verdict: %s%s", r.Lab, r.Error, r.Skip)
		case r.Outcome != assert.Held && r.Outcome != assert.Violated:
			t.Errorf("%s is %s", r.Lab, r.Report.Sum())
		case labs.Designs()[name].Wrong:
			caught[product+" "+name] = caught[product+" "+name] || r.Outcome == assert.Violated
		case r.Outcome == assert.Violated:
			accused[product]++
			t.Errorf("%s is right, and was accused: see %s", r.Lab, r.Dir)
		}
	}
	// One halt does not show these for sure: two have to look at the same time, or the
	// pool to stand still, as in their own labs.
	own := map[string]string{"check-then-insert": "check-then-insert-race", "async-pool": "async-pool-crash"}
	table := "| broker | wrong designs caught | right ones accused |\n|---|---|---|\n"
	for _, p := range products() {
		product, found, of := p.driver.Name(), 0, 0
		for name, lab := range own {
			if _, _, code := m.run("run", product+"/"+lab, "--broker", "embedded"); code == exitHeld {
				caught[product+" "+name] = true
			}
		}
		for name, d := range labs.Designs() {
			if !d.Wrong {
				continue
			}
			if of++; caught[product+" "+name] {
				found++
			} else {
				t.Errorf("%s was not caught on %s", name, product)
			}
		}
		table += fmt.Sprintf("| %s | %d of %d | %d |\n", product, found, of, accused[product])
	}
	inReadme(t, table)
}

// halted writes a lab in which a design is halted at each of the checkpoints, one after
// the other and each time with a message that it has not seen before.
func (m *mqlab) halted(d brokers.Driver, design string, at ...gate.Checkpoint) (id string) {
	m.t.Helper()
	kind := "topic"
	if hasKey(d, "destination.queue") {
		kind = "queue"
	}
	id = fmt.Sprintf("%s/%s-at-%s", d.Name(), design, at[0])
	file := filepath.Join(m.dir, "labs", id+".yaml")
	var halts strings.Builder
	messages := []string{"order-1001", "order-1002", "order-1003"}
	for n, cp := range at {
		if n == len(messages) {
			messages = append(messages, m.another(n+1))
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

// another writes the fixture of an order like the first one, of another customer.
func (m *mqlab) another(n int) (name string) {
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

// inReadme demands that the README has a table, or writes it there.
func inReadme(t *testing.T, table string) {
	t.Helper()
	const path = "../../README.md"
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if strings.Contains(string(b), table) {
		return
	}
	head, rest, found := strings.Cut(string(b), strings.SplitAfterN(table, "\n", 2)[0])
	if os.Getenv("UPDATE") == "" || !found {
		t.Errorf("the README has not this table (UPDATE=1 writes it):\n%s", table)
		return
	}
	_, rest, _ = strings.Cut(rest, "\n\n")
	if err := os.WriteFile(path, []byte(head+table+"\n"+rest), 0o644); err != nil {
		t.Fatal(err)
	}
}

package main

import (
	"bytes"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
)

// An mqlab in another pid namespace must not mistake a live run for a killed run.
func TestRunElsewhere(t *testing.T) {
	t.Parallel()
	m := newMqlab(t)
	m.cli().Up("rabbitmq")
	b, err := os.ReadFile(m.dir + "/state/kept/rabbitmq.json")
	var k struct{ Address string }
	if err != nil || json.Unmarshal(b, &k) != nil {
		t.Fatalf("the kept broker's record: %v %s", err, b)
	}
	m.slow()
	c, out := m.cli().Start("run", "rabbitmq/slow", "--labs", "mine", "--broker", k.Address)
	clitest.Eventually(t, "a consumer is frozen", m.stopped)
	other := m.cli().InPIDNamespace(m.command(t.Context(), "run", "rabbitmq/basic", "--broker", k.Address))
	var said bytes.Buffer
	other.Stdout, other.Stderr = &said, &said
	if err := other.Run(); err != nil || strings.Contains(said.String(), "removed the leftovers") {
		t.Errorf("the other run: %v\n%s", err, &said)
	}
	if err := c.Wait(); err != nil {
		t.Errorf("ours: %v\n%s", err, out)
	}
}

package role

import (
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

// A failed transaction rolls back its message. The database decides the outcome for messages
// of a dead process.
func TestTransactionalProducer(t *testing.T) {
	st := newStage(t, strings.Replace(scenarioOf(""), "  - {name: producer}", `  - {name: first, role: producer, producer: {design: transactional, messages: [order-1001, order-1002]}}
  - {name: second, role: producer, producer: {design: transactional, messages: [order-1003]}}`, 1))
	st.decide = func(a gate.Arrival) gate.Decision {
		if a.Checkpoint == gate.BeforeCommit && a.Key == "order-1002" {
			return gate.Fail
		}
		return gate.Pass
	}
	play := func(step string) []string {
		t.Helper()
		st.opts.Step, st.broker.log = step, nil
		if code := st.run(scenario.RoleProducer); code != 0 {
			t.Fatalf("%s exited with %d:\n%s", step, code, st.errs)
		}
		return slices.Sorted(slices.Values(st.broker.asked()))
	}
	if got, want := play("first"), []string{"end order-1001 commit=true", "end order-1002 commit=false"}; !slices.Equal(got, want) {
		t.Errorf("told %q, want %q", got, want)
	}
	for _, name := range []string{"order-1001", "order-1002"} {
		st.broker.open = append(st.broker.open, st.lab.Fixtures[name].Message())
	}
	if got, want := play("second"), []string{"end order-1001 commit=true", "end order-1002 commit=false", "end order-1003 commit=true"}; !slices.Equal(got, want) {
		t.Errorf("answered %q, want %q", got, want)
	}
	var answers []string
	for _, l := range st.lines("asked") {
		answers = append(answers, l.Get("aggregateId")+" "+l.Get("answer"))
	}
	if want := []string{"order-1001 commit", "order-1002 rollback"}; !slices.Equal(answers, want) {
		t.Errorf("logged %q, want %q", answers, want)
	}
	st.broker.open = []brokers.Message{st.lab.Fixtures["order-1003"].Message()}
	if got, want := play("second"), []string{"end order-1003 commit=false", "end order-1003 commit=true"}; !slices.Equal(got, want) {
		t.Errorf("answered %q for a copy of a decided message, want %q", got, want)
	}
	if ls := st.lines(""); ls[len(ls)-1].Get("status") != "done" {
		t.Error("an answer is logged after the last line")
	}
}

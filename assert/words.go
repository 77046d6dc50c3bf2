package assert

import (
	"cmp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/scenario"
)

// Word returns an outcome for people. The outcome's own text is that of JSON and JUnit.
func (o Outcome) Word() string {
	return cmp.Or(map[Outcome]string{Held: "PASS", Violated: "FAIL", Skipped: "SKIP"}[o], strings.ToUpper(string(o)))
}

// InWords returns a delivery check in the words of an expected file. JSON and JUnit keep the released words.
func (res Result) InWords() Result {
	if !res.ChecksDelivery {
		return res
	}
	if res.Name == "account" {
		res.Name = "delivery-check"
	}
	res.Text, res.Want = balanceInWords(res.Text), balanceInWords(res.Want)
	return res
}

// Prediction returns what a lab expects to become of its messages, such as "lost order-1001".
func (e *Expected) Prediction() string {
	for _, a := range e.Assertions {
		if b, ok := a.Want.Value.(Balance); ok && b.String() != (Balance{}).String() {
			return strings.ReplaceAll(balanceInWords(b.String()), ",", ", ")
		}
	}
	if slices.ContainsFunc(e.Assertions, e.expectsRepair) {
		return "lost, then repaired"
	}
	return "exactly once"
}

// expectsRepair reports whether an assertion counts on a reconcile step to send a message.
func (e *Expected) expectsRepair(a Assertion) bool {
	reconciles := func(name string) bool {
		s, _ := e.lab.Scenario.Step(name)
		return s.RoleName() == scenario.RoleReconcile
	}
	n, _ := a.Want.Value.(int64)
	wantsSome := a.Measure == "count" && n > 0 && !a.Want.Not
	return wantsSome && a.Where["status"] != "done" && slices.ContainsFunc(a.In, reconciles)
}

func balanceInWords(text string) string {
	if text == (Balance{}).String() {
		return "exactly-once"
	}
	return strings.ReplaceAll("; "+text, "; doubled ", "; duplicated ")[len("; "):]
}

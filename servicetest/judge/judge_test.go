package judge

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/run"
)

func TestOnlyAFailedRequestMayLeaveNothing(t *testing.T) {
	t.Parallel()
	h := &history.History{Trials: make([]history.Trial, 1), Messages: []history.Message{
		{Number: "1"}, {Number: "2", Optional: true}, {Number: "3", Place: history.Place{Name: "dead"}}, {Number: "4", Ending: history.Rejected},
	}}
	got := run.Recording{History: h, Looks: make([]run.Look, 1)}
	if text := fmt.Sprint(new(Judge).experimentOf(got, nil).expectations()); text != "[{[2] [3]} {[] [3]}]" {
		t.Errorf("the expectations are %s", text)
	}
}

// twoMessages returns an experiment in which a fault has struck one of two messages.
func twoMessages(struck int) *experiment {
	e := &experiment{messages: []history.Message{{Number: "1"}, {Number: "2"}}}
	e.got.Sent = []run.Sent{{Message: run.Message{Number: "1"}}, {Message: run.Message{Number: "2"}}}
	e.got.Sent[struck].Struck = true
	return e
}

func TestARowWithoutANumberJoinsTheOnlyHarmedMessage(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		numbers []string
		want    string
	}{
		{[]string{""}, "1"},
		{[]string{"", "2"}, "2"},
		{[]string{"", "2", "1"}, "1"},
	} {
		var differences []compare.Difference
		for _, number := range c.numbers {
			differences = append(differences, compare.Difference{Number: number, Weight: compare.Harmful, Difference: history.Difference{Whole: true}})
		}
		if own := new(Finding).share(differences, twoMessages(0).suspect(differences))[c.want]; len(own) != min(2, len(c.numbers)) {
			t.Errorf("with the numbers %q, message %s has %v", c.numbers, c.want, own)
		}
	}
}

func TestAnExtraRowWithoutANumberJoinsTheMessageThatWasDoneAgain(t *testing.T) {
	t.Parallel()
	e := twoMessages(1)
	e.messages[0].Deliveries, e.messages[0].Work.Began = 2, "INSERT orders"
	for surplus, want := range map[bool]string{true: "1", false: "2"} {
		if got := e.suspect([]compare.Difference{{Difference: history.Difference{Whole: true, Surplus: surplus}}}); got != want {
			t.Errorf("with the surplus %t, the suspect is message %s", surplus, got)
		}
	}
}

func TestALogWithTheOnlyWorkIsNamed(t *testing.T) {
	t.Parallel()
	h := &history.History{Trials: make([]history.Trial, 1), Messages: []history.Message{{}}}
	h.Profile.One = moment.Line{
		{Verb: "write", Target: "debug.log", Log: true},
		{Verb: "write", Target: "orders.log", Log: true, About: []string{"1"}},
	}
	if err := requireWork(h); err == nil || !strings.Contains(err.Error(), "changes only orders.log") {
		t.Errorf("got %v", err)
	}
}

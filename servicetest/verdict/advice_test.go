package verdict

import (
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/migrate"
)

func TestReasonsAndAdviceFollowTheEvidence(t *testing.T) {
	sql := func(operation string) moment.Moment {
		return moment.Moment{Verb: moment.Send, Operation: operation, Own: true, Polled: strings.HasPrefix(operation, "SELECT")}
	}
	withOutbox := func(struck int) func(*history.History) {
		return func(h *history.History) {
			h.Profile.One = moment.Line{sql("INSERT INTO events"), {Verb: moment.Ack}, sql("SELECT FROM events"), {Verb: moment.Publish}}
			h.Trials[1].Before = &h.Profile.One[struck]
		}
	}
	for _, c := range []struct {
		history, want string
		change        func(*history.History)
	}{
		{"event-lost", "insert the row into events in the same transaction", withOutbox(0)},
		{"event-lost", "a row of events only after the broker has confirmed", withOutbox(3)},
		{"redone", "the offsets of other partitions only", func(h *history.History) { h.Messages[1].LeftBehind = true }},
		{"request-without-event", "wait for the broker's confirm before you answer", func(h *history.History) {
			h.Profile.One = moment.Line{{Verb: moment.Send, Target: "gateway", Text: "POST /charges", Own: true}, {Verb: moment.Publish}}
		}},
		{"hangs", "has reconnected", func(h *history.History) { h.Trials[1].Kind, h.Trials[1].Stall.EmptyHanded = fault.Cut.ID, true }},
	} {
		h, err := migrate.LoadHistory(histories + c.history + ".json")
		if err != nil {
			t.Fatal(err)
		}
		before := Findings(h)[1]
		c.change(h)
		after := Findings(h)[1]
		if strings.Contains(before.Reason+before.Advice, c.want) || !strings.Contains(after.Reason+after.Advice, c.want) {
			t.Errorf("only the second must say %q:\n%+v\n%+v", c.want, before, after)
		}
	}
}

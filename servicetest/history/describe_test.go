package history

import (
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
)

func TestDescribe(t *testing.T) {
	t.Parallel()
	journal := moment.Moment{Verb: "create", Target: "shop.db-journal", Provisional: true, Thread: 1}
	commit := moment.Moment{Verb: "write", Target: "shop.db", Text: "COMMIT", Thread: 1}
	p := Profile{One: moment.Line{
		{Verb: moment.Delivery}, journal, commit, journal, commit,
		{Verb: moment.Send, Operation: "INSERT INTO paid", SQL: true}, {Verb: moment.Publish, Target: "receipts"}, {Verb: moment.Ack},
	}}
	p.Many = append(p.One, p.One...)
	before := func(kind *fault.Kind, pattern string, nth int) scenario.Injection {
		return scenario.Injection{Name: "its name", Halt: scenario.Strike{How: string(kind.ID), Moment: scenario.Moment{Before: pattern, Nth: nth}}}
	}
	for want, f := range map[string]scenario.Injection{
		"a crash before the second COMMIT":                     before(fault.Kill, "COMMIT", 2),
		"an error at the second transaction":                   before(fault.FailWrite, "create shop.db-journal", 2),
		`a deadlock at the step "INSERT INTO paid"`:            before(fault.Deadlock, "[INSERT INTO paid]", 0),
		"a broken connection before the publish to receipts":   before(fault.Cut, "publish", 0),
		"a crash as a message arrives":                         before(fault.Kill, moment.Delivery, 0),
		"a truncated message among good ones":                  before(fault.Truncate, moment.Delivery, 0),
		"its name":                                             before(fault.Kill, "a step that the path lacks", 0),
		"a crash after the first ack, with 6 messages at once": {Messages: 6, Halt: scenario.Strike{After: moment.Ack}},

		"a crash before the second COMMIT, after which two instances start":             before(fault.KillTwin, "COMMIT", 2),
		"an outage of the broker at the publish to receipts, which ends in a crash":     before(fault.OutageKill, "publish", 0),
		"a second copy of the request while the first is held before the second COMMIT": before(fault.Copy, "COMMIT", 2),
	} {
		if got := p.Describe(f); got != want {
			t.Errorf("%q is described as %q, want %q", f.Halt, got, want)
		}
	}
}

func TestWithSuffix(t *testing.T) {
	t.Parallel()
	for n, want := range map[int]string{11: "11th", 13: "13th", 21: "21st", 22: "22nd", 30: "30th", 112: "112th"} {
		if got := withSuffix(n); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

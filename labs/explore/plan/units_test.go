package plan

import (
	"encoding/binary"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/history"
)

// service returns the line of a program that sends statements to PostgreSQL. The message's number is 7.
func service(statements ...string) moment.Line {
	var n moment.Namer
	l := moment.Line{{Verb: moment.Delivery}}
	for _, text := range statements {
		m := moment.Moment{Verb: moment.Ack, Numbers: []string{"7"}}
		if text != moment.Ack {
			data := append(binary.BigEndian.AppendUint32([]byte("Q"), uint32(len(text)+5)), text+"\x00"...)
			m, _ = n.Describe(moment.Moment{Verb: moment.Send, Target: "db", Text: text, Thread: 1, Late: l.Index(moment.Ack) >= 0}, data)
		}
		if strings.Contains(text, "7") {
			m.Numbers = []string{"7"}
		}
		l = append(l, m)
	}
	return l
}

var (
	poll    = []string{";", "BEGIN", "SELECT id FROM outbox", "COMMIT"}
	payment = []string{
		";", "UPDATE runs SET n = 7", "BEGIN", "SELECT 7 FROM seen", "INSERT INTO paid VALUES (7)", "INSERT INTO outbox VALUES (7)", "COMMIT",
		"SELECT notify(7) FROM shop", moment.Ack,
	}
	relay = []string{"BEGIN", "SELECT id FROM outbox", "DELETE FROM outbox", "COMMIT"}
)

func shop() *history.Profile { return profileOf(service(slices.Concat(payment, poll, relay, poll)...)) }

func search(t *testing.T, p *history.Profile) (faults []Fault) {
	t.Helper()
	if _, err := Search(p, history.Choice{}, func(f Fault) (string, error) {
		faults = append(faults, f)
		return f.Name, nil
	}); err != nil {
		t.Fatal(err)
	}
	return faults
}

func TestOneCrashForEachUnit(t *testing.T) {
	expectNames(t, search(t, shop()), "before ",
		"UPDATE runs SET n = #", "COMMIT of INSERT INTO outbox", "SELECT notify(#) FROM shop", "the ack", "COMMIT of DELETE FROM outbox")
}

func TestPollsDoNotShiftAFault(t *testing.T) {
	p, busy := shop(), service(slices.Concat(poll, poll, payment, poll, poll, poll, relay)...)
	for _, f := range search(t, p) {
		if i, want := slices.IndexFunc(busy, f.Halt.Place().Finder()), p.One.Steps()[f.Point-1]; i < 0 || busy[i].Titled() != want.Titled() {
			t.Errorf("%s strikes moment %d", f.Name, i)
		}
	}
}

func TestEachStatementOfTheWorkGetsAnError(t *testing.T) {
	faults, _ := Errors(shop(), history.Choice{})
	expectNames(t, faults, "error at ", "UPDATE runs SET n = #", "BEGIN", "SELECT # FROM seen", "INSERT INTO paid VALUES (#)",
		"INSERT INTO outbox VALUES (#)", "COMMIT of INSERT INTO outbox", "SELECT notify(#) FROM shop", "DELETE FROM outbox",
		"COMMIT of DELETE FROM outbox")
	expectNames(t, faults, "answer lost at ",
		"COMMIT of DELETE FROM outbox", "SELECT notify(#) FROM shop", "COMMIT of INSERT INTO outbox", "UPDATE runs SET n = #")
	expectNames(t, faults, "503 at ")
}

func TestOnlyStillFindsAnErrorAtAPing(t *testing.T) {
	faults, _ := Errors(shop(), history.Choice{Only: []string{"error at ;"}})
	expectNames(t, faults, "error at ;", "")
}

func TestUnitWithoutACrashIsNamed(t *testing.T) {
	p, trials := shop(), []history.Trial(nil)
	for _, f := range search(t, p) {
		trials = append(trials, history.Trial{Point: f.Point, Where: f.Name})
	}
	all := Untried(p, trials)
	trials[1].Where = ""
	if got := Untried(p, trials); all != nil || !slices.Equal(got, []string{"COMMIT of INSERT INTO outbox"}) {
		t.Errorf("the untried units are %q, and then %q", all, got)
	}
}

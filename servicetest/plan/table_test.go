package plan

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// tried returns a test in which each fault of the table has struck without harm. change may edit each trial.
func tried(p *history.Profile, change func(*history.Trial, *evidence.Finding)) history.Table {
	h, findings := &history.History{Profile: *p}, []evidence.Finding(nil)
	others := slices.Concat(LongOutages(p), joins(p, history.Choice{}))
	own, _ := ForEmptyCells(p, history.Choice{}, Seen{}, others)
	for _, f := range append(own, others...) {
		t := history.Trial{Fault: f.Injection, Kind: f.Halt.Kind().ID, Where: f.Name, Sequel: history.NothingMore}
		found := evidence.Finding{Outcome: evidence.Once}
		change(&t, &found)
		follows := slices.IndexFunc(h.Trials, func(o history.Trial) bool { return o.Fault.Name == f.Follows })
		if follows < 0 || f.IsNeededAfter(h.Trials[follows].Sequel) {
			h.Trials, findings = append(h.Trials, t), append(findings, found)
		}
	}
	return Table(h, findings, Seen{})
}

func emptyCells(table history.Table) (cells []string) {
	for _, r := range table.Incomplete() {
		cells = append(cells, fmt.Sprint(r.Name(), r.EmptyColumns()))
	}
	return cells
}

func twoWrites() *history.Profile {
	return attributed([]string{"INSERT INTO orders VALUES (7)", "INSERT INTO shipments VALUES (7)", moment.Ack})
}

func TestACellNeedsAFaultThatHasStruck(t *testing.T) {
	const shipments = "INSERT INTO shipments VALUES (#)"
	for name, c := range map[string]struct {
		sequel history.Sequel // of each error
		missed string
		want   []string
	}{
		"all have struck":                        {history.TriedAgain, "", nil},
		"a crash has not":                        {history.NothingMore, "before " + shipments, []string{shipments + "[crash]"}},
		"an error stands for its outage":         {history.NothingMore, "outage at " + shipments, nil},
		"unless the program has asked on":        {history.AskedOn, "outage at " + shipments, []string{shipments + "[outage]"}},
		"an error that was not absorbed counts":  {history.AskedOn, "deadlock at " + shipments, nil},
		"an absorbed error needs an error reply": {history.TriedAgain, "deadlock at " + shipments, []string{shipments + "[error]"}},
		"the crash stands for a lost ack":        {history.NothingMore, "before the ack", []string{"the ack[crash error outage]"}},
	} {
		got := emptyCells(tried(twoWrites(), func(trial *history.Trial, _ *evidence.Finding) {
			if trial.Sequel = c.sequel; trial.Fault.Name == c.missed {
				trial.Where = ""
			}
		}))
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the empty cells are %q, want %q", name, got, c.want)
		}
	}
}

func TestEachStepOfAServiceHasItsFaults(t *testing.T) {
	if got := emptyCells(tried(shop(), func(*history.Trial, *evidence.Finding) {})); got != nil {
		t.Errorf("the empty cells are %q", got)
	}
}

func TestTheFirstMessageGetsFaultsWhereItDiffers(t *testing.T) {
	const prefix = "first message, before "
	p := twoWrites()
	p.First = p.One
	same, _ := ForEmptyCells(p, history.Choice{}, Seen{}, nil)
	expectNames(t, same, prefix)

	hidden, _ := ForEmptyCells(p, history.Choice{}, Seen{Hidden: []int{2}}, nil)
	expectNames(t, hidden, prefix, "INSERT INTO shipments VALUES (#)")

	p.First = attributed([]string{
		"SELECT oid FROM pg_type", "INSERT INTO orders VALUES (7)", "INSERT INTO shops VALUES (1)", "INSERT INTO shipments VALUES (7)", moment.Ack,
	}).One
	creating, _ := ForEmptyCells(p, history.Choice{}, Seen{}, nil)
	expectNames(t, creating, prefix, "INSERT INTO shops VALUES (#)", "INSERT INTO shipments VALUES (#)", "the ack")
	for _, f := range creating {
		if f.First != strings.HasPrefix(f.Name, "first message") || f.First && f.Fallbacks != nil {
			t.Errorf("%q is aimed at another message than its name says", f.Name)
		}
	}
}

func TestSequel(t *testing.T) {
	const failed = "INSERT INTO shipments VALUES (7)"
	for want, all := range map[history.Sequel][][]string{
		history.NothingMore: {{}, {"ROLLBACK", "ack 7", failed}, {"delivery 7", failed}, {"publish 7"}},
		history.AskedOn:     {{"DELETE FROM seen WHERE id = 7", "ack 7"}},
		history.TriedAgain:  {{failed}, {"ack 6", failed}},
	} {
		for _, later := range all {
			l := serviceProfile(append([]string{failed}, later...)...)
			if got := SequelOf(new(history.Profile), l[1], l[2:], "7"); got != want {
				t.Errorf("after %q: got %q, want %q", later, got, want)
			}
		}
	}
}

func TestEachFileGetsAnOutageWhateverItsErrorsShow(t *testing.T) {
	write := func(text string) moment.Moment {
		return moment.Moment{Verb: "write", Target: "orders", Text: text, Thread: 1}
	}
	rename := moment.Moment{Verb: "rename", Target: "orders", Thread: 1}
	faults, _ := ForEmptyCells(profileOf(moment.Line{{Verb: moment.Delivery}, write("a"), rename}), history.Choice{}, Seen{}, nil)
	var certain []bool
	for _, f := range allOf(faults, ofKind(fault.FileOutage)) {
		certain = append(certain, f.Follows == "")
	}
	if !slices.Equal(certain, []bool{true, false}) {
		t.Errorf("the outages that follow no error are %v", certain)
	}
}

func TestAnAcceptedFailureHidesNoOtherEmptyCell(t *testing.T) {
	h := &history.History{Profile: *twoWrites(), Trials: []history.Trial{{Where: "there"}}}
	h.Trials[0].Fault.Name = "error at INSERT INTO shipments VALUES (#)"
	table := Table(h, []evidence.Finding{{Outcome: evidence.Lost, Warning: true, Tolerated: "--accept"}}, Seen{})
	if table[0].Crash.State != history.Empty || table[1].Outage.State != history.Untried {
		t.Errorf("the table is %+v", table)
	}
}

package judge

import (
	"slices"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

func placesOfGaps(gaps []history.Gap) (places []string) {
	for _, gap := range gaps {
		places = append(places, gap.Place)
	}
	return places
}

func TestAWriteThatIsAlwaysRefusedIsAGap(t *testing.T) {
	t.Parallel()
	done := moment.Moment{Verb: moment.Send, Target: "db", SQL: true, Operation: "INSERT INTO invoices"}
	refused := done
	refused.Failed = true
	for name, c := range map[string]struct {
		first  moment.Moment
		ignore []string
		want   []string
	}{
		"for every message":          {first: refused, want: []string{"invoices"}},
		"only once its row is there": {first: done},
		"in a table that is ignored": {first: refused, ignore: []string{"invoices"}},
	} {
		j := Judge{Rules: Rules{Ignore: c.ignore}}
		p := &history.Profile{First: moment.Line{c.first}, One: moment.Line{refused}, Many: moment.Line{refused, refused}}
		if got := placesOfGaps(j.refusedSteps(p)); !slices.Equal(got, c.want) {
			t.Errorf("%s: the gaps are %q", name, got)
		}
	}
}

func TestALogWithLinesForMessagesIsAGap(t *testing.T) {
	t.Parallel()
	line := func(file string, numbers ...string) moment.Moment {
		return moment.Moment{Verb: "write", Target: file, Log: true, Numbers: numbers}
	}
	p := &history.Profile{
		One:  moment.Line{line("calls.log", "7"), line("gc.log"), line("logs/app.json", "7")},
		Many: slices.Repeat(moment.Line{line("usage.log")}, timing.Several),
	}
	j := Judge{Rules: Rules{Ignore: []string{"logs"}}}
	if got := placesOfGaps(j.writtenLogs(p)); !slices.Equal(got, []string{"calls.log", "usage.log"}) {
		t.Errorf("the gaps are %q", got)
	}
}

func TestATransactionWithoutACommitIsAGap(t *testing.T) {
	t.Parallel()
	statement := func(name string, change func(*moment.Moment)) moment.Moment {
		m := moment.Moment{Verb: moment.Send, Target: "db", SQL: true, Unit: 1, Operation: name, InTransaction: true}
		if change != nil {
			change(&m)
		}
		return m
	}
	alone := func(m *moment.Moment) { m.InTransaction = false }
	insert, commit := statement("INSERT INTO audit", nil), statement("COMMIT of INSERT INTO audit", alone)
	rollback := statement("ROLLBACK", func(m *moment.Moment) { m.InTransaction, m.Reads = false, true })
	for name, c := range map[string]struct {
		path moment.Line
		want []string
	}{
		"a rollback":           {moment.Line{insert, rollback}, []string{"audit"}},
		"a function left open": {moment.Line{statement("SELECT note", nil)}, []string{"note"}},
		"two statements":       {moment.Line{statement("SELECT price", nil), insert, rollback}, []string{"price", "audit"}},
		"a commit":             {moment.Line{insert, commit}, nil},
		"no transaction":       {moment.Line{statement("INSERT INTO audit", alone)}, nil},
		"no changed row":       {moment.Line{statement("DELETE FROM holds", func(m *moment.Moment) { m.Unchanged = true })}, nil},
		"a poll":               {moment.Line{statement("SELECT claim", func(m *moment.Moment) { m.Background = true })}, nil},
	} {
		if got := placesOfGaps(new(Judge).uncommittedSteps(&history.Profile{One: c.path})); !slices.Equal(got, c.want) {
			t.Errorf("%s: the gaps are %q", name, got)
		}
	}
}

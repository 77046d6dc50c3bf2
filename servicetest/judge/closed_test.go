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

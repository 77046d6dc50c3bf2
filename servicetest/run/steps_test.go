package run

import (
	"fmt"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/timing"
)

func TestStepsOf(t *testing.T) {
	t.Parallel()
	send := func(unit, part int, operation string) moment.Moment {
		return moment.Moment{Verb: moment.Send, Target: "db", SQL: true, Unit: unit, Part: part, Operation: operation, Text: operation}
	}
	path := moment.Line{{Verb: moment.Call}, send(1, 0, "UPDATE orders SET state"), send(2, 1, "REFRESH MATERIALIZED VIEW"), send(3, 1, "DELETE FROM carts")}
	empty := send(14, 1, "DELETE FROM carts")
	empty.Unchanged = true
	// The line of a later message has the last part throughout, and a timer's change.
	line := moment.Line{{Verb: moment.Call}, send(11, 1, "UPDATE orders SET state"), send(12, 1, "INSERT INTO beats"), send(13, 1, "REFRESH MATERIALIZED VIEW"), empty}
	const from = 100
	var looks []lookOnTheWay
	for position := from + 1; position <= from+len(line); position++ {
		looks = append(looks, lookOnTheWay{began: position, ended: position})
	}
	var got string
	for _, s := range stepsOf(line, from, looks, path) {
		got += fmt.Sprintln(s.Name, s.Position, s.Part, s.OnlyRows, s.Before, s.After)
	}
	if want := "UPDATE orders SET state 1 0 true 0 1\nREFRESH MATERIALIZED VIEW 2 1 false 2 3\n"; got != want {
		t.Errorf("got:\n%swant:\n%s", got, want)
	}
}

func TestALongPathHasLooksAroundEachKindOfChange(t *testing.T) {
	t.Parallel()
	w := newWatch()
	w.follow(true)
	w.looks = make([]lookOnTheWay, timing.MostPoints)
	var got []bool
	for _, table := range []string{"lines", "lines", "lines", "totals", "lines", "lines"} {
		got = append(got, w.deservesLook(moment.Moment{Verb: moment.Send, Target: "db", SQL: true, Operation: "INSERT INTO " + table}))
	}
	if want := []bool{true, true, false, true, true, false}; !slices.Equal(got, want) {
		t.Errorf("the looks are %v", got)
	}
}

func TestOnlyAGreetingOfTheOwnClientIsNoStep(t *testing.T) {
	t.Parallel()
	greeting, notice := moment.Moment{Verb: moment.Push}, moment.Moment{Verb: moment.Push, About: []string{"7"}}
	if first := withoutGreetings(moment.Line{greeting, notice}, nil); !first[0].Background || first[1].Background {
		t.Errorf("the line is %+v", first)
	}
	if first := withoutGreetings(moment.Line{greeting}, moment.Line{greeting}); first[0].Background {
		t.Error("a push that each message has is background")
	}
}

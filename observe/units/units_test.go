package units

import (
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
)

func request(name string) moment.Moment {
	return moment.Moment{Verb: moment.Send, Target: "db", Operation: name}
}

func TestWorkOrBackground(t *testing.T) {
	work, beat, claim, call := request("INSERT INTO paid"), request("UPDATE workers"), request("UPDATE jobs"), request("SELECT run")
	work.Own, work.About, call.Opaque = true, []string{"7"}, true
	alive := moment.Moment{Verb: "write", Target: "alive"}
	empty, earlier, flush := claim, work, request("UPDATE totals")
	empty.Unchanged, earlier.Own, earlier.About = true, false, []string{"6"}
	hiddenByTrigger := work
	hiddenByTrigger.Unchanged = true
	habits := Habits(moment.Line{beat, empty, call, alive, flush, beat, call, alive})
	for name, c := range map[string]struct {
		moments    moment.Line
		background bool
	}{
		"a liveness file":                         {moment.Line{alive}, true},
		"an empty poll":                           {moment.Line{empty}, true},
		"the work for an earlier message":         {moment.Line{earlier}, true},
		"a function that is polled a second time": {moment.Line{call, call}, true},
		"the second round of a timer":             {moment.Line{beat, beat}, true},
		"a poll that changes rows":                {moment.Line{claim}, false},
		"a polled function":                       {moment.Line{call}, false},
		"a timer that changes a server":           {moment.Line{beat}, false},
		"a change that came once while idle":      {moment.Line{flush}, false},
		"an insert that reports no row":           {moment.Line{hiddenByTrigger}, false},
	} {
		if l := Attribute(append(moment.Line{work}, c.moments...), habits); l[len(l)-1].Background != c.background || l[0].Background {
			t.Errorf("%s: want background = %v", name, c.background)
		}
	}
}

func TestPathInWords(t *testing.T) {
	in := func(name string) moment.Moment {
		return moment.Moment{Verb: moment.Send, Operation: name, Unit: 1, InTransaction: true, Undoable: true}
	}
	line, log := moment.Moment{Verb: "write", Target: "out/7.csv", Numbers: []string{"7"}}, moment.Moment{Verb: "write", Target: "app.log", Log: true}
	one := moment.Line{
		{Verb: moment.Delivery}, in("INSERT INTO paid"), log, in("UPDATE stock SET n"),
		{Verb: moment.Send, Operation: "COMMIT of UPDATE stock SET n", Unit: 1}, {Verb: moment.Ack}, line, line,
	}
	noise := Noise(one, func(string) bool { return false })
	got := strings.Join(Lines(Path(one), Background(moment.Line{request("SELECT FROM outbox")}, noise, one)), "\n")
	const want = `  1  transaction  INSERT paid, UPDATE stock
  2  ack
  3  file         write out/{n}.csv (2 times) (later)
background: a poll of outbox, app.log`
	if got != want {
		t.Errorf("the path is\n%s", got)
	}
}

func TestFetchIsThePollThatHasGrown(t *testing.T) {
	empty, job := Answer{Server: "redis", Request: "BRPOP", Size: 5}, Answer{Server: "redis", Request: "BRPOP", Size: 90}
	beat, row := Answer{Server: "redis", Request: "INCR", Size: 200}, Answer{Server: "db", Request: "SELECT", Size: 900}
	if fetch := Fetch([]Answer{beat, empty, job, row}, []Answer{empty, beat}); !fetch.Brings(job) || fetch.Brings(empty) || fetch.Brings(beat) {
		t.Errorf("the fetch is %+v", fetch)
	}
	if fetch := Fetch([]Answer{beat, empty, row}, []Answer{empty, beat}); fetch != (Answer{}) {
		t.Errorf("without a job, the fetch is %+v", fetch)
	}
}

func TestJobIsKnownByItsOwnTokens(t *testing.T) {
	var jobs Jobs
	jobs.Add("a", []byte("$40\r\n"+`{"retry": 25, "row": 1, "at": 1000}`))
	jobs.Add("b", []byte("$40\r\n"+`{"retry": 25, "row": 2, "at": 1001}`))
	for data, want := range map[string][]string{
		`{"retry": 25, "row": 2, "at": 1001, "failed": 1060}`: {"b"},
		"$2\r\n" + `{"retry": 25, "row": 3, "at": 1001}`:      nil,
	} {
		if got := jobs.Find([]byte(data)); !slices.Equal(got, want) {
			t.Errorf("%q is taken for %q", data, got)
		}
	}
}

func TestWithoutDropsWholeUnits(t *testing.T) {
	l := moment.Line{{Unit: 1}, {Unit: 2}, {Unit: 1, About: []string{"8"}}, {Unit: 3, About: []string{"7", "8"}}}
	if got := Without(l, []string{"8"}); len(got) != 2 || got[0].Unit != 2 || got[1].Unit != 3 {
		t.Errorf("the line is %+v", got)
	}
}

package baseline

import (
	"testing"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
)

func statement(name string, numbers ...string) moment.Moment {
	return moment.Moment{Verb: moment.Send, Target: "db:5432", Operation: name, SQL: true, Numbers: numbers, Late: true}
}

func TestPollIntervalDoesNotDependOnWhenTheMessageCame(t *testing.T) {
	query := func(table string, millisecond int64, fetched ...string) moment.Moment {
		m := statement("SELECT FROM " + table)
		m.Reads, m.Time, m.Fetched = true, time.UnixMilli(millisecond), fetched
		return m
	}
	l := moment.Line{
		query("metrics", 0),
		query("outbox", 10, "17"),
		query("outbox", 15), // the relay goes on until the outbox is empty
		query("outbox", 515),
		query("metrics", 900),
	}
	if got := pollInterval(l); got != 500*time.Millisecond {
		t.Errorf("the interval is %s, want 500ms", got)
	}
}

package fault

import (
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
)

func TestAlarmStrikesOnlyWhereItCanPreventTheWrite(t *testing.T) {
	for name, c := range map[string]struct {
		m    moment.Moment
		want bool
	}{
		"a file":           {moment.Moment{Verb: "create", Target: "done/1", Thread: 7, Alarmed: true}, true},
		"a request":        {moment.Moment{Verb: moment.Send, Thread: 7, Alarmed: true}, true},
		"without an alarm": {moment.Moment{Verb: moment.Send, Thread: 7}, false},
		"a page of SQLite": {moment.Moment{Verb: "write", Target: "shop.db", Thread: 7, Alarmed: true, Provisional: true}, false},
	} {
		if _, got := Alarm.Counts(c.m); got != c.want {
			t.Errorf("%s: the alarm strikes: %v", name, got)
		}
	}
}

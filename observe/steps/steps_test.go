package steps

import (
	"fmt"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
)

// lineOf reads moments such as "2 delivery 7" or "1 INSERT:paid 7,8": the instance, the action and the messages.
// "commit" is a transaction of SQLite.
func lineOf(text string) (l moment.Line) {
	for part := range strings.SplitSeq(text, "; ") {
		var m moment.Moment
		var action, numbers string
		if n, _ := fmt.Sscan(part, &m.Instance, &action, &numbers); n == 0 {
			continue
		} else if n == 3 {
			m.Numbers = strings.Split(numbers, ",")
		}
		switch verb, table, isSQL := strings.Cut(action, ":"); {
		case isSQL:
			m.Verb, m.Operation, m.Reads = moment.Send, verb+" "+table, verb == "SELECT"
		case action == "commit":
			m.Verb, m.Target, m.Text = "remove", "db", "COMMIT"
		default:
			m.Verb = action
		}
		l = append(l, m)
	}
	return l
}

func positions(all []Action) (at []int) {
	for _, s := range all {
		at = append(at, s.At)
	}
	return at
}

func TestTheStepsOfAMessage(t *testing.T) {
	const (
		twoWrites  = "1 delivery 1; 1 INSERT:seen 1; 1 UPDATE:stock; 1 ack 1"
		twoCommits = "1 delivery 1; 1 commit 1; 1 commit 1; 1 ack 1"
		cycle      = "1 delivery 1; 1 INSERT:orders 1; 1 ack 1; 1 delivery 1; 1 UPDATE:orders 1; 1 ack 1"
	)
	for name, c := range map[string]struct {
		path, before, after string
		last                Fate
		detached            bool
		want                string // for message 7: its steps, the missing ones and the repeated ones
	}{
		"a skipped redelivery": {
			twoWrites, "1 delivery 7; 1 INSERT:seen 7; 1 UPDATE:stock", "2 delivery 7; 2 ack 7", Prevented, false, "[0 1 0 3] [2] []",
		},
		"a write without a number belongs to the latest message": {
			twoWrites, "1 delivery 6; 1 delivery 7; 1 INSERT:seen 6; 1 UPDATE:stock; 1 INSERT:seen 7", "", Untouched, false, "[0 1] [2] []",
		},
		"a failed write has no effect": {
			twoWrites, "1 delivery 7; 1 INSERT:seen 7; 1 UPDATE:stock", "1 ack 7", Refused, false, "[0 1 2 3] [2] []",
		},
		"a migration is no step": {
			twoWrites, "1 delivery 7; 1 INSERT:seen 7", "2 CREATE:seen; 2 delivery 7; 2 INSERT:seen 7; 2 UPDATE:stock", Untouched, false, "[0 1 0 1 2] [] [1]",
		},
		"a page also holds earlier messages": {
			twoCommits, "1 delivery 7; 1 delivery 8; 1 commit 7; 1 commit 7; 1 ack 7; 1 commit 7,8", "", Untouched, false, "[0 1 2 3] [] []",
		},
		"one of two equal commits could be either": {
			twoCommits, "1 delivery 7; 1 commit 7", "2 delivery 7; 2 commit 7; 2 ack 7", Untouched, false, "[0 1 0 -1 3] [] []",
		},
		"one of too many commits could be any": {
			twoCommits, "1 delivery 7; 1 commit 7", "1 commit 7; 1 commit 7", Untouched, false, "[0 1 -1 -1] [] []",
		},
		"a batch brings both messages of a life cycle": {
			cycle, "1 delivery 7; 1 delivery 7; 1 INSERT:orders 7", "2 delivery 7", Untouched, false, "[0 3 1 -1] [4] []",
		},
		"the page of a later message also holds a finished one": {
			"1 delivery 1; 1 commit 1; 1 ack 1; 1 delivery 1; 1 commit 1; 1 ack 1",
			"1 delivery 8; 1 commit 8; 1 ack 8; 1 delivery 7; 1 commit 7,8; 1 ack 7; 1 delivery 8; 1 commit 7,8", "", Untouched, false, "[0 1 2] [4] []",
		},
		"two messages in hand are handled in their order": {
			"1 delivery 1; 1 commit 1; 1 ack 1; 1 request 1; 1 commit 1; 1 answer 1",
			"1 request 7; 1 delivery 7; 1 commit 7; 1 answer 7; 1 commit 7", "", Untouched, false, "[3 0 4 5 1] [] []",
		},
		"the rollback of SQLite is no commit": {
			"1 delivery 1; 1 commit 1; 1 ack 1", "1 delivery 7; 1 commit 7", "1 commit 7; 1 ack 7", Refused, false, "[0 1 2] [1] []",
		},
		"both commits come again": {
			twoCommits, "1 delivery 7; 1 commit 7", "2 delivery 7; 2 commit 7; 2 commit 7", Untouched, false, "[0 1 0 1 2] [] [1]",
		},
		"without single acks, a redelivered message may have been skipped": {
			twoCommits, "1 delivery 6; 1 delivery 7; 1 commit 6; 1 commit 6; 1 commit 6,7", "2 delivery 6; 2 delivery 7; 2 commit 6,7", Untouched, true, "[] [] []",
		},
	} {
		r := Run{Path: lineOf(c.path), Before: lineOf(c.before), After: lineOf(c.after), Last: c.last, DetachedAcks: c.detached}
		got := r.Compare("7")
		if text := fmt.Sprint(positions(got.Own), positions(got.Missing()), positions(got.Repeated())); text != c.want {
			t.Errorf("%s: %s, want %s", name, text, c.want)
		}
	}
}

func TestRowsKeepTheOrderOfBothRuns(t *testing.T) {
	r := Run{Path: lineOf("1 delivery 1; 1 INSERT:paid 1; 1 publish 1; 1 ack 1"), Before: lineOf("1 delivery 7; 1 INSERT:paid 7")}
	r.After = lineOf("2 delivery 7; 2 INSERT:paid 7; 2 ack 7")
	if got, want := fmt.Sprint(r.Compare("7").Rows()), "[{0 0} {1 1} {-1 2} {-1 3} {2 -1} {3 4}]"; got != want {
		t.Errorf("the rows are %s, want %s", got, want)
	}
}

func TestADelayedWriteComesAfterItsRival(t *testing.T) {
	r := Run{
		Path:   lineOf("1 delivery 1; 1 SELECT:stock 1; 1 UPDATE:stock 1; 1 ack 1"),
		Before: lineOf("2 delivery 5; 2 UPDATE:stock 5; 2 ack 5; 1 delivery 7; 1 SELECT:stock 7; 1 UPDATE:stock 7"),
		After:  lineOf("2 delivery 8; 2 SELECT:stock 8; 2 UPDATE:stock 8; 2 ack 8; 1 ack 7"),
		Last:   Delayed,
	}
	if race, found := r.Race("", Action.Works); !found || race[0].Message != "7" || race[1].Message != "8" {
		t.Errorf("the race is between %q and %q", race[0].Message, race[1].Message)
	}
	if _, found := r.Race("5", Action.Works); found {
		t.Error("a message that was finished earlier has a rival")
	}
}

func TestACrashedInstanceIsNoRivalOfThoseThatTakeOverItsWork(t *testing.T) {
	r := Run{
		Path:   lineOf("1 delivery 1; 1 INSERT:inbox 1; 1 ack 1; 1 SELECT:inbox; 1 UPDATE:inbox 1"),
		Before: lineOf("1 delivery 7; 1 INSERT:inbox 7; 1 ack 7"),
		After:  lineOf("2 SELECT:inbox; 3 SELECT:inbox; 2 UPDATE:inbox 7; 3 UPDATE:inbox 7"),
	}
	for i := range r.After {
		r.After[i].Late = true
	}
	race, _ := r.Race("7", Action.Works)
	if got, want := fmt.Sprint(race[0].instance(), race[0].Steps, race[1].instance()), "2 [SELECT inbox UPDATE inbox] 3"; got != want {
		t.Errorf("the race is %s, want %s", got, want)
	}
}

func TestARelayIsNoRivalForOtherData(t *testing.T) {
	r := Run{After: lineOf("1 delivery 6; 1 UPDATE:stock 6; 2 publish 6; 1 ack 6; 1 publish 6; " +
		"1 delivery 7; 2 delivery 8; 1 SELECT:stock 7; 2 SELECT:stock 8; 2 UPDATE:stock 8; 1 UPDATE:stock 7; 1 ack 7; 1 publish 7")}
	race, _ := r.Race("", func(s Action) bool { return s.Store() == SQL })
	if got, want := fmt.Sprint(race[0].Steps, " ", race[1].Message), "[delivery SELECT stock UPDATE stock ack] 8"; got != want {
		t.Errorf("the race is %s, want %s", got, want)
	}
}

func TestWhatFollowsAFailedStatementIsAStepOfItsOwn(t *testing.T) {
	r := Run{Before: lineOf("1 INSERT:paid 7; 1 INSERT:seen 7"), After: lineOf("1 INSERT:seen 7"), Last: Refused}
	r.Before[0].Unit, r.Before[1].Unit, r.After[0].Unit = 1, 1, 1
	if got := r.Steps(); len(got) != 2 || got[0].Result != Failed || got[1].Result != Done {
		t.Errorf("the steps are %v", got)
	}
}

func TestAMessageThatOvertakesKeepsItsPlace(t *testing.T) {
	r := Run{Path: lineOf("1 request 1; 1 answer 1; 1 request 1; 1 answer 1"), After: lineOf("1 request 7; 1 answer 7; 1 request 7")}
	r.Path[2].Part, r.After[0].Part = 1, 1
	if got := fmt.Sprint(positions(r.Compare("7").Own)); got != "[2 3 0]" {
		t.Errorf("the steps are at %s", got)
	}
}

func TestAWriteThatTheServerRefusesIsNotRepeated(t *testing.T) {
	r := Run{Path: lineOf("1 delivery 1; 1 INSERT:paid 1; 1 publish 1; 1 ack 1"), Before: lineOf("1 delivery 7; 1 INSERT:paid 7")}
	r.After = lineOf("2 delivery 7; 2 INSERT:paid 7; 2 ack 7")
	r.After[1].Failed = true
	if c := r.Compare("7"); len(c.Repeated()) > 0 || c.Own[3].Result != Failed {
		t.Errorf("%v is repeated, and the second attempt is %q", c.Repeated(), c.Own[3].Result)
	}
}

func TestHandlersOfOneInstanceOverlap(t *testing.T) {
	for text, want := range map[string]bool{ // the numbers are threads
		"1 SELECT:credit; 2 SELECT:credit; 1 UPDATE:credit; 2 UPDATE:credit": true,
		"1 SELECT:credit; 1 UPDATE:credit; 2 SELECT:credit; 2 UPDATE:credit": false,
		"1 SELECT:credit; 1 UPDATE:credit; 1 UPDATE:credit":                  false,
		"1 UPDATE:credit; 2 UPDATE:credit":                                   false,
		"1 SELECT:audit; 2 SELECT:audit; 1 UPDATE:audit; 2 UPDATE:audit":     false,
	} {
		l := lineOf(text)
		for i := range l {
			l[i].Thread, l[i].Unit = l[i].Instance, i+1
		}
		if _, found := Overlap(l, func(table string) bool { return table == "credit" }); found != want {
			t.Errorf("%s: got %t", text, found)
		}
		for i := range l {
			l[i].Text = "SELECT cents FROM credit for update"
		}
		if _, found := Overlap(l, func(string) bool { return true }); found {
			t.Errorf("%s: a handler that waits for a lock is a rival", text)
		}
	}
}

func TestAMessageBeforeTheRecordedOnesIsNotMissing(t *testing.T) {
	step := func(part, at int, text string) (s Action) {
		s.Moments, s.At = lineOf(text), at
		s.Moments[0].Part = part
		return s
	}
	c := Comparison{Path: []Action{step(0, 0, "1 INSERT:orders 1"), step(1, 1, "1 UPDATE:orders 1")}, Own: []Action{step(1, None, "1 delivery 7")}}
	if got := fmt.Sprint(positions(c.Missing())); got != "[1]" {
		t.Errorf("the missing steps are %s", got)
	}
}

package run

import (
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
)

func recoveryOf(before, after moment.Line) moment.Line {
	trial := new(ledger.Trial)
	trial.Line, trial.Recovery, trial.Timeline.Restart = before, after, 2
	_, kept := (&Recorder{Profile: new(history.Profile)}).workOf(trial)
	return kept
}

func TestTheWorkForAnEarlierMessageIsKept(t *testing.T) {
	t.Parallel()
	own := moment.Moment{Verb: moment.Send, Operation: "INSERT INTO parcels", About: []string{"2"}, Own: true, Instance: 1}
	earlier := own
	earlier.About, earlier.Own, earlier.Instance = []string{"1"}, false, 2
	if got := recoveryOf(moment.Line{own}, moment.Line{earlier}); len(got) != 1 {
		t.Errorf("the recovery is %v, want the insert for the earlier message", got)
	}
}

func TestARollbackOfSQLiteIsNoCommit(t *testing.T) {
	t.Parallel()
	page := moment.Moment{Verb: "write", Target: "shop.db", Provisional: true, Numbers: []string{"1"}, Instance: 2}
	journal := moment.Moment{Verb: "write", Target: "shop.db-journal", Provisional: true, Instance: 2}
	end := moment.Moment{Verb: "write", Target: "shop.db", Text: "COMMIT", Instance: 2}
	if got := recoveryOf(nil, moment.Line{page, end, journal, page, end}); len(got) != 2 {
		t.Errorf("the recovery is %v, want only the second page and its commit", got)
	}
}

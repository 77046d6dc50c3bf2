package explore

import (
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// announce tells the user what a long wait is for.
func (w *wait) announce(st ledger.State) {
	if what := awaited(st, w.delayedIn); what != w.announced && w.since(st.Advanced) > timing.LongWait {
		w.announced = what
		w.progress(Progress{Phase: Waiting, Name: what})
	}
}

func awaited(st ledger.State, delayedIn string) string {
	switch {
	case !st.Serving:
		return "the program to start"
	case !st.Subscribed:
		return "the program to reconnect"
	case st.Calling != nil, st.Failed != nil:
		return "the answer to a request"
	case delayedIn != "":
		return "a message in " + delayedIn
	case st.Owed != nil:
		return "the program to finish its messages"
	case st.Uncommitted > 0:
		return "the program to commit"
	}
	return "late work"
}

// spent divides the time of the test so far. The program may work during a look or beside a start, so the
// waits are what is left.
func (p *prober) spent() history.Spent {
	s := history.Spent{Looks: p.reading + p.auditor.reading}
	p.ledger.With(func(r *ledger.Records) { s.Starts, s.Work = r.Starting(), r.Effort.Sum })
	s.Waits = max(0, p.since(p.course.Started)-s.Starts-s.Work-s.Looks)
	return s
}

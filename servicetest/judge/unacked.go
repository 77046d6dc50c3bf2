package judge

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/servicetest/history"
)

// A job queue shows no acks. If the work is idempotent, a missing ack changes nothing that is compared.

// neverAcknowledged returns the plain reference if both references show that of all their jobs.
func (j *Judge) neverAcknowledged(runs *faultless) Finding {
	circles := runs.all(func(w history.Work) bool { return w.Retaken >= history.ManyAttempts && !w.Readded })
	pending := runs.watched.End().Pending
	isPending := pending != "" && runs.varied.End().Pending != ""
	if !isPending && !circles {
		return Finding{}
	}
	f := j.experimentOf(runs.watched, nil).finding(comparison{})
	for i, m := range f.Messages {
		f.Messages[i].Unacked = fmt.Sprintf("the queue has handed it to the worker %d times", m.Work.Retaken+1)
		if isPending {
			f.Messages[i].Unacked = "it is still pending in " + pending + " when the worker has come to rest"
		}
	}
	return f
}

// returningJobs returns a gap if all jobs come back without a fault, although the queue or the worker may intend that.
func (j *Judge) returningJobs(runs *faultless) []history.Gap {
	returns := func(w history.Work) bool { return w.Retaken >= history.ManyAttempts || w.Retaken > 1 && !w.Readded }
	if !runs.all(returns) || j.test().Exempts(history.Acks) {
		return nil
	}
	const why = "without any fault, each job comes back again and again after its work, so its ack may have no effect"
	return []history.Gap{{Place: history.Acks, Why: why}}
}

// all reports whether a condition holds for the work on each message of both references.
func (runs *faultless) all(holds func(history.Work) bool) bool {
	messages := slices.Concat(runs.watched.History.Messages, runs.varied.History.Messages)
	return len(messages) > 0 && !slices.ContainsFunc(messages, func(m history.Message) bool { return !holds(m.Work) })
}

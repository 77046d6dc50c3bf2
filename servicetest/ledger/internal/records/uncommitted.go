package records

import (
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger/internal/requests"
)

// This file follows the work that waits for a commit. A transaction stays open here even if its connection ends, because
// the work is then gone although the program has not asked for a rollback.

// staged holds the steps of an open transaction.
type staged map[stagedStep]bool

type stagedStep struct {
	history.Uncommitted
	number string // of the message
}

// session identifies the transaction of a connection to a server, or of a SQLite database.
type session struct {
	instance           int
	target, connection string
}

func (r Recorder) sessionOf(m moment.Moment) session {
	return session{r.By.ID, m.Database(), m.Connection}
}

// stage adds a step to a transaction, unless the step is no work for a message.
func (r Recorder) stage(transaction any, m moment.Moment, step history.Uncommitted) {
	for _, subject := range r.Current.subjects(m, r.By) {
		if r.open[transaction] == nil {
			r.open[transaction] = staged{}
		}
		r.open[transaction][stagedStep{step, subject.Number}] = true
	}
}

// StagedPublish notes a publish in a transaction of the broker.
func (r Recorder) StagedPublish(transaction any, to string, numbers []string) {
	if r.By != nil {
		m := moment.Moment{Verb: moment.Publish, Target: to, Numbers: numbers}
		r.stage(transaction, m, history.Uncommitted{Step: m.Label(), Place: history.EventsTo + moment.General(to)})
	}
}

// Concluded notes that the program has committed a transaction, or has rolled it back.
func (r Recorder) Concluded(transaction any) { delete(r.open, transaction) }

// followTransaction takes each change. SQLite writes its rollback journal as soon as a statement changes a page. With a
// write-ahead log it writes nothing before the commit, so such a transaction stays unseen.
func (r Recorder) followTransaction(m moment.Moment) {
	switch {
	case m.Verb == moment.Send:
		r.concludeIfEmpty(m)
	case m.Commits():
		r.Concluded(r.sessionOf(m))
	case m.Provisional && strings.HasSuffix(m.Target, "-journal"):
		r.stage(r.sessionOf(m), m, history.Uncommitted{Step: "write " + m.Database(), Place: m.Database()})
	}
}

// followAnswer takes each answer of a server.
func (r Recorder) followAnswer(m moment.Moment, a requests.Answer) {
	if a.Staged != "" {
		r.stage(r.sessionOf(m), a.Request, history.Uncommitted{Step: a.Staged, Place: operation.TableOf(a.Staged)})
	}
	r.concludeIfEmpty(m)
}

func (r Recorder) concludeIfEmpty(m moment.Moment) {
	if !r.By.decoder.HasStaged(m) {
		r.Concluded(r.sessionOf(m))
	}
}

// Uncommitted returns a step in an open transaction for each message that has one, by its number. It leaves out the
// exempt places, and the messages that are still owed, because those come again if the transaction is lost.
func (r *Records) Uncommitted(exempt func(place string) bool) map[string]history.Uncommitted {
	found := map[string]history.Uncommitted{}
	for _, transaction := range r.open {
		for s := range transaction {
			if r.messages[s.number].Owed > 0 || exempt(s.Place) {
				continue
			}
			if other, has := found[s.number]; !has || s.Step < other.Step { // every run must name the same step
				found[s.number] = s.Uncommitted
			}
		}
	}
	return found
}

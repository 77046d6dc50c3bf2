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
	number  string // of the message
	guessed bool   // the program had no message in hand, so that is the latest one
}

// session identifies the transaction of a connection to a server, or of a SQLite database.
type session struct {
	instance            int
	target, transaction string
}

func (r Recorder) sessionOf(m moment.Moment) session {
	if m.Connection == "" {
		return session{instance: r.By.ID, target: m.Database()}
	}
	return session{r.By.ID, m.Target, r.By.decoder.Transaction(m)}
}

// stage adds a step to a transaction, unless the step is no work for a message.
func (r Recorder) stage(transaction any, m moment.Moment, step history.Uncommitted) {
	for _, subject := range r.Current.subjects(m, r.By) {
		if r.open[transaction] == nil {
			r.open[transaction] = staged{}
		}
		r.open[transaction][stagedStep{Uncommitted: step, number: subject.Number}] = true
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

// followTransaction takes each change.
func (r Recorder) followTransaction(m moment.Moment) {
	if m.Verb == moment.Send {
		r.concludeIfEmpty(m)
	} else {
		r.followSQLite(m)
	}
}

// followAnswer takes each answer of a server.
func (r Recorder) followAnswer(m moment.Moment, a requests.Answer) {
	if a.Staged != "" {
		step := history.Uncommitted{Step: a.Staged, Place: operation.TableOf(a.Staged)}
		if a.Request.Redis { // a key may hold the message's number
			step.Step = moment.General(step.Step)
			_, step.Place, _ = strings.Cut(step.Step, " ")
		}
		r.stage(r.sessionOf(m), a.Request, step)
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

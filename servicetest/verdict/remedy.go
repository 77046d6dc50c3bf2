package verdict

import (
	"cmp"
	"slices"

	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
)

// remedyKind says what the usual advice of a cause asks for, and so how it can be fitted to a program.
type remedyKind int

const (
	asItIs       remedyKind = iota // the usual advice fits every program
	closeGap                       // between two steps of the work
	finishAndAck                   // close such a gap, and then take the message for a duplicate
	changeOnce                     // for a total or another change beside the work
	checkDuplicates
	lockOut // another instance
	replaceAtOnce
	surviveLeftovers // of a crash
	keepQueue
	extendLease
	publishAgain // on a redelivery, or else from an outbox
	useOutbox
)

func (k remedyKind) proposesOutbox() bool { return k == publishAgain || k == useOutbox }

// remedy finds the advice that fits the steps and the stores of a failure. A transaction, for example, is of no use
// for an HTTP call.
type remedy struct {
	steps.Comparison
	profile *history.Profile
	trial   *history.Trial
	harmed  *history.Message // may be nil
}

func (t Test) remedyFor(f *finding) remedy {
	e := f.experiment
	r := remedy{profile: t.Profile, trial: &e.Trial, harmed: e.Harmed(&f.Finding)}
	number := ""
	if m := cmp.Or(r.harmed, e.Sole()); m != nil {
		number = m.Number
	}
	r.Comparison = e.Run(t.Profile).Compare(number)
	return r
}

// fit returns the text of an advice for this failure.
func (r remedy) fit(a advice) string {
	switch a.remedy {
	case closeGap:
		return r.againstGap()
	case finishAndAck:
		return r.againstGapThen(a.usual)
	case changeOnce:
		if r.trial.SideBySide() {
			return r.againstRace()
		}
		return cmp.Or(r.againstRepetition(), a.usual)
	case checkDuplicates:
		return cmp.Or(r.againstRepetition(), a.usual+r.besideTransaction())
	case lockOut:
		return r.againstRace()
	case replaceAtOnce:
		return r.againstErasure()
	case surviveLeftovers:
		if r.emptied() {
			return r.againstErasure()
		}
	case keepQueue:
		return r.againstDeletion()
	case extendLease:
		return r.againstOverrun(a.usual)
	case useOutbox:
		if !r.storesAnything() {
			return "wait for the broker's confirm before you answer, and answer with an error if it does not come"
		}
	case publishAgain:
		if r.neverCameAgain() {
			return cmp.Or(r.againstEarlyAck(), outbox)
		}
	}
	return a.usual
}

// storesAnything reports whether the handler writes to a place that could hold an outbox.
func (r remedy) storesAnything() bool {
	return slices.ContainsFunc(r.work(), func(s steps.Action) bool { return !s.Store().OnlyPassesOn() })
}

// againstEarlyAck is for a handler that publishes after its ack. It returns "" for any other.
func (r remedy) againstEarlyAck() string {
	ack := slices.IndexFunc(r.Path, func(s steps.Action) bool { return s.Last().Verb == moment.Ack })
	if ack < 0 {
		return ""
	}
	for _, s := range slices.Backward(r.Path[ack:]) {
		if m := s.Last(); m.Verb == moment.Publish && !m.Relayed && m.Part == r.Path[ack].Last().Part {
			return "move the ack behind the step " + r.Name(s) + ", and wait for the broker's confirm before it"
		}
	}
	return ""
}

// neverCameAgain reports whether the harmed message is known to have had no redelivery that could repair it.
func (r remedy) neverCameAgain() bool {
	if r.harmed == nil {
		return false
	}
	return r.trial.Timeline.Followed && r.harmed.Deliveries == 1
}

// againstDeletion is for a queue that has gone with its program.
func (r remedy) againstDeletion() string {
	if _, serverNamed := message.OfAlias(r.profile.Source.Name); serverNamed {
		return "give the queue a fixed name instead of letting the broker choose one, and " + queueDeleted.advice
	}
	return queueDeleted.advice
}

// againstOverrun is for a handler that has outlasted its lease. Only a database can refuse the second copy.
func (r remedy) againstOverrun(advice string) string {
	if r.againstRepetition() != "" {
		advice = "keep the lease longer than the slowest handler, or renew it while the handler runs"
	}
	if lease := cmp.Or(r.profile.Jobs.Lease, r.profile.Subscription.Lease, r.trial.Held); lease > 0 {
		advice += " (the lease is now " + terse(lease) + ")"
	}
	return advice
}

// work returns the handler's changes and publishes without a fault.
func (r remedy) work() []steps.Action {
	return slices.DeleteFunc(slices.Clone(r.Path), func(s steps.Action) bool {
		return !s.Works() || s.Last().Relayed || r.profile.Bookkeeping(s.Last())
	})
}

// againstGap is for a message that has got only a part of its work.
func (r remedy) againstGap() string {
	work := r.work()
	if len(work) < 2 {
		return ""
	}
	if r.Own == nil { // only an advice that suits every gap is safe
		return together(work[0], work[1:])
	}
	missing := slices.DeleteFunc(r.Missing(), func(s steps.Action) bool { return s.Last().Relayed })
	done := slices.DeleteFunc(work, func(s steps.Action) bool {
		return slices.ContainsFunc(missing, func(m steps.Action) bool { return m.At == s.At })
	})
	if len(done) == 0 || len(missing) == 0 {
		return ""
	}
	return r.joining(done[0], missing)
}

// againstGapThen adds a further advice, which alone would lose the rest of the work.
func (r remedy) againstGapThen(further string) string {
	if gap := r.againstGap(); gap != "" {
		return gap + "; then " + further
	}
	return ""
}

// joining says how the missing steps can be tied to the first step, by which the program knows a message.
func (r remedy) joining(first steps.Action, missing []steps.Action) string {
	next := missing[max(0, elsewhere(first, missing))]
	if !next.Store().OnlyPassesOn() {
		reorder, atomic := "move the step "+r.Name(first)+" to the end, and make the steps before it safe to repeat", together(first, missing)
		if atomic != "" && first.Store() == steps.MongoDB { // the server may have no transactions
			return reorder + "; or " + atomic
		}
		return cmp.Or(atomic, reorder)
	}
	advice := "do the " + steps.Noun(next.Last()) + " also when the message is already stored"
	if first.Store() == steps.SQL {
		advice += ", or queue it in an outbox table in the same transaction"
	}
	return advice
}

// elsewhere returns the index of a step that goes to another database than the first step, or -1.
func elsewhere(first steps.Action, others []steps.Action) int {
	return slices.IndexFunc(others, func(s steps.Action) bool {
		return s.Store() != first.Store() || s.Last().Database() != first.Last().Database()
	})
}

// together says how some steps can take effect as a whole, or returns "" if they cannot.
func together(first steps.Action, others []steps.Action) string {
	switch store := first.Store(); {
	case elsewhere(first, others) >= 0: // no transaction spans two databases
		return ""
	case store == steps.SQL && first.Last().Commits():
		return "make these writes in one transaction, with a single commit at its end"
	case store == steps.SQL:
		return "make these writes in one transaction; autocommit and a DDL statement commit early"
	case store == steps.Redis:
		return "run the check and all these commands as one Lua script, which Redis does not interrupt"
	case store == steps.MongoDB:
		return "make these writes in one transaction, which needs a replica set"
	}
	return ""
}

// againstRepetition is for work that was done twice. It returns "" if a unique key and a transaction fit.
func (r remedy) againstRepetition() string {
	suspects := r.Repeated()
	if len(suspects) == 0 {
		suspects = r.work()
	}
	if len(suspects) == 0 || slices.ContainsFunc(suspects, func(s steps.Action) bool { return s.Store() == steps.SQL }) {
		return ""
	}
	stores := map[steps.Store]string{
		steps.Redis:   "set a key for the message's ID with SET NX, and change the data in the same Lua script only if the key was new",
		steps.MongoDB: "write under a unique index on the message's ID, and make any other change in the same transaction",
		steps.File:    "make the write safe to repeat: look for the message's ID in the file first, or give each message a file of its own",
		steps.Call:    "send an idempotency key that is derived from the message, and let the server drop a repeated request",
	}
	return cmp.Or(stores[suspects[0].Store()], "make the step "+r.Name(suspects[0])+" safe to repeat, for example by a key that is derived from the message")
}

// besideTransaction completes the advice of a transaction, if a call or a mail was repeated too.
func (r remedy) besideTransaction() string {
	for _, s := range r.Repeated() {
		if store := s.Store(); store == steps.Call || store == steps.Mail {
			return "; the " + steps.Noun(s.Last()) + " cannot join a transaction, so send it through an API with an idempotency key"
		}
	}
	return ""
}

// againstRace is for two instances that have both passed a check.
func (r remedy) againstRace() string {
	for _, p := range units.Pairs(slices.Concat(r.profile.First, r.profile.One), "SELECT", "INSERT") {
		isCreatedTwice := func(d history.Difference) bool { return d.Whole && d.Surplus && d.Place == p.Table }
		if slices.ContainsFunc(r.trial.Totals, isCreatedTwice) { // no lock can hold a row that is not there yet
			return "give " + p.Table + " a unique key on the columns by which you look its row up, and let the INSERT skip a row that exists"
		}
	}
	one, held := r.profile.One, -1
	next, exact := r.trial.Next()
	if exact {
		held = slices.IndexFunc(one, func(m moment.Moment) bool { return units.Kind(m) == units.Kind(next) })
	}
	for _, p := range units.Pairs(one, "SELECT", "UPDATE", "DELETE") {
		isOver := held > p.Second && slices.ContainsFunc(one[p.Second:held], moment.Moment.TakesEffect) // and so is its lock
		if !one[p.First].Locks() && !isOver {
			return "lock the row of " + p.Table + " when you read it (SELECT ... FOR UPDATE), " +
				"or first claim it with a conditional UPDATE, and go on only if that has changed a row"
		}
	}
	if exact && steps.StoreOf(next) == steps.File {
		return "lock the file from the check until the write, or give each message a file of its own"
	}
	if r.againstRepetition() != "" {
		return "check for the message and claim it in one atomic step, before the work"
	}
	return raced.advice
}

// emptied reports whether the fault has struck between the truncation of a file and its new content.
func (r remedy) emptied() bool {
	struck, exact := r.trial.Next()
	return exact && r.trial.After == "truncate "+struck.Target
}

// againstErasure is for earlier work that a fault has destroyed.
func (r remedy) againstErasure() string {
	struck, exact := r.trial.Next()
	if !exact {
		return ""
	}
	return map[steps.Store]string{
		steps.File:    "write the new content to a temporary file, and rename that over the old one",
		steps.SQL:     "remove the old rows and write the new ones in one transaction",
		steps.MongoDB: "remove the old documents and write the new ones in one transaction",
		steps.Redis:   "remove the old data and write the new data in one MULTI or Lua script",
	}[steps.StoreOf(struck)]
}

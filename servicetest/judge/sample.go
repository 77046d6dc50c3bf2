package judge

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/run"
)

// noStores is the place to ignore for a program that stores nothing.
const noStores = "storage"

// requireNewSample makes sure that the sample which the faults meet has work to lose. A recorded message has often been
// handled already.
func (j *Judge) requireNewSample(reference Reference) error {
	h := j.history
	if !j.Sampled || len(h.State.Gaps) > 0 {
		return nil
	}
	messages := j.baseScript().Messages()
	n := min(2, len(messages)) // the first is the lead-in
	with, err := reference(run.Sending(messages[:n]...))
	if err != nil {
		return err
	}
	before, err := reference(run.Sending(messages[:n-1]...))
	if err != nil {
		return err
	}
	const cure = "record one that no consumer has handled, change its ID in the file, or test on an empty database with --server"
	work, ignored := j.usual.Work(with.Changes(), before.Changes()), ignoredInsert(h.Profile.One)
	switch {
	case slices.ContainsFunc(work, isStored):
	case ignored != "":
		return history.Obstaclef("sample %d was skipped as a duplicate: %s has its row already; %s", n, ignored, cure)
	case work == nil, slices.ContainsFunc(h.State.Compared, isStored):
		return history.Obstaclef("sample %d changes nothing in the stores%s. If the copied data has seen it, it was skipped as a duplicate; %s",
			n, lastQuestion(h.Profile.One), cure)
	case !j.test().Exempts(noStores):
		why := "the samples lead only to events, as they would if the copied data had seen them"
		h.State.Gaps = append(h.State.Gaps, history.Gap{Place: noStores, Why: why})
	}
	return nil
}

// unfollowed returns a gap for the late work of messages without a number. Nothing ties such work to its message, so it
// may be missing from the path, and then no fault has met it.
func (j *Judge) unfollowed() (gaps []history.Gap) {
	if j.Supply == 0 {
		return nil
	}
	atRest := j.usual.Path[len(j.usual.Path)-1]
	for _, place := range j.usual.Work(j.usual.End, atRest) {
		gaps = append(gaps, history.Gap{Place: place, Why: "it changes after the ack, where faults reliably follow only a message with {n}", Differs: true})
	}
	return gaps
}

// ignoredInsert returns a table in which an insert has added no row, or "".
func ignoredInsert(l moment.Line) string {
	for _, m := range l {
		if verb, table := units.Table(m); verb == "INSERT" && m.Unchanged && !m.Background {
			return table
		}
	}
	return ""
}

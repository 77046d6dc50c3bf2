package judge

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/output"
)

// requireWork makes sure that a test without a probe has something to compare, because any program would equal an
// empty reference.
func requireWork(h *history.History) error {
	if slices.ContainsFunc(h.State.Compared, isStored) || len(h.Setup.Probes) > 0 {
		return nil
	}
	if gaps := h.State.Gaps; len(gaps) > 0 {
		return history.Obstaclef("mqlab cannot compare %s: %s; add a --probe that lists the finished work", gaps[0].Place, gaps[0].Why)
	}
	events := h.Messages[0].Published
	if len(events) > 0 && !slices.ContainsFunc(events, func(p history.Publication) bool { return !p.Contains }) {
		return history.Obstaclef("the program only passes its messages on to %s; if that is its work, add --probe sent", events[0].To)
	}
	if len(h.State.Compared) > 0 {
		h.State.OnlyEvents = true
		return nil
	}
	question := lastQuestion(h.Profile.One)
	if log := skippedLog(h.Profile.One); log != "" && question == "" {
		return history.Obstaclef("the message changes only %s, which mqlab takes for a log; if that is the work, read it with --probe, and otherwise check the message", log)
	}
	return history.Obstaclef("the message changes nothing%s; check the message and --ignore, or create its rows with --seed", question)
}

func isStored(place string) bool { return !strings.HasPrefix(place, history.EventsTo) }

// skippedLog names a file that has received the message, and that is exempt only because of its name.
func skippedLog(l moment.Line) string {
	for _, m := range l {
		if m.Log && m.Verb != moment.Send && len(m.About) > 0 {
			return m.Target
		}
	}
	return ""
}

// lastQuestion names the request after which the program has given up on a message.
func lastQuestion(l moment.Line) string {
	for _, m := range slices.Backward(l) {
		switch {
		case m.Failed && !m.Background:
			return fmt.Sprintf(": %s has refused %q", m.Target, cmp.Or(m.Operation, m.Label()))
		case m.Verb != moment.Send, m.Upkeep, m.Background, m.Late, m.Log, m.Commits(), m.Begins():
		case m.Unchanged && !m.Reads:
			return fmt.Sprintf(": %q has changed no row", m.Text)
		case m.Reads && strings.Contains(m.Text, " "): // unlike ROLLBACK
			return fmt.Sprintf(": the program stops after %q, which may have found no row or a duplicate", m.Text)
		}
	}
	return ""
}

// failing returns a gap if the program reports an exception for every message.
func (j *Judge) failing(batch run.Recording, runs *faultless) []history.Gap {
	printed := func(r run.Recording) output.Run {
		return output.RunOf(len(r.Sent), r.History.Course.Starts, r.Output...)
	}
	return output.Failing(j.Hide.Text, j.test(), printed(batch), printed(runs.watched), printed(runs.idle))
}

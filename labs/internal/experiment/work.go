package experiment

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/run"
	"github.com/mqlab/mqlab/labs/internal/run/obstacle"
	"github.com/mqlab/mqlab/labs/internal/run/output"
)

// requireWork makes sure that a test without a probe has something to compare, because any program would equal an
// empty reference.
func requireWork(h *history.History) error {
	stored := slices.ContainsFunc(h.State.Compared, func(place string) bool { return !strings.HasPrefix(place, history.EventsTo) })
	if stored || len(h.Setup.Probes) > 1 {
		return nil
	}
	if gaps := h.State.Gaps; len(gaps) > 0 {
		return obstacle.Errorf("mqlab cannot compare %s: %s; add a --probe that lists the finished work", gaps[0].Place, gaps[0].Why)
	}
	events := h.Messages[0].Published
	if len(events) > 0 && !slices.ContainsFunc(events, func(p history.Publication) bool { return !p.Contains }) {
		return obstacle.Errorf("the program only passes its messages on to %s; if that is its work, add --probe sent", events[0].To)
	}
	if len(h.State.Compared) > 0 {
		h.State.OnlyEvents = true
		return nil
	}
	question := lastQuestion(h.Profile.One)
	if log := skippedLog(h.Profile.One); log != "" && question == "" {
		return obstacle.Errorf("the message changes only %s, which mqlab takes for a log; if that is the work, read it with --probe, and otherwise check the message", log)
	}
	return obstacle.Errorf("the message changes nothing%s; check the message and --ignore, or create its rows with --seed", question)
}

// requireOneFilter makes sure that the references can be trusted. If the members of a group filter differently, any run
// may miss any message, so a fault would pass or fail by chance.
func requireOneFilter(filters []string) error {
	if len(filters) <= 1 {
		return nil
	}
	return obstacle.Errorf("the members of the group subscribe with different filters (%s), so they can miss messages even without a fault; "+
		"let them all subscribe with the same tags, or give each filter its own group", strings.Join(filters, "; "))
}

// skippedLog names a file that has received the message, and that is exempt only because of its name.
func skippedLog(l moment.Line) string {
	for _, m := range l {
		if m.Log && m.Verb != moment.Send && len(m.About) > 0 {
			return m.Target
		}
	}
	return ""
}

// dropped returns the plain reference if it has done some of its messages, and has dropped one that the other reference
// has done. Two listeners that share a queue by mistake do that. The other way round, the later clock may be the reason.
func (r *references) dropped() *trial {
	c := comparison{differences: r.noise.Dropped(r.varied.Outcome, r.base.Outcome)}
	if c.harm() == 0 {
		return nil
	}
	t := trialOf(r.base, c)
	t.Experiment.Erratic = true
	return t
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
func (r *references) failing(baseline *run.Result) []history.Gap {
	printed := func(r *run.Result) output.Run {
		return output.RunOf(len(r.Sent), r.History.Course.Starts, r.Output...)
	}
	e := r.known.Engine
	return e.Hide.Failing(e.Scenario.Test, printed(baseline), printed(r.base), printed(r.idle))
}

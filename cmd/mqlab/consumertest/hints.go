package consumertest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs/evidence"
)

// hints prints notes about the set-up. The program must have ended.
func (s *session) hints() {
	failed := s.trials[0].finding.Outcome != evidence.Once && len(s.trials) == 1
	if failed {
		s.doubtProbe()
	}
	if s.launcher != nil && len(s.launcher.Denied()) > 0 {
		s.Say("  mqlab refused the program's connections to port %d, which belongs to another broker", s.launcher.Denied()[0])
	}
	for _, h := range []struct {
		applies bool
		text    string
	}{
		{failed && s.program != nil && !s.habits.traced && s.launcher.Accepted() == 0, "the program has not connected to the proxy; --env NAME='${broker.url}' gives it the address"},
		{s.others > 0, fmt.Sprintf("%d delivered messages had none of this test's numbers; keep {n} readable, and give the test an empty %s of its own", s.others, s.dest.Kind())},
		{failed && s.trials[0].finding.Cause == discarded.word, "the program rejects messages without any fault; check that --message is what the program expects"},
		{s.habits.tooLow, "the program commits an offset that is one too low: each start gets the latest message again"},
		{s.habits.Transient, "the program declares its queue as not durable: a restart of the broker deletes the queue and its messages"},
		{s.habits.stubborn, fmt.Sprintf("SIGTERM does not end the program: mqlab kills it after %s", graceTimeout)},
	} {
		if h.applies {
			s.Say("  %s", h.text)
			s.notes = append(s.notes, h.text)
		}
	}
	if failed {
		for line := range strings.Lines(s.lastWords(5)) {
			s.Say("  %s", strings.TrimSuffix(line, "\n"))
		}
	}
}

// doubtProbe prints a note if the probe has rows, but none about this test.
func (s *session) doubtProbe() {
	rows := slices.DeleteFunc(s.seen.rows, func(row string) bool { return row == "" })
	if len(s.seen.times) > 0 || len(rows) == 0 {
		return
	}
	s.Say("  the probe has found %d rows, such as %.100q, and none has the number of one of this run's messages: is it the right column?", len(rows), rows[0])
	if s.habits.offsets {
		s.Say("  if the program stores offsets, clear them: the offsets of a new broker begin at 0 again")
	}
}

package consumertest

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"mqlab/gate/moment"
	"mqlab/labs"
	"mqlab/labs/evidence"
)

// applyPolicy decides which findings count for the verdict, and adds a finding for the crash
// points that the test has not tried.
func (s *session) applyPolicy() {
	for _, t := range s.trials {
		if t.Halt.How != labs.HowTermGroup || !t.fails() {
			continue
		}
		alone := !slices.ContainsFunc(s.trials, func(o *trial) bool { return o != t && o.fails() && o.finding.Outcome == t.finding.Outcome })
		if alone {
			t.finding.Advice = childStopped.advice
		}
		t.finding.Warning = alone && !s.StopGroup && t.finding.Outcome != evidence.Stuck
	}
	if reason := s.blind(); reason != "" {
		s.omit(labs.Injection{Name: "crashes between writes"}, reason).finding.Required = true
	}
	if s.skipped > 0 {
		s.omit(labs.Injection{Name: fmt.Sprintf("%d more crash points", s.skipped)}, "--all tries every point")
	}
}

// blind returns why the line of moments may lack the program's work, or "".
func (s *session) blind() string {
	if err := s.launcher.Untraced; err != nil {
		return err.Error()
	}
	if i := slices.IndexFunc(s.mapped(), s.changedUnseen); i >= 0 {
		return "the program writes " + s.mapped()[i] + " through memory (mmap), where mqlab cannot stop it"
	}
	switch {
	case s.habits.deferred:
		return "the baseline run's work appeared only after a restart; raise --settle above the interval of the program's worker"
	case !slices.ContainsFunc(s.habits.one, moment.Moment.Works):
		return "mqlab has seen none of the writes that the probe reads"
	}
	return ""
}

func (s *session) mapped() (paths []string) {
	for _, i := range s.instances {
		paths = append(paths, i.Mapped()...)
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// changedUnseen reports whether a mapped file holds a message's number.
func (s *session) changedUnseen(path string) bool {
	const most = 64 << 20
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close() //nolint:errcheck // only read
	data, err := io.ReadAll(io.LimitReader(f, most))
	return err == nil && slices.ContainsFunc(messagesOf(s.trials[:1]), func(m *message) bool { return bytes.Contains(data, []byte(m.Number)) })
}

// hints prints what the user should know about the set-up. The program must have ended.
func (s *session) hints() {
	failed := s.trials[0].finding.Outcome != evidence.Once && len(s.trials) == 1
	rows := slices.DeleteFunc(s.seen.rows, func(row string) bool { return row == "" })
	if failed && len(s.seen.times) == 0 && len(rows) > 0 {
		s.Say("  the probe has found %d rows, such as %.100q, and none has the number of one of this run's messages: is it the right column?", len(rows), rows[0])
	}
	if s.launcher != nil && len(s.launcher.Denied()) > 0 {
		s.Say("  mqlab refused the program's connections to port %d, which belongs to another broker", s.launcher.Denied()[0])
	}
	for _, h := range []struct {
		applies bool
		text    string
	}{
		{failed && s.program != nil && !s.habits.traced && s.launcher.Accepted() == 0, "the program has not connected to the proxy; --env NAME='${broker.url}' gives it the address"},
		{s.others > 0, fmt.Sprintf("%d messages were delivered that this test has not sent; give the test an empty queue of its own", s.others)},
		{s.habits.Transient, "the program declares its queue as not durable: a restart of the broker deletes the queue and its messages"},
		{s.habits.stubborn, fmt.Sprintf("SIGTERM does not end the program: mqlab kills it after %s", graceTimeout)},
	} {
		if h.applies {
			s.Say("  %s", h.text)
		}
	}
	if failed {
		for line := range strings.Lines(s.lastWords(5)) {
			s.Say("  %s", strings.TrimSuffix(line, "\n"))
		}
	}
}

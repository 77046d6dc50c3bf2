package consumertest

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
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
	if to := s.unchecked(); to != "" {
		s.omit(labs.Injection{Name: "lost events to " + to}, "the program does not publish equally often for every message")
	}
	s.doubtOffsets()
	s.checkSelection()
	if s.skipped > 0 {
		s.omit(labs.Injection{Name: fmt.Sprintf("%d more crash points", s.skipped)}, "--all tries every point")
	}
}

// blind returns why the line of moments may lack the program's work, or "".
func (s *session) blind() string {
	if err := s.launcher.Untraced; err != nil {
		return err.Error()
	}
	for _, i := range s.instances {
		if paths := i.Mapped(); len(paths) > 0 {
			return "the program writes " + paths[0] + " through memory (mmap), where mqlab cannot stop it"
		}
	}
	transacts := false
	s.locked(func() { transacts = s.transacts })
	switch {
	case s.habits.deferred:
		return "the baseline run's work appeared only after a restart; raise --settle above the interval of the program's worker"
	case !transacts && !slices.ContainsFunc(s.habits.one, moment.Moment.Works):
		return "mqlab has seen none of the writes that the probe reads"
	}
	return ""
}

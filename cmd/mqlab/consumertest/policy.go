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
	s.excuseChildFaults()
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

// hitsChild reports whether the fault ends a child process before its parent. Not every platform does that.
func (t *trial) hitsChild() bool {
	return t.Halt.How == labs.HowTermGroup || t.Halt.How == labs.HowKillWorker
}

// excuseChildFaults turns a failure into a warning if only the end of a child process causes it,
// unless the user has said that the platform ends child processes.
func (s *session) excuseChildFaults() {
	for _, t := range s.trials {
		if !t.hitsChild() || !t.fails() {
			continue
		}
		alone := !slices.ContainsFunc(s.trials, func(o *trial) bool {
			return !o.hitsChild() && o.fails() && o.finding.Outcome == t.finding.Outcome
		})
		if alone && t.Halt.How == labs.HowTermGroup {
			t.finding.Advice = childStopped.advice
		}
		t.finding.Warning = alone && !s.StopGroup && t.finding.Outcome != evidence.Stuck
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

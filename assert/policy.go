package assert

import (
	"fmt"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// doubtBaseline takes the verdict from a baseline run whose result a mistyped option could explain.
func doubtBaseline(views []*view, f *evidence.Finding) {
	for _, v := range views {
		if reason := v.doubt(); reason != "" {
			*f = undecided(*f, reason)
			return
		}
	}
}

func (v *view) doubt() string {
	t, source := &v.Trials[0], v.Profile.Source
	if t.Stall != nil && !t.Stall.LastLook {
		c, detail, _ := v.whyStalled(t)
		return c.explain(detail)
	}
	every := func(is func(*history.Message) bool) bool {
		return !slices.ContainsFunc(v.own[0], func(m *history.Message) bool { return !is(m) })
	}
	undelivered := every(func(m *history.Message) bool { return m.Deliveries == 0 })
	unexplained := every(func(m *history.Message) bool { return v.times[m.Number] == 0 && !m.Ending.Discarded() })
	probe := "the probe"
	if v.name != "" {
		probe = fmt.Sprintf("the probe %q", v.name)
	}
	switch maybeUnrecognized := v.Setup.ByCommand || v.Course.Others > 0 || len(v.times) > 0; {
	case undelivered && maybeUnrecognized:
		return "the proxy has seen no message from " + source.Name + " with the number {n} in its body, key or headers"
	case undelivered && source.Commits:
		return "the program has passed over all messages in " + source.Name +
			"; if it filters them, set its tag with --header"
	case unexplained && v.finding(0).Outcome == evidence.Lost:
		return probe + " shows none of the messages"
	case every(func(m *history.Message) bool { return v.times[m.Number] > 1 }):
		return probe + " shows every message several times; it must return one row for each time a message was handled"
	}
	return ""
}

// excuseWorkers turns a failure into a warning if only the end of a child process causes it,
// unless the user has said that the platform ends child processes.
func excuseWorkers(h *history.History, findings []evidence.Finding) {
	otherwise := map[evidence.Outcome]bool{}
	for i, f := range findings {
		if f.Fails() && h.Trials[i].FaultKind().Hazard != fault.Workers {
			otherwise[f.Outcome] = true
		}
	}
	for i := range findings {
		f, kind := &findings[i], h.Trials[i].FaultKind()
		if kind.Hazard != fault.Workers || !f.Fails() || otherwise[f.Outcome] {
			continue
		}
		if kind.AtWrites == nil { // a signal has reached the child
			f.Advice = childStopped.advice
		}
		f.Warning = !h.Setup.Choice.StopGroup && f.Outcome != evidence.Stuck
	}
}

// gaps returns a finding for each group of faults that a complete test has not tried. A required
// group denies the verdict SAFE.
func gaps(v *view) (findings []evidence.Finding) {
	add := func(applies, required bool, name, reason string) {
		if applies {
			f := evidence.Finding{Fault: name, Outcome: evidence.NotTried, Reason: reason, Required: required}
			findings = append(findings, f)
		}
	}
	const required, optional = true, false
	p, blind, to := &v.Profile, whyBlind(&v.Profile), v.unchecked()
	add(blind != "", required, "crashes between writes", blind)
	add(to != "", optional, "lost events to "+to, "the program does not publish equally often for every message")
	add(p.Rhythm.Silent && !p.Guesses.OwnOffsets, required, "crashes at commits",
		fmt.Sprintf("the program committed nothing within %s; "+
			"raise --timeout to twice its commit interval, or let it commit sooner", v.Course.CommitWait))
	add(p.Guesses.OwnOffsets && p.Rhythm.FromLatest, required, "crashes before the first stored offset",
		"the first instance began at the latest offset, so such a crash may lose messages; "+
			"set auto.offset.reset=earliest")
	for _, part := range v.Setup.Choice.Only {
		named := func(t history.Trial) bool { return t.Struck() && history.Names(part, t.Fault.Name) }
		add(!slices.ContainsFunc(v.Trials, named), required, fmt.Sprintf("faults named %q", part),
			"no such fault has struck; compare --only with the names above")
	}
	add(v.Course.Skipped > 0, optional, fmt.Sprintf("%d more crash points", v.Course.Skipped),
		"--all tries every point")
	return findings
}

// whyBlind returns why the line of moments may lack the program's work, or "".
func whyBlind(p *history.Profile) string {
	switch {
	case !p.Traced():
		return p.Process.Untraced
	case p.Process.Mapped != "":
		return "the program writes " + p.Process.Mapped + " through memory (mmap), where mqlab cannot stop it"
	case p.Guesses.Deferred:
		return "the baseline run's work appeared only after a restart; " +
			"raise --settle above the interval of the program's worker"
	case !p.Process.Transacts && !p.One.Works():
		return "mqlab has seen none of the writes that the probe reads"
	}
	return ""
}

// unchecked returns a destination whose events follow no rule that a fault could break, or "".
func (v *view) unchecked() string {
	for _, m := range v.own[0] {
		if detours := v.Profile.Events.Detours(m); detours != nil {
			return detours[0].Names[0]
		}
	}
	unmarked := v.Trials[0].Unmarked
	for _, to := range slices.Sorted(maps.Keys(unmarked)) {
		if v.Profile.Unmarked[to] == 0 && unmarked[to] >= len(v.own[0]) {
			return to
		}
	}
	return ""
}

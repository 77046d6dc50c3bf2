package verdict

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/source"
)

// requiredGap returns the finding for a group of untried faults without which the test cannot be SAFE.
func requiredGap(topic, name, why string) evidence.Finding {
	return evidence.Finding{Fault: name, Outcome: evidence.NotTried, Required: true, Reason: why, Topic: topic}
}

// gaps returns a finding for each group of faults that a complete test has not tried. A required
// group denies the verdict SAFE.
func gaps(v *view) (findings []evidence.Finding) {
	require := func(applies bool, topic, name, why string) {
		if applies {
			findings = append(findings, requiredGap(topic, name, why))
		}
	}
	mention := func(applies bool, name, why string) {
		if applies {
			findings = append(findings, evidence.Finding{Fault: name, Outcome: evidence.NotTried, Reason: why})
		}
	}
	p, blind := &v.Profile, cmp.Or(v.Setup.Emulated, whyBlind(&v.Profile))
	to, whyUnchecked := v.unchecked()
	require(blind != "", topicBlind, "crashes between writes", blind)
	for _, port := range v.Course.Foreign {
		why := RefusedPort(port)
		if !p.Source.Subscribes() && !p.Source.Outlet {
			why = fmt.Sprintf("the program looks for a broker on port %d, and the test has none; add --broker", port)
		}
		require(true, topicOtherBroker, fmt.Sprintf("crashes at writes to port %d", port), why)
	}
	require(v.Struck() == nil && v.Setup.Choice.Only == nil, topicNoStrike, "faults", "no fault has struck")
	require(v.unseenLease() != "", topicLease, "waits for a lease", v.unseenLease())
	require(v.untaken() != "", topicEvents, "lost events", v.untaken())
	require(p.Source.Outlet && v.silent(), topicEvents, "lost events",
		"the program has published nothing about the requests; raise --settle above the interval of its relay")
	mention(to != "" && !v.compared, "lost events to "+to, whyUnchecked)
	require(p.Rhythm.Silent && !p.Guesses.OwnOffsets, topicOffsets, "crashes at commits",
		fmt.Sprintf("the program committed nothing within %s; "+
			"raise --timeout to twice its commit interval, or let it commit sooner", v.Course.CommitWait))
	require(p.Guesses.OwnOffsets && p.Rhythm.FromLatest, topicOffsets, "crashes before the first stored offset",
		"the first instance began at the latest offset, so such a crash may lose messages; "+
			"set auto.offset.reset=earliest")
	for _, part := range v.Setup.Choice.Only {
		why := v.whyUnstruck(part)
		require(why != "", topicNoStrike, fmt.Sprintf("faults named %q", part), why)
	}
	mention(v.Course.Skipped > 0, fmt.Sprintf("%d more crash points", v.Course.Skipped),
		"--all tries every point")
	return findings
}

// whyUnstruck returns why no fault that a value of --only selects has struck, or "".
func (v *view) whyUnstruck(part string) string {
	why := "no such fault has struck; compare --only with the names that --verbose prints"
	for _, t := range v.Trials {
		if !history.Names(part, t.Fault.Name) && !history.Names(part, t.Fault.Formerly) {
			continue
		}
		if t.Struck() {
			return ""
		}
		why = fmt.Sprintf("%q has not struck: %s", t.Fault.Name, cmp.Or(t.NotTried, t.Missed, "the program has not reached its place"))
	}
	return why
}

// RefusedPort explains a refused connection to another broker.
func RefusedPort(port uint16) string {
	return fmt.Sprintf("mqlab refused the program's connections to another broker on port %d; "+
		"if that broker is for tests, set MQLAB_ALLOW_PORTS=%[1]d", port)
}

// silent reports whether the program has not tried to publish about any message of the baseline run.
func (v *view) silent() bool {
	publishes := func(m *history.Message) bool { return len(m.Published)+len(m.Unsent) > 0 }
	if len(v.Profile.Unmarked) > 0 || slices.ContainsFunc(v.own[0], publishes) {
		return false
	}
	return !slices.ContainsFunc(v.State.Compared, func(place string) bool { return strings.HasPrefix(place, history.EventsTo) })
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
	case !p.Process.Transacts && !slices.ContainsFunc(p.One, func(m moment.Moment) bool { return m.Works() && !m.Chore }):
		return "mqlab has seen none of the writes that the probe reads"
	}
	return ""
}

// unchecked returns a destination whose events follow no rule that a fault could break, or "".
func (v *view) unchecked() (to, why string) {
	for _, m := range v.own[0] {
		if detours := v.Profile.Events.Detours(m); detours != nil {
			return detours[0].Names[0], "the program does not publish equally often for every message"
		}
	}
	unmarked := v.Trials[0].Unmarked
	for _, to := range slices.Sorted(maps.Keys(unmarked)) {
		if v.Profile.Unmarked[to] == 0 && unmarked[to] >= len(v.own[0]) {
			return to, history.Heartbeats
		}
	}
	return "", ""
}

// hiddenByTLS returns a finding for each fault that needs to read the requests to a database.
func hiddenByTLS(h *history.History) (findings []evidence.Finding) {
	c := &h.Setup.Choice
	for _, server := range h.State.Encrypted {
		add := func(name string, hazard fault.Hazard) {
			if !c.Skips(hazard) && c.Selects(name) {
				why := "the connection to " + server + " uses TLS; turn that off for the test"
				findings = append(findings, evidence.Finding{Fault: name, Hazard: string(hazard), Outcome: evidence.NotTried, Reason: why})
			}
		}
		add("deadlocks", fault.Errors)
		if c.Insists(fault.Poison) && !h.Profile.Source.Requests {
			add("a message that always fails", fault.Poison)
		}
	}
	return findings
}

// unread returns a finding for each place without which the test has no verdict.
func unread(h *history.History) (findings []evidence.Finding) {
	for _, gap := range h.State.Gaps {
		if gap.Unread && gap.Counts {
			findings = append(findings, evidence.Finding{
				Fault: "comparisons of " + gap.Place, Outcome: evidence.NotTried, Required: true, Topic: topicUnread,
				Reason: cmp.Or(gap.Why, "mqlab cannot read it") + "; add a --probe for the work, or " + source.Shell("--ignore", gap.Place),
			})
		}
	}
	return findings
}

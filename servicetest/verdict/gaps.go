package verdict

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
)

// requiredGap returns the finding for a group of untried faults without which the test cannot be SAFE.
func requiredGap(topic, name, why string) evidence.Finding {
	return evidence.Finding{Fault: name, Outcome: evidence.NotTried, Required: true, Reason: why, Topic: topic}
}

// gaps returns a finding for each group of faults that a complete test has not tried. A required
// group denies the verdict SAFE.
func (t Test) gaps(h *history.History) (findings []evidence.Finding) {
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
	p, blind := t.Profile, cmp.Or(t.Setup.Emulated, whyBlind(t.Profile))
	require(blind != "", topicBlind, "crashes between writes", blind)
	for _, port := range t.Course.Foreign {
		why := RefusedPort(port)
		if !p.Source.Subscribes() && !p.Source.Outlet {
			why = fmt.Sprintf("the program looks for a broker on port %d, and the test has none; add --broker", port)
		}
		require(true, topicOtherBroker, fmt.Sprintf("crashes at writes to port %d", port), why)
	}
	require(h.Struck() == nil && t.Setup.Choice.Only == nil, topicNoStrike, "faults", "no fault has struck")
	require(t.unseenLease() != "", topicLease, "waits for a lease", t.unseenLease())
	require(t.untaken() != "", topicEvents, "lost events", t.untaken())
	require(p.Source.Outlet && t.silent(), topicEvents, "lost events",
		"the program has published nothing about the requests; raise --settle above the interval of its relay")
	require(p.Rhythm.Silent && !p.Guesses.OwnOffsets, topicOffsets, "crashes at commits",
		fmt.Sprintf("the program committed nothing within %s; "+
			"raise --timeout to twice its commit interval, or let it commit sooner", t.Course.CommitWait))
	require(p.Guesses.OwnOffsets && p.Rhythm.FromLatest, topicOffsets, "crashes before the first stored offset",
		"the first instance began at the latest offset, so such a crash may lose messages; "+
			"set auto.offset.reset=earliest")
	for _, part := range t.Setup.Choice.Only {
		why := whyUnstruck(h, part)
		require(why != "", topicNoStrike, fmt.Sprintf("faults named %q", part), why)
	}
	mention(t.Course.Skipped > 0, fmt.Sprintf("%d more crash points", t.Course.Skipped),
		"--all tries every point")
	return findings
}

// whyUnstruck returns why no fault that a value of --only selects has struck, or "".
func whyUnstruck(h *history.History, part string) string {
	why := "no such fault has struck; compare --only with the names that --verbose prints"
	for _, t := range h.Trials {
		isNamed := history.Names(part, t.Fault.Name) || history.Names(part, t.Fault.Formerly)
		if !isNamed && !h.Profile.Describes(part, t.Fault) {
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
func (t Test) silent() bool {
	publishes := func(m *history.Message) bool { return len(m.Published)+len(m.Unsent) > 0 }
	if len(t.Profile.Unmarked) > 0 || slices.ContainsFunc(t.usual, publishes) {
		return false
	}
	return !slices.ContainsFunc(t.State.Compared, func(place string) bool { return strings.HasPrefix(place, history.EventsTo) })
}

// whyBlind returns why the line of moments may lack the program's work, or "".
func whyBlind(p *history.Profile) string {
	switch {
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

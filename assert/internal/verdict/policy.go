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
)

// doubtBaseline takes the verdict from a baseline run whose result a mistyped option could explain.
func doubtBaseline(views []*view, f *evidence.Finding) {
	for _, v := range views {
		if reason := v.at(0).doubt(); reason != "" {
			*f = undecided(*f, reason)
			return
		}
	}
}

func (v *view) doubt() string {
	t, source := &v.Trials[0], v.Profile.Source
	handled := func(number string) bool { return v.times[number] > 0 }
	if s := t.Stall; s != nil && !s.LastLook {
		if slices.ContainsFunc(s.Circling, handled) { // the set-up works, and the program repeats itself
			return ""
		}
		return v.doubtStall(s)
	}
	if len(v.Profile.Subscription.Filters) > 1 && v.finding(0).Cause == mixedFilters.word {
		return ""
	}
	if untaken := v.untaken(); untaken != "" && (v.Setup.CountsEvents() || v.Setup.Choice.Dry) {
		return untaken
	}
	return v.doubtCounts(source)
}

const unseenJob = "the worker has received no data with the number {n}"

// doubtStall is doubt for a baseline run that has not come to rest.
func (v *view) doubtStall(s *history.Stall) string {
	c, detail, _ := v.whyStalled(0)
	arrived := func(m *history.Message) bool { return arrivals(m) > 0 }
	switch {
	case s.SetAside != "":
		return allAside(s.SetAside)
	case v.Profile.Source.Jobs && v.Profile.Jobs.Server == "":
		return unseenJob + "; check that --send and the worker use the same queue"
	case c == hangs && !slices.ContainsFunc(v.own[0], arrived):
		return fmt.Sprintf("the program has subscribed, but has read none of the messages in %s for %s",
			v.Profile.Source.Name, detail)
	}
	return v.worded(c).explain(detail)
}

func allAside(place string) string {
	return "the program has set all messages aside in " + place + "; check --message and the program's errors"
}

func (v *view) parked(m *history.Message) bool {
	return v.times[m.Number] == 0 && m.Place.Name != "" && !m.Place.Returns
}

// doubtCounts is doubt for a baseline run that has come to rest.
func (v *view) doubtCounts(source history.Traits) string {
	every := func(is func(*history.Message) bool) bool {
		return !slices.ContainsFunc(v.own[0], func(m *history.Message) bool { return !is(m) })
	}
	undelivered := every(func(m *history.Message) bool { return arrivals(m) == 0 })
	unexplained := every(func(m *history.Message) bool { return v.times[m.Number] == 0 && !m.Ending.Discarded() })
	probe := "the probe"
	if v.name != "" {
		probe = fmt.Sprintf("the probe %q", v.name)
	}
	switch maybeUnrecognized := v.Setup.ByCommand || v.Course.Others > 0 || len(v.times) > 0; {
	case undelivered && source.Jobs:
		return unseenJob + "; if the connection to the queue uses TLS, turn it off for the test"
	case undelivered && maybeUnrecognized:
		return "the proxy has seen no message from " + source.Name + " with the number {n} in its body, key or headers"
	case undelivered && source.Commits:
		return "the program has passed over all messages in " + source.Name +
			"; if it filters them, set its tag with --header"
	case len(v.own[0]) > 0 && every(v.parked):
		return allAside(v.own[0][0].Place.Name)
	case unexplained && v.finding(0).Outcome == evidence.Lost:
		return probe + " shows none of the messages"
	case every(func(m *history.Message) bool { return v.times[m.Number] > arrivals(m) }):
		return probe + v.tooManyRows()
	}
	return ""
}

func (v *view) tooManyRows() string {
	if len(v.Profile.Next) > 0 {
		return " shows every life cycle several times; let it return one row at the end, or give each message a probe of its own"
	}
	return " shows every message several times; it must return one row for each time a message was handled"
}

// conditionOf returns the condition under which a trial's failure does not occur, or "" if the
// failure counts for the verdict.
func (v *view) conditionOf(t *history.Trial, c *cause) string {
	kind, choice := t.FaultKind(), &v.Setup.Choice
	// A stall before the strike, or in the last look, is not the work of the fault.
	unprovoked := !t.Struck() || t.Stall != nil && t.Stall.LastLook && !t.FaultKind().Truncates
	switch {
	case v.Setup.Replay, unprovoked, t.Unexcused != "":
		return ""
	case !choice.Counts(kind, &v.Profile):
		return v.conditionOfKind(t, c)
	case c.word == discarded.word && (kind.Error != "" || t.Stalled > 0) && kind.Hazard.Condition() == "" && !choice.Insists(kind.Hazard):
		return "a dead-letter exchange leads rejected messages to a queue"
	case c.word == givenUp.word && !choice.Insists(kind.Hazard):
		return "the queue keeps a failed job in a failed set or a dead-letter queue"
	}
	return ""
}

func (v *view) conditionOfKind(t *history.Trial, c *cause) string {
	kind := t.FaultKind()
	switch kind {
	case fault.ExtendedOutage:
		return "an outage is shorter than " + retriedFor(t)
	case fault.Overrun:
		return slowCondition(t, c, &v.Profile)
	}
	return cmp.Or(kind.Condition, kind.Hazard.Condition())
}

// adviseOnWorkers names the platform's setting if only a signal to the child processes causes an outcome.
func adviseOnWorkers(h *history.History, findings []evidence.Finding) {
	for i, f := range findings {
		otherwise := func(o evidence.Finding) bool { return o.Hazard == string(fault.Shutdown) && o.Outcome == f.Outcome }
		if h.Trials[i].FaultKind() == fault.TermGroup && f.Outcome.Failed() && !slices.ContainsFunc(findings, otherwise) {
			findings[i].Advice = childStopped.advice
		}
	}
}

// requireUntried denies SAFE if the test has ended early, and without a failure that counts.
func requireUntried(h *history.History, findings []evidence.Finding) {
	if Verdict(findings) != Held {
		return
	}
	for i := range h.Trials {
		t := &h.Trials[i]
		blocked := t.NotTried == history.Unrecovered || t.NotTried == history.Filtered
		findings[i].Required = blocked && h.Setup.Choice.Counts(t.FaultKind(), &h.Profile)
	}
}

// untaken describes the events that the broker has refused for most messages of the baseline run,
// or returns "".
func (v *view) untaken() string {
	count := 0
	for _, m := range v.own[0] {
		if len(m.Unsent) == 0 {
			continue
		}
		p := m.Unsent[0]
		if slices.ContainsFunc(m.Published, func(o history.Publication) bool { return o.To == p.To }) {
			continue
		}
		if count++; 2*count > len(v.own[0]) {
			return fmt.Sprintf("the broker has not taken the events to %s: %s; see --create and --ignore-events",
				p.To, p.Why)
		}
	}
	return ""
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
	p, blind := &v.Profile, cmp.Or(v.Setup.Emulated, whyBlind(&v.Profile))
	to, whyUnchecked := v.unchecked()
	add(blind != "", required, "crashes between writes", blind)
	for _, port := range v.Course.Foreign {
		why := RefusedPort(port)
		if !p.Source.Subscribes() && !p.Source.Outlet {
			why = fmt.Sprintf("the program looks for a broker on port %d, and the test has none; add --broker", port)
		}
		add(true, required, fmt.Sprintf("crashes at writes to port %d", port), why)
	}
	add(v.Struck() == nil && v.Setup.Choice.Only == nil, required, "faults", "no fault has struck")
	add(v.unseenLease() != "", required, "waits for a lease", v.unseenLease())
	add(v.untaken() != "", required, "lost events", v.untaken())
	add(p.Source.Outlet && v.silent(), required, "lost events",
		"the program has published nothing about the requests; raise --settle above the interval of its relay")
	add(to != "" && v.Trials[0].Experiment == nil, optional, "lost events to "+to, whyUnchecked)
	add(p.Rhythm.Silent && !p.Guesses.OwnOffsets, required, "crashes at commits",
		fmt.Sprintf("the program committed nothing within %s; "+
			"raise --timeout to twice its commit interval, or let it commit sooner", v.Course.CommitWait))
	add(p.Guesses.OwnOffsets && p.Rhythm.FromLatest, required, "crashes before the first stored offset",
		"the first instance began at the latest offset, so such a crash may lose messages; "+
			"set auto.offset.reset=earliest")
	for _, part := range v.Setup.Choice.Only {
		why := v.whyUnstruck(part)
		add(why != "", required, fmt.Sprintf("faults named %q", part), why)
	}
	add(v.Course.Skipped > 0, optional, fmt.Sprintf("%d more crash points", v.Course.Skipped),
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
	compared := slices.ContainsFunc(v.State.Compared, func(place string) bool { return strings.HasPrefix(place, history.EventsTo) })
	return !compared && len(v.Profile.Unmarked) == 0 && !slices.ContainsFunc(v.own[0], publishes)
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

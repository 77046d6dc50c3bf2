package testreport

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// tally sorts some findings by their meaning for the verdict.
type tally struct {
	tried, harmless, tolerated, undecided int
	failures                              map[evidence.Outcome]int // of faults
	observed                              []evidence.Finding       // the observations that count
	conditions                            []string
	untried                               []string // the reasons
	unreached                             int      // among the untried faults
}

// tally counts the findings after the baseline run that belong to a hazard, or to any hazard for "".
func (t *Test) tally(hazard fault.Hazard) tally {
	all := tally{failures: map[evidence.Outcome]int{}}
	for i, f := range t.Findings {
		if i > 0 && f.Hazard != "" && (hazard == "" || f.Hazard == string(hazard)) {
			all.add(f, i < len(t.History.Trials))
		}
	}
	return all
}

func (t *tally) add(f evidence.Finding, isFault bool) {
	if f.Outcome == evidence.NotTried || f.Outcome == evidence.NotReached {
		t.addUntried(f)
		return
	}
	if isFault {
		t.tried++
	}
	switch {
	case f.Fails() && !isFault:
		t.observed = append(t.observed, f)
	case f.Fails() && f.Cause == string(breach):
		t.failures[breach]++
	case f.Fails() && f.Outcome == evidence.Stuck && f.Also != "":
		t.failures[stuckAndLost]++
	case f.Fails():
		t.failures[f.Outcome]++
	case f.Condition != "":
		if !slices.Contains(t.conditions, f.Condition) {
			t.conditions = append(t.conditions, f.Condition)
		}
	case f.Tolerated != "":
		t.tolerated++
	case f.Outcome == evidence.Inconclusive:
		t.undecided++
	default:
		t.harmless++
	}
}

func (t *tally) addUntried(f evidence.Finding) {
	t.untried = append(t.untried, f.Reason)
	if f.Outcome == evidence.NotReached {
		t.unreached++
	}
}

// leftOut reports whether a flag has left out any fault.
func (t *tally) leftOut() bool { return slices.ContainsFunc(t.untried, history.LeftOut) }

// stuckAndLost stands for a fault with both outcomes, so that each fault is counted once.
const stuckAndLost evidence.Outcome = "stuck and lost"

// breach stands for a broken invariant, which has no outcome of its own.
const breach evidence.Outcome = "invariant"

// effects describes the outcomes of a failure.
func effects() map[evidence.Outcome]string {
	return map[evidence.Outcome]string{
		evidence.Lost:       "lost a message",
		evidence.Duplicated: "duplicated a message",
		evidence.Reordered:  "reordered messages",
		evidence.Stuck:      "left the program stuck",
		breach:              "broke an invariant",
		stuckAndLost:        "left the program stuck and lost a message",
	}
}

// damage describes the failures that count, or returns "".
func (t *tally) damage() string {
	var parts []string
	for _, o := range []evidence.Outcome{evidence.Lost, evidence.Duplicated, evidence.Reordered, evidence.Stuck, stuckAndLost, breach} {
		switch n := t.failures[o]; {
		case n > 0 && parts == nil:
			parts = append(parts, fmt.Sprintf("%d of %s %s", n, faults(t.tried), effects()[o]))
		case n > 0:
			parts = append(parts, fmt.Sprintf("%d %s", n, effects()[o]))
		}
	}
	if parts == nil && t.observed != nil {
		return t.observed[0].Hazard + ", " + t.observed[0].Fault
	}
	return strings.Join(parts, ", ")
}

func faults(n int) string { return count(n, "fault") }

func count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// partly describes the faults of a hazard of which some have no result.
func (t *tally) partly() string {
	s := sentences{faults(t.harmless) + " ok"}
	s.add(t.undecided > 0, "%d undecided", t.undecided)
	s.add(t.unreached > 0, "%d not reached", t.unreached)
	s.add(len(t.untried) > t.unreached, "%d not tried", len(t.untried)-t.unreached)
	return strings.Join(s, ", ")
}

// hazards returns the result of each hazard, or nil if the test has ended with its baseline run.
func (t *Test) hazards() (all []report.Hazard) {
	if t.History.Course.Stage == history.Baseline {
		return nil
	}
	hazards := fault.Hazards()
	if t.History.Setup.Choice.Meeting {
		hazards = []fault.Hazard{fault.Order}
	}
	for _, h := range hazards {
		sum := t.tally(h)
		status, text := t.status(h, &sum)
		all = append(all, report.Hazard{ID: string(h), Status: status, Text: text, Tried: sum.tried})
	}
	return all
}

func (t *Test) status(h fault.Hazard, sum *tally) (_ report.Status, text string) {
	undecided := func(f evidence.Finding) bool {
		return f.Hazard == string(h) && assert.OutcomeOf(&f) == assert.Inconclusive
	}
	switch incomplete := len(sum.untried) + sum.undecided; {
	case t.History.Setup.Choice.Skips(h):
		return report.StatusNotTried, history.LeftOutBySkip
	case sum.observed != nil:
		return report.StatusFailed, "failed"
	case sum.damage() != "":
		return report.StatusFailed, sum.damage()
	case slices.ContainsFunc(t.Findings, undecided):
		return report.StatusInconclusive, "inconclusive"
	case sum.conditions != nil:
		return report.StatusCondition, "only if " + strings.Join(sum.conditions, ", and ")
	case sum.tolerated > 0:
		return report.StatusOK, fmt.Sprintf("%d of %s failed, tolerated", sum.tolerated, faults(sum.tried))
	case sum.tried == 0:
		return t.withoutFaults(h, sum)
	case incomplete > 0:
		return report.StatusPartlyTried, sum.partly()
	case endedEarly(&t.History.Course): // the findings lack the faults that were still to come
		return report.StatusPartlyTried, sum.partly() + " before the test ended early"
	}
	return report.StatusOK, fmt.Sprintf("ok (%s)", faults(sum.tried))
}

// endedEarly also holds for interrupted experiments, which need no last look and so count as complete from the start.
func endedEarly(c *history.Course) bool { return c.Stage != history.Complete || c.Interrupted }

// withoutFaults is status for a hazard of which no fault has struck.
func (t *Test) withoutFaults(h fault.Hazard, sum *tally) (_ report.Status, text string) {
	p, course, all := &t.History.Profile, t.History.Course, t.tally("")
	switch {
	case sum.untried != nil:
		chosen := slices.IndexFunc(sum.untried, func(why string) bool { return why != history.LeftOutByOnly })
		return report.StatusNotTried, "not tried: " + sum.untried[max(0, chosen)]
	case slices.Contains(all.untried, history.EndedEarly):
		return report.StatusNotTried, "not tried: " + history.EndedEarly
	case endedEarly(&course):
		return report.StatusNotTried, "not tried: " + cmp.Or(course.Obstacle, verdict.WhyInterrupted(&course))
	case h == fault.Order && len(p.Next) == 0:
		return report.StatusNotApplicable, "does not apply: the test has one kind of message (see --next)"
	case h == fault.Order:
		return report.StatusNotApplicable, "does not apply: the messages of a life cycle share their queue or partition"
	case beyondSource(h, p.Source) != "":
		return report.StatusNotApplicable, "does not apply: " + beyondSource(h, p.Source)
	case h == fault.Effects && all.leftOut():
		return all.effectsSoFar()
	case h == fault.Broker:
		return all.brokerSoFar(p)
	case h == fault.Instances && p.Subscription.Alone:
		return report.StatusOK, "ok: the subscription is exclusive"
	}
	return withoutWrites(h, p)
}

// brokerSoFar is status for the hazard broker without a fault of its own.
func (t *tally) brokerSoFar(p *history.Profile) (_ report.Status, text string) {
	switch {
	case slices.Contains(t.untried, history.LeftOutByFailFast):
		return report.StatusNotTried, "not tried: " + history.LeftOutByFailFast
	case p.Source.Outlet:
		return report.StatusOK, "ok: no event is transient"
	}
	return report.StatusOK, "ok: nothing is transient; --all also restarts a real broker"
}

// effectsSoFar is status for the side effects of a test that has left faults out. They show only in the faults of the
// other hazards.
func (t *tally) effectsSoFar() (_ report.Status, text string) {
	if t.tried == 0 {
		return report.StatusNotTried, "not tried: " + t.untried[0]
	}
	return report.StatusPartlyTried, fmt.Sprintf("checked only in the %s that the test has tried", faults(t.tried))
}

// withoutWrites is withoutFaults for a traced program.
func withoutWrites(h fault.Hazard, p *history.Profile) (_ report.Status, text string) {
	switch {
	case h == fault.Slow && p.Subscription.AutoAck:
		return report.StatusNotApplicable, "does not apply: with auto-ack no message comes again"
	case h == fault.Malformed && p.Source.Jobs:
		return report.StatusNotTried, "not tried: mqlab can truncate only JSON that --send itself passes to the queue"
	case h == fault.Slow && p.Acks() && !slices.ContainsFunc(p.One[:max(0, p.One.Index(moment.Ack))], moment.Moment.Changes):
		return report.StatusNotApplicable, "does not apply: the handler writes nothing before its ack"
	case h == fault.Poison, h == fault.Hang:
		return withoutServer(h, p)
	case h == fault.Effects:
		return report.StatusOK, "ok"
	case h == fault.Workers && !p.Process.Forks:
		return report.StatusNotApplicable, "does not apply: the program has no child process"
	case (h == fault.Errors || h == fault.Slow) && !slices.ContainsFunc(p.One, moment.Moment.Changes):
		return report.StatusNotApplicable, "does not apply: the handler writes to no file and to no server but the broker"
	}
	return report.StatusNotTried, "not tried"
}

// withoutServer is withoutFaults for the hazards that need a server whose protocol mqlab speaks.
func withoutServer(h fault.Hazard, p *history.Profile) (_ report.Status, text string) {
	hangs, _ := plan.Hangs(p, history.Choice{})
	switch encrypted := slices.IndexFunc(p.One, func(m moment.Moment) bool { return m.Encrypted > 0 && m.Changes() }); {
	case h == fault.Poison && plan.Poisoned(p) != nil, h == fault.Hang && hangs != nil:
		return report.StatusNotTried, "not tried: the test is from an earlier release"
	case encrypted >= 0:
		return report.StatusNotTried, "not tried: the connection to " + p.One[encrypted].Target + " uses TLS"
	case h == fault.Hang:
		return report.StatusNotApplicable, "does not apply: the work makes no call in HTTP/1 or SMTP"
	case !slices.ContainsFunc(p.One, moment.Moment.Changes):
		return report.StatusNotApplicable, "does not apply: the handler only publishes"
	}
	return report.StatusNotTried, "not tried: mqlab can refuse only a write to PostgreSQL, MySQL or an HTTP server that names its message"
}

// beyondSource returns why a program without a subscription cannot meet a hazard, or "".
func beyondSource(h fault.Hazard, source history.Traits) string {
	switch {
	case h == fault.Malformed && source.Requests:
		return "a malformed request blocks no other request"
	case h == fault.Poison && source.Requests:
		return "a request that fails blocks no other request"
	case h == fault.Slow && source.OnlyRequests:
		return "a request has no lease"
	case (h == fault.Broker || h == fault.Connection) && source.OnlyRequests && !source.Outlet:
		return "the test has no broker"
	case h == fault.Broker && source.Jobs && !source.Outlet:
		return "mqlab does not restart the server of a job queue"
	case h == fault.Connection && source.Jobs:
		return "mqlab has seen no request to the queue that belongs to a job"
	}
	return ""
}

// withStatus returns the IDs of the hazards that have a status.
func withStatus(hazards []report.Hazard, s report.Status) (ids []string) {
	for _, h := range hazards {
		if h.Status == s {
			ids = append(ids, h.ID)
		}
	}
	return ids
}

// conditions returns the hazards with a failure that is only a condition.
func (t *Test) conditions() (ids []string) {
	for _, h := range fault.Hazards() {
		if t.tally(h).conditions != nil {
			ids = append(ids, string(h))
		}
	}
	return ids
}

package verdict

import (
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Test holds what all experiments of a test share.
type Test struct {
	Setup   *history.Setup
	Profile *history.Profile
	Course  *history.Course
	State   *history.State

	usual     []*history.Message // of the baseline run
	libraries []string
}

// For returns the judge for the experiments of a test. Of its trials, the history needs only the baseline run.
func For(h *history.History) Test {
	return Test{
		Setup: &h.Setup, Profile: &h.Profile, Course: &h.Course, State: &h.State,
		usual: pointers(h.Experiment(0).Messages), libraries: h.Libraries,
	}
}

// Finding judges the experiment of a fault.
func (t Test) Finding(e *history.Experiment) evidence.Finding { return t.fitAdvice(t.judgeAll(e))[0] }

// Baseline returns the outcome of a run without a fault. Faults can be judged only if it is Once.
func (t Test) Baseline(e *history.Experiment) evidence.Outcome {
	t.usual = pointers(e.Messages)
	return t.doubted(t.judge(e)).Outcome
}

// finding is a finding whose advice has not been fitted to the program yet.
type finding struct {
	evidence.Finding
	advice     advice
	experiment *history.Experiment // nil for an observation that needs no fault
	observed   bool                // it is no finding of a trial
}

func published(findings []finding) []evidence.Finding {
	all := make([]evidence.Finding, len(findings))
	for i, f := range findings {
		all[i] = f.Finding
	}
	return all
}

// Findings judges the history of a test. The result has a finding for each trial, then the observations, and then a
// finding for each group of faults that the test could not try.
func Findings(h *history.History) []evidence.Finding {
	t, experiments := For(h), make([]*history.Experiment, len(h.Trials))
	for i := range experiments {
		experiments[i] = h.Experiment(i)
	}
	findings := t.judgeAll(experiments...)
	var untried []evidence.Finding
	switch c := &h.Course; {
	case c.Interrupted:
		interrupt(h, &findings[0])
		untried = append(untried, remainingFaults(WhyInterrupted(c)))
	case c.Obstacle != "":
		untried = giveUp(h, findings)
	case c.Stage == history.Baseline:
		findings[0] = t.doubted(findings[0])
		if h.Setup.Choice.DryByFile && findings[0].Outcome == evidence.Once {
			untried = append(untried, requiredGap(topicNoStrike, "faults", "the test's file says dry: true"))
		}
	case h.Setup.Replay:
		findings, untried = append(findings, t.observations(h.BySimplicity(), findings)...), unread(h)
	default:
		adviseOnWorkers(h, findings)
		requireUntried(h, findings)
		findings = append(findings, t.observations(h.BySimplicity(), findings)...)
		untried = slices.Concat(t.gaps(h), unread(h), unaffordable(h))
	}
	return append(t.fitAdvice(findings), untried...)
}

// judgeAll judges some experiments. A line of --accept for one of them may cover the same defect in another.
func (t Test) judgeAll(experiments ...*history.Experiment) (findings []finding) {
	for _, e := range experiments {
		findings = append(findings, t.judge(e))
	}
	if lines := sameDefect(&t.Setup.Choice, findings); lines != nil { // an accepted failure may have hidden another one
		t.Setup = new(*t.Setup)
		t.Setup.Choice.Accept = slices.Concat(t.Setup.Choice.Accept, lines)
		for i, e := range experiments {
			findings[i] = t.judge(e)
		}
	}
	return findings
}

// judge returns the worst finding of all views.
func (t Test) judge(e *history.Experiment) finding {
	if e.Trial.Fault.First && t.Profile.First != nil {
		t.Profile = new(*t.Profile)
		t.Profile.One = t.Profile.First
	}
	views := t.views(e)
	worst := views[0].finding()
	for _, v := range views[1:] {
		if f := v.finding(); Gravity(&f.Finding) > Gravity(&worst.Finding) {
			worst = f
		}
	}
	if tolerable(worst.Outcome) && (worst.Fails() || worst.Tolerated != "") {
		worst.Harmed = harmedIn(views)
	}
	return worst
}

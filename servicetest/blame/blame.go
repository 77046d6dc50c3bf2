// Package blame decides which steps of the program are to blame for a finding of mqlab test. It reads the history and the
// data of the finding, never its sentences, and changes no verdict.
package blame

import (
	"slices"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

const none = steps.None

// inquiry holds the evidence about a single finding.
type inquiry struct {
	steps.Path
	history    *history.History
	finding    *evidence.Finding
	about      evidence.About
	index      int                 // of the trial, or -1
	experiment *history.Experiment // empty without a trial
	trial      *history.Trial
	kind       *fault.Kind
	victim     history.Message  // the first message with the finding's outcome, if there is one
	damaged    string           // names the tables or files in which the finding shows
	subject    history.Message  // the message whose steps show the defect: the victim, if it has any
	steps      steps.Comparison // of the subject
	without    []int            // see evidence.Subject
	race       *evidence.Race
	points     []crashPoint
}

// Assign sets the blame of each finding that shows a defect.
func Assign(h *history.History, findings []evidence.Finding) {
	points := crashPoints(h, findings)
	for i := range findings {
		if f := &findings[i]; f.Defective() {
			trial := h.Exposing(findings, i)
			met := h.AsMetBy(trial)
			q := newInquiry(met, steps.NewPath(met.Profile.One, met.FramesAt), f, trial)
			if met == h { // the search has gone along the usual path
				q.points = points
			}
			f.Blame = q.blame()
		}
	}
}

func newInquiry(h *history.History, path steps.Path, f *evidence.Finding, trial int) *inquiry {
	q := &inquiry{Path: path, history: h, finding: f, index: trial, experiment: new(history.Experiment), trial: new(history.Trial)}
	if f.About != nil {
		q.about = *f.About
	}
	if trial < 0 { // an observation that needs no fault
		q.kind, q.damaged = q.trial.FaultKind(), q.damagedPlaces()
		return q
	}
	q.experiment, q.trial = h.Experiment(trial), &h.Trials[trial]
	harmed := q.experiment.Harmed(f)
	if harmed != nil {
		q.victim = *harmed
	}
	q.kind, q.damaged = q.trial.FaultKind(), q.damagedPlaces()
	q.race = q.findRace()
	q.chooseSubject(harmed)
	return q
}

func (q *inquiry) blame() *evidence.Blame {
	b := q.explainingSteps()
	b.Family, b.Repeated, b.Disordered = q.family(), q.repeated() != none, q.disordered()
	b.Sides, b.Subject, b.Race, b.Stretch = q.sides(), q.describeSubject(), q.race, q.stretch()
	return &b
}

// explainingSteps tries the explanations from the most specific one to the most general one, which is the place of the fault.
func (q *inquiry) explainingSteps() evidence.Blame {
	if q.history.State.ErasedAtStart(q.finding) {
		return evidence.Blame{OffPath: true}
	}
	if q.disordered() {
		return q.disorder()
	}
	if s := q.impliedStep(); s != nil {
		return alone(s)
	}
	if b, found := q.earlyRemoval(); found {
		return b
	}
	if q.outsideThePath() {
		return evidence.Blame{OffPath: true}
	}
	if b, found := q.unguardedCheck(); found {
		return b
	}
	if b, found := q.deletedMarker(); found {
		return b
	}
	if s := statement(q.failedBatch(), evidence.RoleNotStored); s != nil {
		return alone(s)
	}
	return q.withConsequence(q.strike())
}

// withConsequence adds the step that has gone wrong after the fault, if it is known.
func (q *inquiry) withConsequence(b evidence.Blame) evidence.Blame {
	if ack := step(q.Only(moment.Moment.Settles), evidence.RoleDoneAnyway); ack != nil && q.causeIs("acked-at-stop") {
		b.Suspects = slices.Insert(b.Suspects, 0, *ack)
		return with(b, ack)
	}
	if isDone := q.steps.Own != nil && q.steps.Missing() == nil; isDone && q.causeIs("circles") {
		return q.withMissingAck(b)
	}
	if at := q.repeated(); at != none {
		again := q.operation(at, evidence.RoleRanAgain)
		b.Suspects, b.Others = present(again), append(b.Others, *again)
		return b
	}
	if q.repeatedElsewhere() {
		b.Suspects = nil
		return b
	}
	if !q.causeIs("event-lost") {
		return b
	}
	missing := step(q.publish(), evidence.RoleMissing)
	if missing == nil {
		return b
	}
	unconfirmed := slices.ContainsFunc(q.victim.Unsent, func(p history.Publication) bool { return p.Unconfirmed })
	if unconfirmed || b.Suspects == nil { // a publish that asks for no confirm is at fault itself
		b.Suspects = present(missing)
	}
	return with(b, missing)
}

// withMissingAck blames the ack that a finished message never gets.
func (q *inquiry) withMissingAck(b evidence.Blame) evidence.Blame {
	ack := step(q.ackOf(0), evidence.RoleMissing)
	if ack == nil {
		return b
	}
	b.Suspects = slices.Insert(b.Suspects, 0, *ack)
	return with(b, ack)
}

// sides says which two runs a finding compares, if both are experiments without a fault.
func (q *inquiry) sides() evidence.Sides {
	switch e := q.trial.Comparison; {
	case e == nil:
		return ""
	case e.Erratic:
		return evidence.SidesReferences
	case q.index == 0 && len(q.experiment.DifferencesOf(q.finding)) > 0:
		return evidence.SidesBatch
	}
	return ""
}

func (q *inquiry) causeIs(words ...string) bool { return slices.Contains(words, q.finding.Cause) }

func (q *inquiry) outcomeIs(o evidence.Outcome) bool { return q.finding.Outcome == o }

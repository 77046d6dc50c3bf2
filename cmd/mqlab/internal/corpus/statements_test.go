package main

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// checkStatements holds the report of a recording against evidence from which the report is not made: the columns come
// from a trial's steps, and are checked against its stores and its log.
func checkStatements(t *testing.T, recording []byte) {
	t.Helper()
	h, d, err := reportOf(recording)
	if err != nil {
		t.Fatal(err)
	}
	for i, r := range d.Runs[:len(h.Trials)] {
		if r.Story == nil {
			continue
		}
		for _, falsehood := range falseSteps(h, i, r.Report.Finding, r.Story) {
			t.Errorf("%s: %s", r.Report.Finding.Fault, falsehood)
		}
		explainsLine := func(note string) bool { return strings.HasPrefix(note, "No line: ") }
		if r.Report.Finding.Fails() && r.Story.Place == nil && !slices.ContainsFunc(r.Story.Notes, explainsLine) {
			t.Errorf("%s marks no line, and does not say why", r.Report.Finding.Fault)
		}
	}
	checkCounts(t, h, d)
}

func falseSteps(h *history.History, trial int, f *evidence.Finding, s *report.Story) (falsehoods []string) {
	if s.Comparison == nil {
		return nil
	}
	for _, row := range s.Comparison.Rows {
		label, _, isRepeated := strings.Cut(row.Right, " (again)")
		for _, step := range steps.OfPath(h.Profile.One) {
			switch text := step.String(); {
			case row.Right == "(left out)" && row.Left == text && !storesLack(h, trial, f, step):
				falsehoods = append(falsehoods, text+" is said to be left out, but the stores lack nothing of it")
			case isRepeated && label == text && timesLogged(h, trial, step) < 2 && h.Experiment(trial).Harmed(f).Trial == trial:
				falsehoods = append(falsehoods, text+" is said to come again, but the log does not have it twice")
			}
		}
	}
	return falsehoods
}

// storesLack reports whether a place of a step differs in another way than by extra rows. Without a table, any place may.
func storesLack(h *history.History, trial int, f *evidence.Finding, step steps.Action) bool {
	damage := h.Experiment(trial).DamageOf(f)
	if isInProbe := damage == nil && len(h.Setup.Probes) > 0; isInProbe || f.Outcome == evidence.Stuck { // no comparison shows the harm
		return true
	}
	var tables []string
	for _, m := range step.Moments {
		if _, table := units.Table(m); table != "" && m.Changes() {
			tables = append(tables, table)
		}
	}
	return slices.ContainsFunc(damage, func(d history.Difference) bool {
		isThere := tables == nil || slices.ContainsFunc(tables, func(table string) bool { return strings.Contains(d.Place, table) })
		return isThere && (!d.Surplus || !d.Whole)
	})
}

// timesLogged counts the lines of a trial's log that begin like the last moment of a step.
func timesLogged(h *history.History, trial int, step steps.Action) (times int) {
	last := step.Last()
	for _, line := range h.Trials[trial].Timeline.Moments {
		isStep := func(d history.Detail) bool {
			words, _, _ := strings.Cut(d.Value, " ")
			return d.Value == last.Target || words == last.Verb
		}
		if slices.ContainsFunc(line.Details, isStep) {
			times++
		}
	}
	return times
}

// checkCounts compares the numbers of the last line and of the hazards with the trials.
func checkCounts(t *testing.T, h *history.History, d *report.Document) {
	t.Helper()
	tried, failed, inHazards, inDefects, defects := 0, 0, 0, 0, 0
	for _, r := range d.Runs[1:len(h.Trials)] {
		if f := r.Report.Finding; f.Outcome != evidence.NotTried && f.Outcome != evidence.NotReached {
			tried++
		}
		if r.Report.Finding.Fails() {
			failed++
		}
	}
	for _, hazard := range d.Test.Hazards {
		inHazards += hazard.Tried
	}
	for _, defect := range d.Defects(d.Test.Name) {
		if defect.Fails() {
			defects++
		}
		for _, f := range append(defect.Others, defect) {
			isFault := slices.ContainsFunc(h.Trials, func(t history.Trial) bool { return t.Fault.Name == f.Fault }) // and no observation
			if f.Fails() && f.ExposedBy == "" && f.Hazard != "" && isFault {
				inDefects++
			}
		}
	}
	if inHazards != tried || inDefects != failed {
		t.Errorf("%d faults were tried and %d have failed, but the hazards have %d and the defects %d", tried, failed, inHazards, inDefects)
	}
	var saidDefects, saidFailed, saidTried int
	line := strings.NewReplacer("defects,", "defect,").Replace(d.Test.LastLine)
	n, _ := fmt.Sscanf(line, "NOT SAFE: %d defect, found by %d of %d fault", &saidDefects, &saidFailed, &saidTried) // n tells how far it matches
	wrongFaults := failed > 0 && (n < 3 || saidFailed < failed || saidTried != tried)
	if saidDefects != defects || wrongFaults {
		t.Errorf("%d defects were found by %d of %d faults, but the last line is %q", defects, failed, tried, d.Test.LastLine)
	}
}

// beforeTheAck returns the history of a recording, and the index of its crash before the ack.
func beforeTheAck(t *testing.T, name string) (_ *history.History, trial int) {
	t.Helper()
	recording, err := readRecording("testdata", name)
	if err != nil {
		t.Fatal(err)
	}
	h, _, err := reportOf(recording)
	if err != nil {
		t.Fatal(err)
	}
	return h, slices.IndexFunc(h.Trials, func(t history.Trial) bool { return t.Fault.Name == "before the ack" })
}

// The crash adds an event, and also replaces the labels of a row.
func TestAFaultThatDoesTwoKindsOfHarmNeedsBothAllowed(t *testing.T) {
	t.Parallel()
	h, crash := beforeTheAck(t, "redelivery-harms-thrice")
	for allowed, fails := range map[string]bool{"lost": true, "duplicated": true, "lost duplicated": false} {
		h.Setup.Choice.Allow = strings.Fields(allowed)
		if f := verdict.Findings(h)[crash]; f.Fails() != fails {
			t.Errorf("with --allow %s, the finding is %s", allowed, &f)
		}
	}
}

func TestAnOlderAcceptFileStillCoversASecondItem(t *testing.T) {
	t.Parallel()
	h, crash := beforeTheAck(t, "redelivery-takes-second-seat")
	h.Setup.Choice.Accept = []string{"lost: before the ack"}
	if f := verdict.Findings(h)[crash]; f.Outcome != evidence.Duplicated || f.Fails() {
		t.Errorf("the finding is %s", &f)
	}
}

package experiment

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/judge"
	"github.com/mqlab/mqlab/servicetest/progress"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/wait"
)

// repetitions gives a race several chances to return.
const repetitions = 3

// confirm repeats a fault whose failure counts, unless another fault has confirmed the same defect. A program that has
// used up its whole patience has had its chance, unless it may have been a fork.
func (r *runner) confirm(ctx context.Context, l link) (*trial, error) {
	t, e, pace := r.test, l.entry, l.entry.pace
	first, err := r.firstTry(ctx, l)
	if isForked(ctx) && errors.As(err, new(judge.RaceError)) {
		first, err = r.confirmRace(ctx, e)
	}
	if err != nil {
		return nil, err
	}
	if pace == wait.Small && !first.Trial.Struck() {
		t.paces.passOn(e.fault)
	}
	hadItsChance := !isForked(ctx) && waitedOut(first, run.Patience(t.Scenario))
	if !first.Result.Fails() || hadItsChance || r.isConfirmed(first) {
		return first, nil
	}
	r.suspect(e)
	t.Progress(progress.Progress{Phase: progress.Suspected, Name: e.fault.Name, Description: first.Result.Described(), Finding: first.Result})
	return r.repeat(ctx, e, first)
}

// confirmRace takes a fault whose reference has lost work, perhaps as a fork. If real starts lose nothing, that loss still
// rules out SAFE.
func (r *runner) confirmRace(ctx context.Context, e *entry) (*trial, error) {
	unforked, err := r.try(withRealStarts(ctx), e, e.pace)
	if err != nil || unforked.Result.Fails() {
		return unforked, err
	}
	r.test.doubtForks(ctx)
	return notTried(e.fault, "a run without a fault has lost work once, but not when it was repeated without forks"), nil
}

// repeat returns the result of a fault that has failed once. A loop that counts its turns gets only one for each skip, so
// a loss is repeated in short skips.
func (r *runner) repeat(ctx context.Context, e *entry, first *trial) (*trial, error) {
	pace := e.pace.Careful()
	if first.Result.Outcome == evidence.Lost {
		pace = wait.Fine
	}
	var again []*trial
	for len(again) < repetitions {
		next, err := r.try(withRealStarts(ctx), e, pace)
		if r.test.isCutShort() { // the failure must not pass for a fault that was left out
			first.Finding = r.test.judge.Unconfirmed(first.Finding)
			return first, nil
		}
		if err != nil {
			return nil, err
		}
		isControl := len(again) == 1 && pace != wait.Fine && first.Result.Outcome == evidence.Lost
		if next.Result.Fails() && (!isControl || next.Result.Outcome != evidence.Lost) {
			if isForked(ctx) { // a fork may have failed in another way
				first = next
			}
			r.with(func() { r.confirmed = append(r.confirmed, defectOf(first)) })
			return first, nil
		}
		if again = append(again, next); isControl {
			pace = wait.Fine
		} else if len(again) == 1 && next.finishedLate {
			pace = e.pace.Careful()
		}
	}
	if needsShortSkips(again) {
		return again[0], nil
	}
	r.test.doubtForks(ctx)
	first.Finding = r.test.judge.Sporadic(first.Finding)
	return first, nil
}

// needsShortSkips reports whether the pace alone explains a loss: a timer has done the work in short skips both before and
// after a run that has lost it again in the usual ones.
func needsShortSkips(again []*trial) bool {
	return again[0].finishedLate && again[1].Result.Fails() && again[2].finishedLate
}

func waitedOut(t *trial, patience time.Duration) bool {
	c := t.got.History.Course
	return t.Trial.Stall != nil && c.Ended.Sub(c.Started) > patience
}

// suspect keeps further faults from beginning until a fault is done, if its failure would end the test. The processors
// then belong to the runs that decide.
func (r *runner) suspect(e *entry) {
	if e.known.Setup.Choice.FailFast {
		r.with(func() { r.suspects = append(r.suspects, e) })
	}
}

// awaitSuspects returns when a fault may begin.
func (r *runner) awaitSuspects() {
	var suspects []*entry
	r.with(func() { suspects = slices.Clone(r.suspects) })
	for _, suspect := range suspects {
		<-suspect.done
	}
}

// defect is what two failures must share for one to confirm the other.
type defect struct {
	cause, after string
	places       string // the places that differ
}

func defectOf(t *trial) defect {
	var places []string
	for _, m := range slices.Concat(t.Messages, t.Trial.Compared().Earlier, []history.Message{{Differences: t.Trial.Totals}}) {
		for _, d := range m.Differences {
			places = append(places, d.Place)
		}
	}
	slices.Sort(places)
	return defect{cause: t.Result.Cause, after: moment.General(t.Trial.After), places: fmt.Sprint(slices.Compact(places))}
}

func (r *runner) isConfirmed(t *trial) (confirmed bool) {
	r.with(func() { confirmed = slices.Contains(r.confirmed, defectOf(t)) })
	return confirmed
}

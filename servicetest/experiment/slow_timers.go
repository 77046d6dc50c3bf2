package experiment

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// errSlowTimer ends a test before its first fault, so that it can begin again with a longer horizon.
var errSlowTimer = errors.New("a timer writes after the horizon")

// findSlowTimers leaves out a job worker, whose horizon is a day already, and a program whose clock cannot skip.
func (t *Test) findSlowTimers(ctx context.Context, k run.Knowledge) (found run.SlowTimers, err error) {
	if k.Profile.Source.Jobs || !k.Waits.AllowsLongSkips() {
		return found, nil
	}
	_, err = t.pool.perform(ctx, task{perform: func(ctx context.Context, w run.World) (run.Recording, error) {
		return run.FindSlowTimers(ctx, w, k, &found)
	}})
	return found, err
}

// horizonFor returns a horizon in which a slow timer also fires after a restart.
func horizonFor(slow run.SlowTimers) time.Duration {
	return (slow.After + time.Minute).Truncate(time.Minute)
}

// needsLongerHorizon is false if the user has chosen the horizon, or if mqlab has done so already.
func (t *Test) needsLongerHorizon() bool {
	isChosen := t.Scenario.Test.Wait > 0 || t.known.Wait > 0
	return t.slow.After > 0 && !isChosen && horizonFor(t.slow) <= timing.LongestOwnHorizon
}

// surveyAgain forgets the survey, and repeats it with a horizon for the slow timer.
func (t *Test) surveyAgain(ctx context.Context) error {
	t.known = t.started
	t.known.Wait = horizonFor(t.slow)
	t.Sandbox.Say("late work", fmt.Sprintf("a slow timer writes to %s, so each run waits %.0f minutes",
		strings.Join(t.slow.Places, ", "), t.known.Wait.Minutes()))
	return t.keep(t.surveyProgram(ctx))
}

// slowTimerGaps returns the places whose work no fault has waited for.
func slowTimerGaps(slow run.SlowTimers) (gaps []history.Gap) {
	for _, place := range slow.Places {
		gaps = append(gaps, history.Gap{Place: place, Why: "a timer writes there only after the faults have been judged", Wait: horizonFor(slow)})
	}
	return gaps
}

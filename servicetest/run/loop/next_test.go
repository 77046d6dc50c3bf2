package loop

import (
	"testing"
	"time"

	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/timing"
)

func TestNext(t *testing.T) {
	inStep, minute := clock.Facts{InStep: true}, Skip(clock.Horizon, time.Minute)
	for name, c := range map[string]struct {
		state          State
		proposed, want Action
	}{
		"time skips at rest":             {State{Clock: inStep, Resting: true}, minute, minute},
		"a skip waits for rest":          {State{Clock: inStep}, minute, Action{verb: watch}},
		"and for a handshake":            {State{Clock: inStep, Restless: true, Handshaking: true}, minute, Sleep()},
		"but not for ever":               {State{Clock: inStep, Restless: true}, minute, minute},
		"unless it only saves time":      {State{Clock: inStep, Restless: true}, Hurry(clock.Horizon, time.Minute), Action{verb: watch}},
		"the policy may forbid it":       {State{Resting: true}, minute, Action{length: timing.LeastQuiet}},
		"a reaction comes before a stop": {State{Reacting: true}, Stop(), Action{verb: watch}},
		"the last skip is cut":           {State{Clock: inStep, Resting: true, Passed: time.Hour - time.Second}, minute, Skip(clock.Horizon, time.Second)},
		"the time runs out":              {State{Passed: time.Hour}, minute, Action{verb: stop, reason: Expired}},
		"a met goal beats the time":      {State{Passed: time.Hour}, Stop(), Stop()},
	} {
		if got := next(c.state, Goal{Within: time.Hour, Next: func(State) Action { return c.proposed }}); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

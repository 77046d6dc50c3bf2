package loop

import (
	"context"
	"time"

	"github.com/mqlab/mqlab/servicetest/run/clock"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Await runs a goal that needs no more than Next, and reports whether it was met within some real time. It leaves
// errors to the caller's next wait, because neither an ended context nor a dead broker goes away.
func (l *Loop) Await(ctx context.Context, why string, limit time.Duration, next func(State) Action) bool {
	result, _ := l.Run(ctx, Goal{Why: why, Limit: max(time.Nanosecond, limit), Next: next})
	return result.Reason == Met
}

// Until waits for a condition in real time, and reports whether it came true.
func (l *Loop) Until(ctx context.Context, why string, limit time.Duration, holds func() bool) bool {
	return l.Await(ctx, why, limit, func(State) Action { return StopIf(holds()) })
}

// Pause lets some real time pass.
func (l *Loop) Pause(ctx context.Context, why string, d time.Duration) {
	l.Await(ctx, why, d, func(State) Action { return Sleep() })
}

// StopIf stops if a goal is met, and sleeps otherwise.
func StopIf(met bool) Action {
	if met {
		return Stop()
	}
	return Sleep()
}

// Step makes a single skip for a program that is at rest or down, and waits for its reaction. In real time it only
// pauses for a moment.
func (l *Loop) Step(ctx context.Context, why string, p clock.Purpose, d time.Duration) error {
	_, err := l.Run(ctx, Goal{
		Why:      why,
		Patience: func(s State) time.Duration { return time.Duration(s.Skips) * timing.BusyHold },
		Next: func(s State) Action {
			switch {
			case s.Skips > 0:
				return Stop()
			case s.Clock.Skips(p):
				return Skip(p, d)
			}
			return StopIf(s.Elapsed > timing.ServersReact)
		},
	})
	return err
}

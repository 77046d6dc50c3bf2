package timing

import (
	"context"
	"time"
)

// Clock is the engine's only source of time.
type Clock interface {
	Now() time.Time
	After(d time.Duration) <-chan time.Time
	// AfterFunc calls f in another goroutine, unless stop is called first.
	AfterFunc(d time.Duration, f func()) (stop func() bool)
}

// System is the clock of package time.
type System struct{}

// Now is time.Now.
func (System) Now() time.Time { return time.Now() }

// After is time.After.
func (System) After(d time.Duration) <-chan time.Time { return time.After(d) }

// AfterFunc is time.AfterFunc.
func (System) AfterFunc(d time.Duration, f func()) func() bool { return time.AfterFunc(d, f).Stop }

// Since returns the time that has passed since t.
func Since(c Clock, t time.Time) time.Duration { return c.Now().Sub(t) }

// Pause waits for a tick.
func Pause(ctx context.Context, c Clock) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-c.After(Tick):
		return nil
	}
}

// Until waits for a condition and reports whether the condition came true in time.
func Until(ctx context.Context, c Clock, limit time.Duration, holds func() bool) bool {
	for end := c.Now().Add(limit); !holds(); {
		if c.Now().After(end) || Pause(ctx, c) != nil {
			return false
		}
	}
	return true
}

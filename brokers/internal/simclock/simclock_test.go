package simclock

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"
)

func TestTimersFireInOrderAndOnce(t *testing.T) {
	var c Clock
	var fired []string
	var beat func()
	beat = func() {
		fired = append(fired, "beat")
		c.AfterFunc(time.Hour, beat)
	}
	c.AfterFunc(3*time.Hour, func() { fired = append(fired, "late") })
	c.AfterFunc(2*time.Hour, func() { fired = append(fired, "stopped") }).Stop()
	c.AfterFunc(time.Hour, beat)
	c.Advance(24 * time.Hour)
	if !slices.Equal(fired, []string{"beat", "late"}) {
		t.Errorf("fired %v", fired)
	}
}

func TestRestOfADelayPassesInRealTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var c Clock
		began, fired := time.Now(), make(chan struct{})
		timer := c.AfterFunc(time.Minute, func() { close(fired) })
		c.Advance(50 * time.Second)
		left := timer.Left()
		<-fired
		if took := time.Since(began); took != 10*time.Second || left != took {
			t.Errorf("fired after %v, announced for %v", took, left)
		}
	})
}

func TestClockNeverGoesBack(t *testing.T) {
	for _, value := range []string{"", "soon", "-1s"} {
		if _, err := ParseSkip(value); err == nil {
			t.Errorf("%q is accepted", value)
		}
	}
}

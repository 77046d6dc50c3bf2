//go:build linux && (amd64 || arm64)

package tracer

import (
	"testing"

	"golang.org/x/sys/unix"
)

func TestCPUTimesCoverTheProgramAndItsTracer(t *testing.T) {
	r := ride(t, python(`import signal
print("started")
signal.pause()`))
	r.expect("started")
	l := r.clock.passengers()[0].(*loop)
	times := l.cpuTimes()
	for name, clock := range map[string]int32{"program": processClock(l.pid), "tracer": threadClock(l.tracer)} {
		if times[clock] == (unix.Timespec{}) {
			t.Errorf("the %s has used no CPU time", name)
		}
	}
}

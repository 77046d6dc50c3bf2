package experiment

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run/wait"
)

func faultOf(kind *fault.Kind, name string) plan.Fault {
	return plan.Fault{Injection: scenario.Injection{Name: name, Halt: scenario.Strike{How: string(kind.ID)}}}
}

func TestOneFaultOfEachHazardGetsSmallSkips(t *testing.T) {
	faults := []plan.Fault{
		faultOf(fault.Kill, "before COMMIT"), faultOf(fault.Kill, "before the ack"), faultOf(fault.Cut, "cut"),
		faultOf(fault.Kill, "on delivery"), faultOf(fault.Cut, "cut after the ack"),
	}
	for name, c := range map[string]struct {
		setup             history.Setup
		lastCrash, missed string
		want              []int
	}{
		"a whole test":           {lastCrash: "before the ack", want: []int{1, 2}},
		"a fault is not reached": {lastCrash: "before the ack", missed: "before the ack", want: []int{1, 2, 3}},
		"without the search":     {want: []int{0, 2}},
		"a saved lab":            {setup: history.Setup{Replay: true}, want: []int{0, 1, 2, 3, 4}},
	} {
		p := paces{lastCrash: c.lastCrash}
		var small []int
		for i, f := range faults {
			if p.choose(f, &c.setup) == wait.Small {
				small = append(small, i)
			}
			if f.Name == c.missed {
				p.passOn(f)
			}
		}
		if !slices.Equal(small, c.want) {
			t.Errorf("%s: the faults %v have small skips, want %v", name, small, c.want)
		}
	}
}

func TestTheEstimateIncludesTheReferences(t *testing.T) {
	single, batch := faultOf(fault.Kill, "single"), faultOf(fault.Kill, "batch")
	batch.Messages = 6
	now := time.Now()
	left := func(last plan.Fault, pendingReferences int) time.Duration {
		counts := tally{began: now.Add(-time.Minute), expected: []plan.Fault{single, last}, ended: []plan.Fault{single}}
		return counts.left(now, 1+pendingReferences, 1)
	}
	if known := left(single, 0); left(batch, 0) <= known || left(single, 1) <= known {
		t.Errorf("%s are left, %s with a new size, and %s with a running reference", known, left(batch, 0), left(single, 1))
	}
}

func TestTheEstimateIncludesTheFaultsThatFollowOthers(t *testing.T) {
	now, faults := time.Now(), make([]plan.Fault, 40)
	for i := range 20 {
		faults[i].Follows = "an error"
	}
	counts := tally{began: now.Add(-20 * time.Minute)}
	counts.expect(faults)
	counts.ended, counts.needed = faults[:20], 10
	if left := counts.left(now, 0, 0); left < 20*time.Minute || counts.planned() != 30 {
		t.Errorf("%s are left of %d faults, although all faults so far have needed a further one", left, counts.planned())
	}
	counts.needless = 10
	if left := counts.left(now, 0, 0); left > 15*time.Minute {
		t.Errorf("%s are left for 10 faults of a minute each", left)
	}
}

func TestWorldsGrowOnlyWhileTheProcessorsHaveRoom(t *testing.T) {
	stat := func(busy, idle int) string {
		return fmt.Sprintf("cpu  %d 0 0 %d 0 0\ncpu0 1\ncpu1 1\nintr 5\n", busy, idle)
	}
	for name, c := range map[string]struct {
		now   string
		cores int
		want  bool
	}{
		"half idle":         {stat(150, 150), 2, true},
		"busy":              {stat(195, 105), 2, false},
		"limited to a core": {stat(150, 150), 1, false},
		"without the file":  {"", 2, false},
	} {
		if got := processorsIn(c.now, c.cores).hadRoomSince(processorsIn(stat(100, 100), c.cores)); got != c.want {
			t.Errorf("%s: there is room: %t", name, got)
		}
	}
}

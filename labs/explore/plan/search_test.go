package plan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

func logLines(n int) moment.Line {
	return slices.Repeat(moment.Line{{Verb: "write", Target: "debug.log", Text: "field 1"}}, n)
}

func TestAGapAmong300WritesCostsFiveCrashes(t *testing.T) {
	t.Parallel()
	steps := slices.Concat(logLines(170), moment.Line{{Verb: "create", Target: "seen/1"}, {Verb: "create", Target: "done/1"}}, logLines(128), moment.Line{{Verb: moment.Ack}})
	if got, want := slices.Sorted(slices.Values(turningPoints(steps))), []int{0, 170, 171, 172, 300}; !slices.Equal(got, want) {
		t.Errorf("the turning points are %v, want %v", got, want)
	}
}

func TestRareWritesComeBeforeTheLimit(t *testing.T) {
	t.Parallel()
	var steps moment.Line
	for i := range 200 {
		steps = append(steps, moment.Moment{Verb: "write", Target: "debug.log", Text: strings.Repeat("x", i+1)})
	}
	steps[150] = moment.Moment{Verb: "create", Target: "seen/1"}
	points, skipped := limit(history.Choice{}, turningPoints(steps), timing.MostPoints)
	if !slices.Contains(points, 151) || skipped != 200-timing.MostPoints {
		t.Errorf("tried %v, skipped %d", points, skipped)
	}
}

func TestBisectFindsAGapOfOneMoment(t *testing.T) {
	t.Parallel()
	for gap := 1; gap < 300; gap++ {
		found := false
		_, err := bisect([]int{0, 300}, timing.MostHalvings, func(i int) (string, error) {
			found = found || i == gap
			return fmt.Sprint(cmp.Compare(i, gap)), nil
		})
		if err != nil || !found {
			t.Errorf("the gap at %d was missed (%v)", gap, err)
		}
	}
}

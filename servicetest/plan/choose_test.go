package plan

import (
	"cmp"
	"fmt"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/timing"
)

func TestBisectFindsAGapOfOneMoment(t *testing.T) {
	t.Parallel()
	for gap := 1; gap < 300; gap++ {
		found := false
		_, err := Bisect([]int{0, 300}, timing.MostHalvings, func(i int) (string, error) {
			found = found || i == gap
			return fmt.Sprint(cmp.Compare(i, gap)), nil
		})
		if err != nil || !found {
			t.Errorf("the gap at %d was missed (%v)", gap, err)
		}
	}
}

func TestExecStandsForAnUnusualRedisCommand(t *testing.T) {
	queued := moment.Moment{Verb: moment.Send, Text: "LPUSH queue", Undoable: true}
	exec := moment.Moment{Verb: moment.Send, Text: "EXEC"}
	points := Unusual(moment.Line{queued, exec, exec}, 0, nil, map[string]int{exec.Aim(): 2}, units.Habitual(nil))
	if !slices.Equal(points, []int{1}) {
		t.Errorf("the points are %v, want only the first EXEC", points)
	}
}

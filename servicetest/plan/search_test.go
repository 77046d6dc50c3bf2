package plan

import (
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

func logLines(n int) moment.Line {
	return slices.Repeat(moment.Line{{Verb: "write", Target: "debug.log", Text: "field 1"}}, n)
}

func TestAGapAmong300WritesCostsFiveCrashes(t *testing.T) {
	t.Parallel()
	steps := slices.Concat(logLines(170), moment.Line{{Verb: "create", Target: "seen/1"}, {Verb: "create", Target: "done/1"}}, logLines(128), moment.Line{{Verb: moment.Ack}})
	if got, want := slices.Sorted(slices.Values(TurningPoints(steps))), []int{0, 170, 171, 172, 300}; !slices.Equal(got, want) {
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
	points, skipped := limit(history.Choice{}, TurningPoints(steps), timing.MostPoints)
	if !slices.Contains(points, 151) || skipped != 200-timing.MostPoints {
		t.Errorf("tried %v, skipped %d", points, skipped)
	}
}

// Sidekiq's heartbeat names the running job, and may fall into the single job but not into the batch.
func TestHeartbeatDoesNotHideTheRecoveryOfAQueue(t *testing.T) {
	job := []string{"1001"}
	toQueue := func(text string) moment.Moment {
		return moment.Moment{Verb: moment.Send, Target: "redis:6379", Text: text, Numbers: job}
	}
	delivery := moment.Moment{Verb: moment.Delivery, Numbers: job}
	work, finish := moment.Moment{Verb: "create", Target: "done/1001", Numbers: job}, toQueue("lrem working")
	p := &history.Profile{
		One:  moment.Line{delivery, work, toQueue("hset workers"), finish},
		Many: moment.Line{delivery, work, finish},
	}
	p.Source.Jobs, p.Jobs.Server = true, "redis:6379"
	recovery := Recovery{Point: 1, Line: moment.Line{delivery, toQueue("lpush queue"), work, finish}}
	faults, _ := SecondKills(p, []moment.Line{nil}, []Recovery{recovery})
	if len(faults) != 1 || faults[0].Then.Before != "lpush queue" {
		t.Errorf("the second kills are %+v, want one before lpush", faults)
	}
}

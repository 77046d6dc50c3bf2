package clock

import (
	"slices"
	"testing"
)

func TestChoose(t *testing.T) {
	purposes := []Purpose{NextTimer, Shortcut, Retry, Outage, Horizon}
	const none, timers, both = RealTime, TimersAlone, BothClocks
	for name, c := range map[string]struct {
		facts Facts
		want  []Mode
	}{
		"no clock moves":               {Facts{}, []Mode{none, none, none, none, none}},
		"all clocks skip":              {Facts{TimersMove: true, WallMoves: true, InStep: true}, []Mode{timers, both, both, both, both}},
		"a skip has endangered data":   {Facts{TimersMove: true, SlowTimer: true}, []Mode{timers, none, none, none, none}},
		"the user's database":          {Facts{WallMoves: true}, []Mode{none, none, both, both, both}},
		"that database under TLS":      {Facts{WallMoves: true, Opaque: true}, []Mode{none, none, none, both, both}},
		"a lease in that database":     {Facts{WallMoves: true, Expiring: true, Leased: true}, []Mode{none, none, none, none, both}},
		"a worker on mqlab's queue":    {Facts{TimersMove: true, WallMoves: true, Worker: true, InStep: true}, []Mode{none, both, both, both, both}},
		"a worker on the user's queue": {Facts{TimersMove: true, WallMoves: true, Worker: true}, []Mode{none, none, none, none, none}},
	} {
		var got []Mode
		for _, p := range purposes {
			got = append(got, c.facts.Choose(p))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the modes are %v, want %v", name, got, c.want)
		}
	}
}

func TestBrokerKeepsItsRetriesWhileALeaseRunsInRealTime(t *testing.T) {
	for _, leased := range []bool{false, true} {
		f := Facts{WallMoves: true, OwnBroker: true, Leased: leased}
		if moves := f.MovesBroker(Horizon); moves == leased {
			t.Errorf("leased = %t, and MovesBroker = %t", leased, moves)
		}
	}
}

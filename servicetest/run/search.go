package run

import (
	"fmt"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run/inject"
)

// This file has what the crashes of the search tell about further faults.

// Searched is what the crashes of the search and a large sample have shown.
type Searched struct {
	Starts, Rewrites []moment.Line   // the changes of each complete start, and those about earlier messages
	Recoveries       []plan.Recovery // from the harmless crashes
	Sample           moment.Line
	Messages         int // of the sample
}

// Searched returns what the starts and the crashes so far have shown, without a sample.
func (r *running) Searched() (s Searched) {
	r.Ledger.With(func(records *ledger.Records) {
		for _, i := range records.Instances {
			s.Rewrites = append(s.Rewrites, i.Rewrites)
			if i.Subscriptions > 0 {
				s.Starts = append(s.Starts, i.Startup)
			}
		}
		for _, t := range records.Trials {
			restarted := t.Point > 0 && t.Timeline.Restart > 0
			if restarted && r.Prober.Work().Done([]*ledger.Trial{t}) {
				s.Recoveries = append(s.Recoveries, r.recoveryOf(t, records.Instances[t.Timeline.Restart-1]))
			}
		}
	})
	return s
}

func (r *running) recoveryOf(t *ledger.Trial, next *ledger.Instance) plan.Recovery {
	followUps := ledger.Numbers(t.Messages[t.Fed+1:])
	line := slices.DeleteFunc(units.Without(t.Recovery, followUps), func(m moment.Moment) bool { return m.Instance != next.ID })
	return plan.Recovery{
		Fault:    plan.Fault{Injection: t.Fault, WarmUp: t.Fault.Halt.Nth > 1 || t.Fault.Halt.Size > 0},
		Line:     r.Profiler.WithoutPeriodicJobs(line),
		Point:    t.Point,
		Starting: len(next.Startup),
	}
}

// Class describes the result of a crash: the probes right after the crash and after the
// recovery, and the files and servers that the next instance changed for the redelivery.
func (r *running) Class(result inject.Result) string {
	return ledger.Locked(r.Ledger, func() string {
		t := result.Trial
		if !t.Struck() {
			return ""
		}
		changed := map[string]bool{}
		for _, m := range t.Recovery[t.Recovery.Arrival()+1:].Steps() {
			changed[m.Object()] = true
		}
		return fmt.Sprint(result.Left, r.Prober.Times(t.Messages[t.Fed]), slices.Sorted(maps.Keys(changed)))
	})
}

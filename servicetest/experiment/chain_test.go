package experiment

import (
	"fmt"
	"maps"
	"sync/atomic"
	"testing"
	"time"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/judge"
	"github.com/mqlab/mqlab/servicetest/run/runtest"
	"github.com/mqlab/mqlab/servicetest/timing"
	"github.com/mqlab/mqlab/servicetest/verdict"
)

// sellsOut takes one of a few items for each delivery of an order that it has already marked. Once they are gone, a
// repetition leaves no trace.
func sellsOut(p *runtest.Process, id string) {
	const stock = 9
	p.Store("done", id)
	if sold := len(p.World.Rows("sold")); sold < stock {
		p.Insert("sold", fmt.Sprint("item ", sold))
	}
	p.Ack()
}

// forgetsWhenBusy loses a redelivered order only amid others, so the first faults find nothing.
func forgetsWhenBusy(p *runtest.Process, id string) {
	waiting := 0
	if p.World.Locked(func() { waiting = len(p.World.Queue) }); waiting < 2 || p.InHand.Redelivered == "" {
		p.Store("done", id)
	}
	p.Ack()
}

func outcomes(h *history.History) map[string]evidence.Outcome {
	all := map[string]evidence.Outcome{}
	for _, f := range verdict.Findings(h) {
		all[f.Fault] = f.Outcome
	}
	return all
}

func TestChainsChangeNoResult(t *testing.T) {
	for name, c := range map[string]struct {
		handle func(*runtest.Process, string)
		saves  bool
	}{
		"right":          {runtest.StoreThenAck, true},
		"loses":          {runtest.MarkThenWork, false},
		"repeats":        {runtest.InsertThenAck, false},
		"sells out":      {sellsOut, false},
		"loses in crowd": {forgetsWhenBusy, false},
	} {
		t.Run(name, func(t *testing.T) {
			withProgram(t, c.handle, func(t *testing.T, f *fakeTest) {
				f.Setup.Choice.Parallel = 1
				single := newFakeTest(f.fakeSandbox)
				single.Archive = judge.NewArchive()
				with, without := f.history(t), single.history(t)
				if got, want := outcomes(with), outcomes(without); !maps.Equal(got, want) {
					t.Errorf("the outcomes are\n%v, and without chains\n%v", got, want)
				}
				const waste = 4 // the reference of chains, and a fault of each hazard
				if got, want := with.Course.Starts, without.Course.Starts; got > want+waste || c.saves && got >= want {
					t.Errorf("there are %d starts, and %d without chains", got, want)
				}
			})
		})
	}
}

func TestTheReferenceOfChainsCostsLessThanTheySave(t *testing.T) {
	for _, c := range []struct {
		start, sending time.Duration
		supply, want   int
	}{
		{0, time.Millisecond, 0, 60},
		{4 * time.Second, 100 * time.Millisecond, 0, 60},
		{time.Second, 500 * time.Millisecond, 0, 30},
		{300 * time.Millisecond, 500 * time.Millisecond, 0, 0},
		{time.Second, time.Millisecond, 20, 20},
		{time.Second, time.Millisecond, 1, 0},
	} {
		if got := chainLength(30, c.start, c.sending, c.supply); got != c.want {
			t.Errorf("%+v: got %d", c, got)
		}
	}
}

func TestAStuckProgramCostsItsPatienceOnlyOnce(t *testing.T) {
	var stuck atomic.Int32
	hangsWhenBusy := func(p *runtest.Process, id string) {
		waiting := 0
		if p.World.Locked(func() { waiting = len(p.World.Queue) }); waiting >= 2 && p.InHand.Redelivered != "" {
			stuck.Add(1)
			p.Sleep(24 * time.Hour)
		}
		runtest.StoreThenAck(p, id)
	}
	withProgram(t, hangsWhenBusy, func(t *testing.T, f *fakeTest) {
		f.Setup.Choice.Parallel = 1
		f.Setup.Choice.Skip = append(f.Setup.Choice.Skip, fault.Shutdown, fault.Connection)
		single := newFakeTest(f.fakeSandbox)
		single.Archive = judge.NewArchive()
		without := single.history(t)
		stuckWithout := stuck.Swap(0)
		with := f.history(t)
		if len(failures(with)) == 0 || stuck.Load() <= stuckWithout {
			t.Fatalf("no chain has got stuck; the failures are %v", failures(with))
		}
		took := func(h *history.History) time.Duration { return h.Course.Ended.Sub(h.Course.Started) }
		if extra := took(with) - took(without); extra > timing.DefaultPatience/2 {
			t.Errorf("the chains have added %s to %s", extra, took(without))
		}
	})
}

func TestAChainGoesOnAfterItsFirstFaultWasRepeatedWithShorterSkips(t *testing.T) {
	var ended atomic.Bool
	endsLongAfterARedelivery := func(p *runtest.Process, id string) {
		if p.InHand.Redelivered != "" {
			p.World.Clock.Every(5*time.Minute, func(p *runtest.Process) {
				ended.Store(true)
				p.Kill()
			})(p)
		}
		p.Store("seen", id)
		runtest.StoreThenAck(p, id)
	}
	withProgram(t, endsLongAfterARedelivery, func(t *testing.T, f *fakeTest) {
		if h := f.history(t); len(failures(h)) > 0 || !ended.Load() {
			t.Errorf("the failures are %v; the program has ended: %t", failures(h), ended.Load())
		}
	})
}

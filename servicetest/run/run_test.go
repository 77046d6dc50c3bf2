package run_test

import (
	"bytes"
	"encoding/gob"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/plan"
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/runtest"
	"github.com/mqlab/mqlab/servicetest/run/wait"
)

const first = 500000001

// surveyed calls a test in fake time, with the world of a program and what a survey has learned there.
func surveyed(t *testing.T, handle func(*runtest.Process, string), test func(*testing.T, run.World, run.Knowledge)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := &runtest.Private{
			Program:  &runtest.World{Handle: handle},
			Scenario: &scenario.Scenario{Message: "order-{n}", Test: &scenario.Test{Probe: string(scenario.ProbeState)}},
		}
		k, _, err := run.FirstStart(t.Context(), w, run.Knowledge{First: first})
		if err == nil {
			k, _, err = run.Survey(t.Context(), w, k)
		}
		if err == nil {
			k, _, err = run.Measure(t.Context(), w, k, wait.Usual)
		}
		if err != nil {
			t.Fatal(err)
		}
		test(t, w, k)
	})
}

func play(t *testing.T, w run.World, k run.Knowledge, s run.Script) run.Recording {
	t.Helper()
	r, err := run.Run(t.Context(), w, k, s)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func message(i int) run.Message { return run.Message{Number: fmt.Sprint(first + i)} }

// rowsAtLooks returns how many rows the table "done" has at each look.
func rowsAtLooks(r run.Recording) (counts []int) {
	for _, look := range r.Looks {
		counts = append(counts, len(look.Tables[compare.TableID{Name: "done"}].After))
	}
	return counts
}

func crashBeforeTheAck(t *testing.T, k run.Knowledge) plan.Fault {
	t.Helper()
	certain, possible := plan.Crashes(&k.Profile, history.Choice{})
	for _, f := range append(certain, possible...) {
		if f.Name == "before the ack" {
			return f
		}
	}
	t.Fatal("no crash before the ack is planned")
	return plan.Fault{}
}

func TestEachEpisodeEndsWithALook(t *testing.T) {
	surveyed(t, runtest.StoreThenAck, func(t *testing.T, w run.World, k run.Knowledge) {
		s := run.Script{Episodes: []run.Episode{
			{Messages: []run.Message{message(0), message(1)}},
			{Messages: []run.Message{message(2)}, Restart: true},
		}}
		r := play(t, w, k, s)
		if got := rowsAtLooks(r); !slices.Equal(got, []int{2, 3}) {
			t.Errorf("the looks show %v rows", got)
		}
		if starts := r.History.Course.Starts; starts != 2 {
			t.Errorf("the program has had %d starts", starts)
		}
	})
}

func TestAReferenceIsTheScriptWithoutItsFault(t *testing.T) {
	surveyed(t, runtest.InsertThenAck, func(t *testing.T, w run.World, k run.Knowledge) {
		crash := crashBeforeTheAck(t, k)
		got := play(t, w, k, run.Script{Episodes: []run.Episode{
			{Messages: []run.Message{message(0)}},
			{Messages: []run.Message{message(1)}, Fault: &crash},
		}})
		reference := play(t, w, k, got.WithoutFaults())
		if with, without := rowsAtLooks(got), rowsAtLooks(reference); !slices.Equal(with, []int{1, 5}) || !slices.Equal(without, []int{1, 4}) {
			t.Errorf("the looks show %v rows with the fault, and %v without it", with, without)
		}
	})
}

func TestTheRecoveredInstanceTakesTheNextFault(t *testing.T) {
	surveyed(t, runtest.StoreThenAck, func(t *testing.T, w run.World, k run.Knowledge) {
		crash := crashBeforeTheAck(t, k)
		got, err := run.Chain(t.Context(), w, k, run.Injecting(crash, k, 0), func(sofar run.Recording) (*plan.Fault, wait.Pace) {
			if len(sofar.Looks) == 3 {
				return nil, 0
			}
			return &crash, wait.Usual
		})
		if rows := rowsAtLooks(got); err != nil || !slices.Equal(rows, []int{3, 6, 9}) || got.History.Course.Starts != 4 {
			t.Fatalf("the looks show %v rows after %d starts: %v", rows, got.History.Course.Starts, err)
		}
		if last := got.LastEpisode(); len(last.Sent) != 3 || len(last.History.Trials) != 2 || !last.History.Trials[1].Struck() {
			t.Errorf("the last episode has the messages %+v, and the trials %+v", last.Sent, last.History.Trials)
		}
	})
}

func TestSavedKnowledgeServesAnotherRun(t *testing.T) {
	surveyed(t, runtest.InsertThenAck, func(t *testing.T, w run.World, k run.Knowledge) {
		var loaded run.Knowledge
		var file bytes.Buffer
		if err := errors.Join(gob.NewEncoder(&file).Encode(k), gob.NewDecoder(&file).Decode(&loaded)); err != nil {
			t.Fatal(err)
		}
		r := play(t, w, loaded, run.Injecting(crashBeforeTheAck(t, loaded), loaded, 0))
		if got := rowsAtLooks(r); !slices.Equal(got, []int{4}) {
			t.Errorf("the look shows %v rows", got)
		}
	})
}

func TestAProgramThatStallsWithoutAFaultIsUnsteady(t *testing.T) {
	stallsAtTheLast := func(p *runtest.Process, id string) {
		if !strings.HasSuffix(id, message(99).Number) {
			runtest.StoreThenAck(p, id)
			return
		}
		<-p.Ctx.Done()
	}
	surveyed(t, stallsAtTheLast, func(t *testing.T, w run.World, k run.Knowledge) {
		r, err := run.Run(t.Context(), w, k, run.Sending(message(99)))
		if !errors.As(err, new(run.UnsteadyError)) || r.End() != nil {
			t.Errorf("the run has the error %v and the end %v", err, r.End())
		}
	})
}

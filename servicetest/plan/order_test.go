package plan

import (
	"slices"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

func oneOfEachKind() (faults []Fault) {
	for _, kind := range fault.Kinds() {
		faults = append(faults, Fault{Injection: of(kind, string(kind.ID))})
	}
	return faults
}

func TestNamesakesKeepTheirTurns(t *testing.T) {
	t.Parallel()
	if got := Movable(&history.Profile{}, history.Choice{}, slices.Repeat(oneOfEachKind(), 2)); len(got) > 0 {
		t.Errorf("%q would stand in for another fault of that name", got[0].Name)
	}
}

func TestEachFaultIsInOnePart(t *testing.T) {
	t.Parallel()
	for count := 1; count < 20; count++ {
		for _, f := range append(oneOfEachKind(), Fault{Point: 1}, Fault{basic: true}) {
			var owners []history.Part
			for i := range count {
				if part := (history.Part{Index: i + 1, Count: count}); f.In(part) {
					owners = append(owners, part)
				}
			}
			if len(owners) != 1 || f.Halt.Kind() == fault.KillTwin && !Searches(owners[0]) {
				t.Errorf("%q is in the parts %v of %d", f.Name, owners, count)
			}
		}
	}
}

func TestErrorAndRaceLeavesOutWhatLasts(t *testing.T) {
	var faults []Fault
	for _, kind := range []*fault.Kind{fault.Kill, fault.LongOutage, fault.Pause, fault.Scale, fault.FailWrite, fault.Twin, fault.LoseAnswer} {
		faults = append(faults, Fault{Injection: of(kind, string(kind.ID))})
	}
	if got := ErrorAndRace(faults); len(got) != 2 || got[0].Halt.Kind() != fault.FailWrite || got[1].Halt.Kind() != fault.Scale {
		t.Errorf("got %+v", got)
	}
}

func TestAMistakeIsTriedAtTheOtherSteps(t *testing.T) {
	t.Parallel()
	named := func(kind *fault.Kind, name string) Fault { return Fault{Injection: of(kind, name)} }
	failed := []Fault{named(fault.FailWrite, "error at A"), named(fault.Kill, "before A")}
	all := []Fault{named(fault.Kill, "before B"), named(fault.Pause, "frozen before B"), named(fault.FailWrite, "error at B")}
	if got := AtOtherSteps(all, failed); len(got) != 1 || got[0].Name != "error at B" {
		t.Errorf("got %+v", got)
	}
}

// mqlab does not see a read of the file, which may come after the program's other writes.
func TestTheFirstWriteToEachFileMayFollowACheck(t *testing.T) {
	t.Parallel()
	write := func(file string) moment.Moment { return moment.Moment{Verb: "write", Target: file, Thread: 1} }
	if _, points := MayFollowChecks(moment.Line{write("seen"), write("ledger"), write("seen")}); !slices.Equal(points, []int{0, 1}) {
		t.Errorf("got %v", points)
	}
}

package plan

import (
	"slices"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

func TestAmidIgnoresWorkThatOnlyTheFirstMessageCauses(t *testing.T) {
	one := moment.Line{{Verb: "write", Target: "ledger"}, {Verb: moment.Ack}}
	unpacking := slices.Repeat(moment.Line{{Verb: "write", Target: "library.so"}}, 30)
	p := &history.Profile{One: one, Many: slices.Concat(unpacking, slices.Repeat(one, timing.Several))}
	if got, want := amid(p).String(), "kill before write (no. 3)"; got != want {
		t.Errorf("the place is %q, want %q", got, want)
	}
}

// Users' files hold these names.
func TestReleasedNames(t *testing.T) {
	one := moment.Line{{Verb: moment.Delivery}, {Verb: moment.Publish, Target: "events"},
		{Verb: "write", Target: "ledger", Thread: 2, Worker: 2}, {Verb: moment.Ack}}
	p := &history.Profile{
		Source:  history.Traits{Retains: true, DetachedAcks: true, Commits: true, NewGroups: true},
		Rhythm:  history.Rhythm{Waits: true},
		Process: history.Process{Graceful: true, Forks: true},
		One:     one,
		Many:    slices.Repeat(one, timing.Several),
	}
	c := history.Choice{All: true, FailWrites: true}
	workers, _ := AtWrites(p, c, fault.KillWorker)
	errors, _ := Errors(p, c)
	instances, _ := Instances(p, c, nil)
	last := Last(p, &history.Setup{Choice: c})
	var got []string
	for _, f := range slices.Concat(First(p), workers, errors, instances, last, AtStartUp([]moment.Line{one[2:3]})) {
		got = append(got, f.Name)
	}
	want := []string{
		"six messages, before the first ack", "six messages, after the first ack",
		"six messages, at a write after its ack", "SIGTERM in the longest pause", "SIGTERM in the handler",
		"SIGTERM to all processes", "SIGTERM amid six messages", "amid six messages",
		"connection cut", "connection cut after the ack",
		"worker killed before write ledger", "six messages, worker killed before write ledger",
		"error at write ledger", "six messages, error at write ledger",
		"SIGTERM before the ack", "at the first of 5", "at the middle of 5", "at the last of 5",
		"frozen, taken for dead", "broker restarted", "two at once", "all of it once more",
		"after the ack", "a new instance, six messages, after the first ack", "a slow publish, after the ack",
		"steady traffic, after the ack", "steady traffic, after the ack (no. 2)", "on delivery",
		"a new group, error at its first write", "a new group, before its first commit",
		"at start-up, before write ledger",
	}
	for _, name := range want {
		if !slices.Contains(got, name) {
			t.Errorf("the faults %q lack %q", got, name)
		}
	}
}

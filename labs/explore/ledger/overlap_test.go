package ledger

import (
	"testing"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

func TestBacklogDoesNotSlowAStart(t *testing.T) {
	o, write := overlap{slowdown: time.Second}, moment.Moment{Verb: "write", Target: "library.so"}
	if o.slows(write, &Instance{}) || !o.slows(write, &Instance{Subscriptions: 1}) {
		t.Error("only the writes of an instance that has subscribed may be delayed")
	}
}

// running is a process that never ends.
type running struct{ launch.Process }

func (running) Done() <-chan struct{} { return nil }

func TestLockstepAwaitsNoDeliveryBeyondThePrefetch(t *testing.T) {
	began := time.Now()
	held, other := &Instance{}, &Instance{Process: running{}}
	other.desk.take(&Message{}, began.Add(-time.Millisecond))
	for prefetch, want := range map[int]bool{0: false, 1: true, 2: false} {
		var p history.Profile
		p.Subscription.Prefetch = prefetch
		s := lockstep{Lockstep: timing.LockstepOf(&p, 0, false), pair: [2]*Instance{held, other}, began: began}
		if got := s.underWay(held); got != want {
			t.Errorf("with a prefetch of %d and an earlier message, underWay is %t", prefetch, got)
		}
	}
}

func TestRolledBackStatementIsNotTheLastWrite(t *testing.T) {
	d := desk{pending: []*Message{{Message: history.Message{Number: "7"}}}}
	d.done(moment.Moment{Verb: moment.Send, Text: "COMMIT"}, true)
	d.done(moment.Moment{Verb: moment.Send, Text: "UPDATE account", Undoable: true}, true)
	if w := d.pending[0].Work; d.last != "COMMIT" || w.Change() != history.AsCommit {
		t.Errorf("the last write is %q, and the message has %+v", d.last, w)
	}
}

func TestSuccessorOfAReadLogMatters(t *testing.T) {
	l := New(Config{Probed: func(string) bool { return false }}, nil)
	l.Watcher(nil).Reading("db/000017.log")
	if !l.records.Matters("db/000018.log") || l.records.Matters("app.log") {
		t.Error("only a log like the one that was read must matter")
	}
}

package wire

import (
	"context"
	"slices"
	"testing"
)

// instance is a program's instance that fetches partition 0 of a topic.
type instance struct {
	Reader
	ctx   context.Context
	ended bool
}

var first = Partition{"orders", "0"}

func newInstance(t *testing.T, x *Proxy, o *Offsets) *instance {
	i, e := &instance{}, x.Entrance(nil)
	e.Follow(func() bool { return i.ended })
	i.ctx = context.WithValue(t.Context(), callerKey{}, Caller{x, e, x.forsaken.Load()})
	i.Reader = o.Of(i.ctx)
	return i
}

func (i *instance) fetch(from, to int64) (ds []*Delivery) {
	i.Ask(Position{first, from})
	for offset := from; offset < to; offset++ {
		ds = append(ds, &Delivery{At: Position{first, offset}})
	}
	_ = i.Deliver(i.ctx, Unwatched{}, ds, Position{first, to})
	return ds
}

func (i *instance) commit(to int64) []*Delivery {
	ds := i.Below(Position{first, to})
	i.Commit(ds)
	return ds
}

func TestPartitionMoves(t *testing.T) {
	x, o := &Proxy{}, &Offsets{}
	a, b := newInstance(t, x, o), newInstance(t, x, o)
	reaches := func(want int64) {
		t.Helper()
		if _, got := o.Read("orders"); got != want {
			t.Errorf("the program has reached %d, want %d", got, want)
		}
	}
	ofA := a.fetch(0, 3)
	a.Assign(first, false)
	reaches(0)
	ofB := b.fetch(0, 2)
	reaches(2)
	if !slices.Equal(b.commit(2), ofB) || b.commit(2) != nil || !slices.Equal(a.commit(3), ofA) || o.Uncommitted() {
		t.Error("each instance must acknowledge its own deliveries, once")
	}
	a.ended = true
	o.bury()
	reaches(2)
	late := b.fetch(2, 4)
	x.Forsake()
	o.bury()
	reaches(0)
	ofC := newInstance(t, x, o)
	taken := ofC.fetch(2, 4)
	if !slices.Equal(b.commit(4), late) || !slices.Equal(ofC.commit(4), taken) {
		t.Error("a woken instance must not acknowledge the deliveries of its successor")
	}
	if b.fetch(3, 4); ofC.commit(4) != nil {
		t.Error("a message that an instance has committed is not acknowledged again for a stale fetch of another")
	}
}

// In a fetch session, the owner does not name its position again after the other instance has ended.
func TestEvictedInstanceDoesNotDisplaceTheOwner(t *testing.T) {
	x, o := &Proxy{}, &Offsets{}
	evicted, owner := newInstance(t, x, o), newInstance(t, x, o)
	evicted.Assign(first, true)
	evicted.fetch(0, 2)
	owner.Assign(first, true)
	owner.fetch(0, 3)
	evicted.fetch(2, 2)
	evicted.ended = true
	if o.bury(); o.Progress("orders", "")[0].Reached != 3 {
		t.Errorf("the progress is %+v, want the owner's position", o.Progress("orders", ""))
	}
}

// The members of a group learn their partitions in any order.
func TestPartitionIsRegainedBeforeItIsGivenUp(t *testing.T) {
	x, o := &Proxy{}, &Offsets{}
	a, b := newInstance(t, x, o), newInstance(t, x, o)
	a.Assign(first, true)
	a.fetch(0, 2)
	a.Assign(first, false)
	b.Assign(first, true)
	b.fetch(2, 2)
	a.Assign(first, true)
	if b.Assign(first, false); !a.Reads(first) {
		t.Error("the owner does not read its partition")
	}
}

func TestStallWithoutAProxy(t *testing.T) { Stall(t.Context())() }

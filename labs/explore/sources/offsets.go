package sources

import (
	"context"
	"fmt"

	"github.com/mqlab/mqlab/labs/history"
)

// offsets is a topic whose readers acknowledge by committing an offset.
type offsets struct{ topic }

func (o *offsets) Traits() history.Traits {
	t := o.traits()
	t.Gone, t.Commits, t.NewGroups = history.PassedOver, true, o.Protocol.HideCommits != nil
	return t
}

// Pending compares the end of the topic with the program's position. A group's lag would not do,
// because a program may keep its offsets elsewhere.
func (o *offsets) Pending(ctx context.Context) (Pending, error) {
	state, err := o.state(ctx)
	if err != nil {
		return Pending{}, err
	}
	end := state.Figures["end"]
	if end == nil {
		return Pending{}, fmt.Errorf("ask the broker about %s: the answer lacks the end of the topic", o.dest.Name())
	}
	_, reached := o.Protocol.Offsets.Read(o.dest.Name())
	return o.pending(*end - reached), nil
}

func (o *offsets) FromLatest() bool {
	return o.Protocol.Offsets.AskedLast.Load() && !o.Protocol.Offsets.AskedFirst.Load()
}

func (o *offsets) Overshot() bool { return o.Protocol.Offsets.Overshot.Load() }

func (*offsets) Partitions() (used, all int) { return 1, 1 }

func (o *offsets) LookNew(on bool) {
	name := ""
	if on {
		name = o.dest.Name()
	}
	o.Protocol.HideCommits(name)
}

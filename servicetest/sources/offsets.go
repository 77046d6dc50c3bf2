package sources

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/servicetest/history"
)

// offsets is a topic whose readers acknowledge by committing an offset.
type offsets struct {
	topic
	ends []int64 // of the partitions, at the latest question
	sent bool    // the test has sent a message
}

func (o *offsets) Traits() history.Traits {
	t := o.traits()
	t.Gone, t.Commits, t.NewGroups = history.PassedOver, true, o.Protocol.HideCommits != nil
	t.Coordinated = o.Protocol.Coordinated
	return t
}

func (o *offsets) Prepare(ctx context.Context) error {
	if err := o.topic.Prepare(ctx); err != nil {
		return err
	}
	return o.measure(ctx)
}

// measure asks for the ends of the partitions. Before the first message, a program that fetches
// beyond an end has its offsets from an earlier broker.
func (o *offsets) measure(ctx context.Context) error {
	progress := o.progress()
	ends, err := o.endsOf(ctx, o.dest)
	if err != nil {
		return err
	}
	o.ends = ends
	if o.sent {
		return nil
	}
	for partition, end := range o.ends {
		if first := progress[partition].First; first > end {
			return history.Obstacle{Err: fmt.Errorf("the program reads partition %d of %s from offset %d, but the "+
				"partition ends at %d; clear the stored offsets, or keep the broker with `mqlab broker up`",
				partition, o.dest.Name(), first, end)}
		}
	}
	return nil
}

func (o *offsets) endsOf(ctx context.Context, topic brokers.Destination) (ends []int64, err error) {
	err = o.ask(ctx, func(ctx context.Context, inspector brokers.Inspector) (err error) {
		measurer, ok := inspector.(brokers.Measurer)
		if !ok {
			return errors.New("the driver cannot list the partitions")
		}
		ends, err = measurer.Ends(ctx, topic)
		return err
	})
	return ends, err
}

func (o *offsets) progress() map[int]wire.Progress {
	return o.Protocol.Offsets.Progress(o.dest.Name(), o.dest.Readers())
}

// used returns the partitions that get the test's messages: those that the program has ever read.
func (o *offsets) used() []int {
	read := slices.Sorted(maps.Keys(o.progress()))
	read = slices.DeleteFunc(read, func(partition int) bool { return partition >= len(o.ends) })
	if len(read) > 0 {
		return read
	}
	for partition := range max(1, len(o.ends)) {
		read = append(read, partition)
	}
	return read
}

func (o *offsets) Partitions() (used, all int) { return len(o.used()), max(1, len(o.ends)) }

func (o *offsets) Send(ctx context.Context, p Parcel) error {
	if !o.sent {
		if err := o.measure(ctx); err != nil {
			return err
		}
		o.sent = true
	}
	used, key := o.used(), o.Scenario.SharedKey(p.Fixture)
	if driver, ok := o.Driver.(brokers.Partitioner); ok && key != "" {
		p.Lane = driver.PartitionOf(key, len(used))
	}
	partition := used[p.Lane%len(used)]
	if to := o.Scenario.Parts()[p.Part].DestinationOf(""); to.Name() != o.dest.Name() {
		ends, err := o.endsOf(ctx, to)
		if err != nil {
			return err
		}
		partition %= max(1, len(ends))
	}
	return o.send(ctx, p, partition)
}

// Pending compares the end of each partition with the position of its reader. A group's lag would
// not do, because a program may keep its offsets elsewhere.
func (o *offsets) Pending(ctx context.Context) (Pending, error) {
	if err := o.measure(ctx); err != nil {
		return Pending{}, err
	}
	var left int64
	progress, used := o.progress(), o.used()
	for partition, end := range o.ends {
		if slices.Contains(used, partition) {
			left += max(0, end-progress[partition].Reached)
		}
	}
	return o.pending(left), nil
}

// Establish moves groups to the ends of their topics.
func (o *offsets) Establish(ctx context.Context, groups []wire.Subscription) error {
	for _, g := range groups {
		if supply := o.Protocol.Supply; supply != nil { // the program may have left the topic to the broker
			supply(ctx, wire.Needs, wire.Resource{Kind: wire.Topic, Name: g.To})
		}
		err := o.move(ctx, brokers.Destination{Topic: g.To, Group: g.By}, time.Time{})
		if err != nil && !errors.Is(err, brokers.ErrNotFound) {
			return fmt.Errorf("give the group %s its offsets in %s: %w", g.By, g.To, err)
		}
	}
	return nil
}

func (o *offsets) FromLatest() bool {
	return o.Protocol.Offsets.AskedLast.Load() && !o.Protocol.Offsets.AskedFirst.Load()
}

// PollLength returns how long an empty fetch takes while the program settles.
func (o *offsets) PollLength() time.Duration {
	return time.Duration(o.Protocol.Offsets.PollMillis.Load()) * time.Millisecond
}

// Joins counts how often the program has joined its group.
func (o *offsets) Joins() int { return int(o.Protocol.Offsets.Joins.Load()) }

func (o *offsets) Overshot() bool { return o.Protocol.Offsets.Overshot.Load() }

func (o *offsets) LookNew(on bool) {
	name := ""
	if on {
		name = o.dest.Name()
	}
	o.Protocol.HideCommits(name)
}

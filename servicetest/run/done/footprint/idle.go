package footprint

import (
	"hash/fnv"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/sandbox/store"
)

// facet is a column of a table, or with an empty column the number of its rows.
type facet struct {
	TableID
	column string
	own    bool // in the rows of the messages, and not in the shared rows
}

// Idle watches the stores while no message arrives. What keeps changing until the end is a heartbeat or the like.
// What changes and then stops is the late work of the earlier messages. The zero value is ready to use.
type Idle struct {
	looks   int
	latest  map[facet]uint64
	changes map[facet][]int // the looks that have shown a change
}

// Add adds a look. Each look should come after twice the time of the previous one.
func (d *Idle) Add(s Snapshot) {
	now := map[facet]uint64{}
	for p, t := range s {
		digest(now, facet{TableID: p}, t.shared)
		digest(now, facet{TableID: p, own: true}, slices.Concat(slices.Collect(maps.Values(t.own))...))
	}
	if d.changes == nil {
		d.changes, d.latest = map[facet][]int{}, now
	}
	for f, sum := range now {
		rows := facet{TableID: f.TableID, own: f.own}
		if cleanUp := now[rows] < d.latest[rows]; sum != d.latest[f] && !cleanUp {
			d.changes[f] = append(d.changes[f], d.looks)
		}
	}
	d.looks, d.latest = d.looks+1, now
}

func digest(into map[facet]uint64, f facet, rows []store.Row) {
	into[f] = uint64(len(rows))
	for _, row := range rows {
		for column, value := range row.Values {
			if !isTime(value) {
				h := fnv.New64a()
				h.Write([]byte(row.Key + "\x00" + value))
				into[facet{f.TableID, column, f.own}] += h.Sum64()
			}
		}
	}
}

// restless reports whether a facet changes without a message.
func (d *Idle) restless(f facet) bool {
	looks := d.changes[f]
	return slices.Contains(looks, d.looks-1) && (len(looks) > 1 || !f.own)
}

// Late returns the index of the last look that has shown late work, or 0.
func (d *Idle) Late(exempt func(p TableID, column string) bool) (look int) {
	for f, looks := range d.changes {
		if !d.restless(f) && !exempt(f.TableID, "") && !exempt(f.TableID, f.column) {
			look = max(look, slices.Max(looks))
		}
	}
	return look
}

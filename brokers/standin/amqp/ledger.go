package amqp

import (
	"cmp"
	"slices"
)

// delivery is a message that a client has not yet acked or nacked.
type delivery struct {
	tag uint64
	q   *queue
	m   *message
	c   *consumer // nil after basic.get
}

// ledger holds a channel's outstanding deliveries, sorted by tag.
type ledger []delivery

// take removes and returns the delivery with the tag, or returns nil for an unknown tag.
func (l *ledger) take(tag uint64) []delivery {
	i, ok := slices.BinarySearchFunc(*l, tag, func(d delivery, tag uint64) int { return cmp.Compare(d.tag, tag) })
	switch {
	case !ok:
		return nil
	case i == 0: // the common case needs no shifting
		return l.first(1)
	}
	d := (*l)[i]
	*l = slices.Delete(*l, i, i+1)
	return []delivery{d}
}

// through removes and returns the deliveries up to and including tag.
func (l *ledger) through(tag uint64) []delivery {
	n := 0
	for n < len(*l) && (*l)[n].tag <= tag {
		n++
	}
	return l.first(n)
}

func (l *ledger) first(n int) []delivery {
	out := slices.Clone((*l)[:n])
	clear((*l)[:n]) // drop the backing array's references
	*l = (*l)[n:]
	return out
}

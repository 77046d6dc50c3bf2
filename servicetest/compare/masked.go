package compare

import (
	"fmt"
	"slices"
)

// A mask must not swallow the work, so the checks of this file look at the masked tokens of rows that are otherwise equal.

func (c *comparison) compareMasked(p TableID) {
	twins := byText(c.want.rows[p])
	for _, r := range c.got.rows[p] {
		if twins[r.text] != nil {
			c.compareTimes(twins[r.text], r)
			c.compareLinks(twins[r.text], r)
		}
	}
	if t := c.table(p); t.Repeats {
		c.compareDistinct(p, twins)
	}
}

func byText(rows []*row) map[string][]*row {
	groups := map[string][]*row{}
	for _, r := range rows {
		groups[r.text] = append(groups[r.text], r)
	}
	return groups
}

// compareTimes finds a time that is too far from the clock, as after a plan has been renewed twice.
func (c *comparison) compareTimes(twins []*row, r *row) {
	for i, t := range r.times {
		fits := func(twin *row) bool {
			if i >= len(twin.times) {
				return false
			}
			if r.untouched { // the time of the set-up must not pass for that of the work
				return twin.times[i].value.Equal(t.value)
			}
			return sameDistance(twin.times[i].value, t.value, c.want.spanOf(twin), c.got.spanOf(r))
		}
		if !slices.ContainsFunc(twins, fits) {
			c.addValue(twins[0], r, t.column)
		}
	}
}

// link says that another row has the same generated ID.
type link struct {
	slot slot
	text string
}

// linksOf leaves out an ID that several messages share, because it may be that of an instance or of a batch.
func (s *state) linksOf(id marked[string], shared bool) (links []link) {
	if rows := s.byID[id.value]; shared || len(ownersOf(rows)) < 2 {
		for _, r := range rows {
			for _, other := range r.ids {
				if other.value == id.value && other.slot != id.slot {
					links = append(links, link{other.slot, r.text})
				}
			}
		}
	}
	return links
}

// compareLinks finds an ID that no longer leads to the same rows, as when a repeated event has a new payment ID.
func (c *comparison) compareLinks(twins []*row, r *row) {
	for i, id := range r.ids {
		has, lacks := c.got.linksOf(id, true), link{}
		broken := func(l link) bool {
			lacks = l
			rowExists := func(o *row) bool { return o.text == l.text }
			return !slices.Contains(has, l) && slices.ContainsFunc(c.got.rows[l.slot.TableID], rowExists)
		}
		fits := func(twin *row) bool {
			return i >= len(twin.ids) || !slices.ContainsFunc(c.want.linksOf(twin.ids[i], false), broken)
		}
		if !slices.ContainsFunc(twins, fits) {
			d := c.differenceAt(r, id.column, fmt.Sprintf("%s has an ID that does not match %s", id.slot, lacks.slot))
			d.Surplus, d.guessed = c.table(r.place).Repeats, true
			c.found = append(c.found, d)
		}
	}
}

// compareDistinct finds a lost event that differs from the others only in what is masked, or not at all.
func (c *comparison) compareDistinct(p TableID, twins map[string][]*row) {
	counts := map[string]int{}
	for _, r := range c.got.rows[p] {
		counts[r.text]++
	}
	for _, r := range c.want.rows[p] {
		if counts[r.text] < len(twins[r.text]) && r.mentions == nil {
			c.addMissing(&row{Row: r.Row, place: p})
			return
		}
	}
}

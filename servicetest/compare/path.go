package compare

import (
	"maps"
	"slices"
)

// LearnPath takes the looks along the way of a message without a fault, and the end of its run. A column that is
// changed and then changed back, like stock that a timeout returns, shows only on the way.
func (n Noise) LearnPath(looks []*Changes, end *Changes) Noise {
	n.written, n.held = map[slot]bool{}, map[value]bool{}
	for _, o := range append(slices.Clip(looks), end) {
		for p := range o.Tables {
			n.written[slot{TableID: p}] = true
		}
		for _, r := range n.stateOf(o, o).all() {
			for column, value := range r.Values {
				n.held[valueOf(r, column)] = true
				if r.writes(column, value) {
					n.written[firstSlot(r.place, column)] = true
				}
			}
		}
	}
	if len(looks) > 0 {
		n.noteExpired(looks[len(looks)-1], end)
	}
	n.offsets, n.passing = offsetsIn(end), passingWords(looks, end)
	return n
}

// passingWords returns what some looks have on the way, but not in the end.
func passingWords(looks []*Changes, end *Changes) map[value]bool {
	passing, lasting := valuesIn(looks...), valuesIn(end)
	maps.DeleteFunc(passing, func(v value, _ bool) bool { return lasting[v] })
	columns := map[slot]bool{}
	for v := range passing {
		columns[v.slot] = true
	}
	maps.DeleteFunc(lasting, func(v value, _ bool) bool { return !columns[v.slot] })
	words := withTokens(passing)
	for word := range withTokens(lasting) {
		delete(words, word)
	}
	return words
}

// valuesIn returns the values in each column of the new and the changed rows.
func valuesIn(looks ...*Changes) map[value]bool {
	values := map[value]bool{}
	for _, o := range looks {
		for p, table := range o.Tables {
			for _, r := range table.After {
				for column, text := range r.Values {
					values[value{firstSlot(p, column), text}] = true
				}
			}
		}
	}
	return values
}

func withTokens(values map[value]bool) map[value]bool {
	words := maps.Clone(values)
	for v := range values {
		for _, t := range tokensOf(v.text) {
			words[value{v.slot, t.text}] = true
		}
	}
	return words
}

// LearnSeeds takes two runs with the seeds alone. A message may remove their rows, so its own runs do not show them.
func (n Noise) LearnSeeds(plain, varied *Changes, v Variation) Noise {
	n.seedPlaces = map[TableID]bool{}
	for p := range plain.Tables {
		n.seedPlaces[p] = true
	}
	return n.Learn(plain, varied, v)
}

func (r *row) writes(column, value string) bool {
	if r.was != nil {
		return value != r.was[column]
	}
	return !blank(value)
}

// noteExpired adds a gap for the shared keys that outlive the work on a message, but not the horizon.
func (n *Noise) noteExpired(atRest, end *Changes) {
	for _, r := range n.stateOf(atRest, atRest).all() {
		if _, lasts := end.Tables[r.place]; !lasts && r.Expires && r.owner == "" {
			n.addGap(r.place.Name, "it expires while the program settles; a shorter --wait would compare it")
		}
	}
}

// offsetsIn finds the columns that have the last offset of each partition, or the next one. In a single partition, a
// count of the messages would look the same.
func offsetsIn(o *Changes) map[slot]bool {
	found := map[slot]bool{}
	if len(slices.Compact(slices.Clone(o.Offsets))) < 2 {
		return found
	}
	values := map[slot][]int64{}
	for p, t := range o.Tables {
		for _, r := range t.After {
			for column, value := range r.Values {
				if n, ok := serialOf(value); ok {
					values[firstSlot(p, column)] = append(values[firstSlot(p, column)], n)
				}
			}
		}
	}
	for s, all := range values {
		beyond := slices.Max(all) - slices.Max(o.Offsets)
		lacks := func(offset int64) bool { return !slices.Contains(all, offset+beyond) }
		if (beyond == 0 || beyond == 1) && !slices.ContainsFunc(o.Offsets, lacks) {
			found[s] = true
		}
	}
	return found
}

// Work names the places in which a run differs from one without its messages.
func (n Noise) Work(with, without *Changes) (places []string) {
	for _, d := range n.Compare(with, without, nil) {
		places = append(places, d.at.Name)
	}
	return slices.Compact(slices.Sorted(slices.Values(places)))
}

package compare

import (
	"maps"
	"slices"

	"github.com/mqlab/mqlab/sandbox/store"
)

// background holds what the program changes without any message, such as a heartbeat or a row for each start.
type background map[TableID][]habit

// habit is a row that the idle program adds or changes.
type habit struct {
	key     string            // of a row that exists in the snapshot
	fixed   map[string]string // the columns that are the same in each run
	varying []string
}

// LearnBackground takes two runs without a message, of which one has had more starts and more time.
func (n Noise) LearnBackground(plain, varied *Changes) Noise {
	found, a, b := background{}, n.stateOf(plain, varied), n.stateOf(varied, plain)
	for p, rows := range b.rows {
		for _, r := range rows {
			if h, isHabit := habitOf(r, a.rows[p], len(a.rows[p]) != len(rows)); isHabit {
				found[p] = append(found[p], h)
				n.noteAmounts(r, h, varied)
			}
		}
	}
	n.background, n.restarted = found, b
	return n
}

// noteAmounts adds a gap for each amount that the idle program changes, because a message may change it too.
func (n *Noise) noteAmounts(r *row, h habit, run *Changes) {
	for _, column := range h.varying {
		value := r.Values[column]
		_, isAmount := store.AmountOf(value)
		_, isTime := timeOf(value, run.Began)
		switch {
		case h.key == "", !isAmount, isTime, run.namesProcess(value), n.Exempt(r.place, column):
		default:
			n.addGap(r.place.with(column), "it also changes without any message")
		}
	}
}

// habitOf compares a row with its counterpart in the other run. A row that is simply there in each run needs no mask.
func habitOf(r *row, others []*row, grows bool) (h habit, isHabit bool) {
	others = slices.DeleteFunc(slices.Clone(others), func(o *row) bool { return r.was != nil && o.Key != r.Key })
	if len(others) == 0 {
		return h, false
	}
	neighbour := others[closest(r, others)]
	h.fixed = map[string]string{}
	if r.was != nil {
		h.key = r.Key
	}
	for column, value := range r.Values {
		if value != neighbour.Values[column] {
			h.varying, value = append(h.varying, column), shapeOf(value)
		}
		h.fixed[column] = value
	}
	return h, h.varying != nil || grows && r.was == nil
}

// shapeOf returns the plain words of a value.
func shapeOf(value string) (shape string) {
	for _, t := range tokensOf(value) {
		if plainWord().MatchString(t.text) {
			shape += t.text + " "
		}
	}
	return shape
}

func sameShape(a, b string) bool { return shapeOf(a) == shapeOf(b) }

// adds reports whether the idle program adds such a row.
func (b background) adds(r *row) bool {
	return b.addsSome(r, func(h habit) bool { return h.matches(r) })
}

// resembles reports whether a row differs only in its numbers from one that the idle program adds.
func (b background) resembles(r *row) bool {
	return b.addsSome(r, func(h habit) bool { return maps.EqualFunc(r.Values, h.fixed, sameShape) })
}

func (b background) addsSome(r *row, like func(habit) bool) bool {
	if r.owner != "" || r.was != nil {
		return false
	}
	return slices.ContainsFunc(b[r.place], func(h habit) bool { return h.key == "" && like(h) })
}

func (h habit) matches(r *row) bool {
	for column, value := range r.Values {
		if slices.Contains(h.varying, column) {
			value = shapeOf(value)
		}
		if value != h.fixed[column] {
			return false
		}
	}
	return true
}

// changes reports whether the idle program changes a column of an existing row.
func (b background) changes(r *row, column string) bool {
	return r.Key != "" && slices.ContainsFunc(b[r.place], func(h habit) bool { return h.key == r.Key && slices.Contains(h.varying, column) })
}

package harm

import (
	"crypto/sha256"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/servicetest/protect/older"
)

// Usual holds the edits that a program has made on the real clock. A later run may skip time before its first
// message, so it needs those of the earlier runs.
type Usual struct {
	Exact  map[[sha256.Size]byte]bool
	Shapes map[[2]string]bool // by server and shape
}

func (u Usual) clone() Usual {
	c := Usual{Exact: map[[sha256.Size]byte]bool{}, Shapes: map[[2]string]bool{}}
	maps.Copy(c.Exact, u.Exact)
	maps.Copy(c.Shapes, u.Shapes)
	return c
}

// habits holds what a program has done on the real clock.
type habits struct {
	Usual
	rows   map[*older.Row]bool   // that its changes have named
	tables map[*older.Table]bool // likewise
}

func newHabits(earlier Usual) habits {
	return habits{Usual: earlier.clone(), rows: map[*older.Row]bool{}, tables: map[*older.Table]bool{}}
}

func digest(server string, e edit) [sha256.Size]byte {
	return sha256.Sum256([]byte(server + "\n" + e.shape + "\n" + e.selector))
}

// learn takes an edit on the real clock. A clean-up at the start is no usual work.
func (h habits) learn(c Change, e edit, keys []*older.Value, tables []*older.Table, ours bool) {
	for _, t := range tables {
		h.tables[t] = true
	}
	for _, key := range keys {
		h.rows[key.Row] = true
	}
	if e.shape == "" || ours {
		return
	}
	h.Exact[digest(c.Target, e)] = true
	if c.Phase != Starting || e.adds {
		h.Shapes[[2]string{c.Target, e.shape}] = true
	}
}

// namesOthers reports whether some keys select an older row that the program has left alone on the real clock. In the
// work for a message, a number is more likely a new ID than the key of such a row.
func (h habits) namesOthers(keys []*older.Value, inHand bool) bool {
	return slices.ContainsFunc(keys, func(key *older.Value) bool {
		familiar := h.rows[key.Row] || inHand && key.Row.InMessage
		return !familiar && (older.IsText(key.Text) || !inHand)
	})
}

// facts is what the guard knows about an edit while the clock is ahead.
type facts struct {
	edit
	ours        bool // its selector has the number of a test's message
	repeated    bool // the program has made exactly this edit on the real clock
	usual       bool // it has made edits of this shape
	namesOthers bool // see habits
	rowsKnown   bool // namesOthers has missed no older row
	inHand      bool
	emptyStore  bool // it goes to a store that held nothing before the test
}

// harmless reports whether the program would make an edit on the real clock too, or only to the test's own data.
func (f facts) harmless() bool {
	switch {
	case f.repeated, f.ours && !f.several:
		return true
	case f.namesOthers:
		return false
	case f.emptyStore:
		return true
	case f.cutOff && (!f.ours || f.alternatives):
		return f.byServer
	}
	return (f.ours || f.usual) && (f.rowsKnown || f.inHand)
}

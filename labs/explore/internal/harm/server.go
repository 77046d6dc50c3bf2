package harm

import (
	"crypto/sha256"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/labs/probe"
)

// inventory lists the tables, collections or keys of a database that held data before the test.
type inventory struct {
	probe.Scope
	isAt func(server string) bool
	old  map[string]bool // in lower case
}

// spares reports whether an edit is known to miss all old data.
func (i inventory) spares(server, database string, e edit) bool {
	if covered := database == i.Database || database == "" && i.Whole; !covered || !i.isAt(server) {
		return false
	}
	if e.objects == nil {
		return len(i.old) == 0
	}
	return !slices.ContainsFunc(e.objects, func(name string) bool { return i.old[strings.ToLower(name)] })
}

// habits holds the edits that a program has made on the real clock.
type habits struct {
	exact map[[sha256.Size]byte]bool
	work  map[string]bool // the shapes since the first message
}

func (e edit) digest() [sha256.Size]byte { return sha256.Sum256([]byte(e.shape + "\n" + e.selector)) }

// allows reports whether the program would make an edit on the real clock too.
func (h *habits) allows(e edit) bool {
	switch {
	case e.shape == "":
		return false
	case h.exact[e.digest()]:
		return true
	case e.cutOff:
		return e.byServer
	}
	return h.work[e.shape]
}

func (g *Guard) checkServer(c Change) string {
	h := g.habits[c.Target]
	if h == nil {
		h = &habits{exact: map[[sha256.Size]byte]bool{}, work: map[string]bool{}}
		g.habits[c.Target] = h
	}
	for _, op := range c.Operations {
		e, edits := editOf(op)
		spared := func(i inventory) bool { return i.spares(c.Target, op.Database, e) }
		switch {
		case !edits, slices.ContainsFunc(g.inventories, spared), g.ours(e.selector):
		case c.Phase != Ahead:
			h.exact[e.digest()], h.work[e.shape] = true, h.work[e.shape] || c.Phase == Working
		case !h.allows(e):
			return e.name + " at " + c.Target
		}
	}
	return ""
}

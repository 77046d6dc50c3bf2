package explore

import (
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/footprint"
)

// remains is what the stores hold of a message at the horizon.
type remains struct {
	finished    bool
	places      []footprint.Place // a place without a name is a server that mqlab cannot read
	differences []history.Difference
}

// open returns the places of the records that a background job may take up.
func (r remains) open() []footprint.Place {
	return slices.DeleteFunc(slices.Clone(r.places), func(p footprint.Place) bool { return r.finished && !r.differs(p) })
}

func (r remains) differs(p footprint.Place) bool {
	return slices.ContainsFunc(r.differences, func(d history.Difference) bool { return strings.HasPrefix(d.Place+".", p.Name+".") })
}

// swept describes a sweep that compares one of the open records with its server's clock, or returns "".
func (r remains) swept(sweeps []ledger.Sweep) string {
	for _, p := range r.open() {
		table := strings.ToLower(p.Name[strings.LastIndexByte(p.Name, '.')+1:])
		for _, s := range sweeps {
			words := footprint.Words(strings.ToLower(s.Statement))
			// To purge old rows is no way to finish work, unless such a row is a lock that a fault has left.
			purges := slices.Index(words, "delete") == 0 && !slices.Contains(words, "returning") && (r.finished || !r.differs(p))
			switch advice := fmt.Sprintf("the clock of %s, which mqlab cannot skip; %s would decide it", s.Server, serverFlag(s.Protocol)); {
			case s.Server != p.Store, purges:
			case s.Statement == "" || table == "":
				return "a background job may compare its record with " + advice
			case slices.Contains(words, table):
				return "a background job compares its row in " + p.Name + " with " + advice
			}
		}
	}
	return ""
}

func serverFlag(p operation.Protocol) string {
	return "--server" + map[operation.Protocol]string{operation.PostgreSQL: " postgres", operation.Redis: " redis"}[p]
}

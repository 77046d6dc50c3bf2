package history

import (
	"slices"

	"github.com/mqlab/mqlab/labs/fault"
)

// Upgrade brings the history of an earlier release to the present schema, so that it keeps its verdict.
func (h *History) Upgrade() {
	if h.Schema != 1 {
		return
	}
	// Schema 1 made all assumptions by default, except that of a single instance on a shared server.
	h.Schema, h.Setup.Choice.Assume = Schema, slices.DeleteFunc(Assumptions(), func(a Assumption) bool {
		return a == Assumption(fault.Instances) && h.Profile.UsesServer()
	})
	h.Setup.Choice.Waive = []string{"*"} // it also let PASSED exit with 0
}

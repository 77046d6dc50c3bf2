package testcmd

import (
	"errors"

	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/compose/container"
	"github.com/mqlab/mqlab/servicetest/discover"
)

// searched is what the search for the queue leaves running for the test.
type searched struct {
	opener  *compose.Opener
	images  *container.Images // from which the sandbox may have its databases
	world   *discover.World   // of a plain command; may be nil
	service *service          // nil for a plain command, and once a test has taken it
}

// stopSearched removes what a search has left, and no test has taken.
func (a *Tester) stopSearched() {
	if s := a.found; s != nil {
		a.found = nil
		a.Mention(errors.Join(s.service.stop(), s.world.Stop(), s.images.Close(), s.opener.Close()))
	}
}

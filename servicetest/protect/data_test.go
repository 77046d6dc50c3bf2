package protect

import (
	"testing"

	"github.com/mqlab/mqlab/servicetest/protect/harm"
)

// sealed is a sandbox without --reach.
type sealed struct{}

func (sealed) Holds(string) (inside, copied bool) { return true, false }

func TestTheProgramsOwnPortHasItsClock(t *testing.T) {
	t.Parallel()
	if d := (Data{Guard: harm.New(harm.Config{Sandbox: sealed{}})}); !d.Temporary("127.0.0.1:6004") {
		t.Error("the port counts as a server with a clock of its own")
	}
}

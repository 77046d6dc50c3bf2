package protect

import (
	"testing"

	"github.com/mqlab/mqlab/servicetest/protect/harm"
)

// reaching is a sandbox with a single server of --reach.
type reaching string

func (r reaching) Holds(server string) (inside, copied bool) { return server != string(r), false }

func TestOnlyAReachedServerHasAClockOfItsOwn(t *testing.T) {
	t.Parallel()
	d := Data{Guard: harm.New(harm.Config{Sandbox: reaching("db:5432")})}
	if ownPort := "127.0.0.1:6004"; !d.Temporary(ownPort) || d.Temporary("db:5432") {
		t.Error("the program's own port must be temporary, and the reached server must not")
	}
}

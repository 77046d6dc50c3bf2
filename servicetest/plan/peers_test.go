package plan

import (
	"slices"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

func TestPeers(t *testing.T) {
	commit := moment.Moment{Verb: "write", Target: "shop.db", Text: "COMMIT"}
	p := &history.Profile{One: moment.Line{{Verb: moment.Delivery}, commit, commit, {Verb: moment.Ack}}}
	for kind, want := range map[*fault.Kind]string{
		fault.Kill: "before COMMIT", fault.FailWrite: "before COMMIT",
		fault.LoseAnswer: "before COMMIT (no. 2)", fault.Term: "before COMMIT (no. 2)",
	} {
		trial := &history.Trial{Kind: kind.ID, Where: "before COMMIT", Before: &commit}
		if got := Peers(p, trial, p.One[:2]); !slices.Contains(got, want) {
			t.Errorf("%s at the first commit has the peers %q, want %q", kind.ID, got, want)
		}
	}
}

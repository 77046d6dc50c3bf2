package designs

import (
	"strings"
	"testing"

	"github.com/mqlab/mqlab/scenario"
)

func TestEveryCheckpointHasItsLine(t *testing.T) {
	t.Parallel()
	for name, d := range scenario.Designs() {
		l, err := ListingOf(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, cp := range d.First {
			if n := l.New[string(cp)]; n < l.First || n >= l.First+len(l.Lines) {
				t.Errorf("%s: %s is at line %d, outside Handle", name, cp, n)
			}
		}
	}
}

func TestADuplicateTakesAnotherLine(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ design, word, fresh, known string }{
		{"split-transaction", "acknowledged", "return w.Ack", "return w.skipped"},
		{"memory-dedupe", "before-ack", "return w.Ack", "return w.skipped"},
		{"async-pool", "marker_committed", "w.claimAndInsert", "w.claimAndInsert"},
		{"two-phase-claim", "acknowledged", "return w.Ack", "return w.skipped"},
	} {
		l, err := ListingOf(c.design)
		if err != nil {
			t.Fatal(err)
		}
		fresh, known := l.Lines[l.New[c.word]-l.First], l.Lines[l.Known[c.word]-l.First]
		if !strings.Contains(fresh, c.fresh) || !strings.Contains(known, c.known) {
			t.Errorf("%s: %s is at %q and %q", c.design, c.word, fresh, known)
		}
	}
}

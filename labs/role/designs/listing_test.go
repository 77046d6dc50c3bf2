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
				t.Errorf("%s: %s is at line %d, outside the listing", name, cp, n)
			}
		}
	}
}

func TestTheReferenceDesignShowsItsTransaction(t *testing.T) {
	t.Parallel()
	l, err := ListingOf("transactional-dedupe")
	if err != nil {
		t.Fatal(err)
	}
	for word, want := range map[string]string{"received": ") Handle(", "after-claim": "gate.AfterClaim", "business_committed": "w.commit(", "before-ack": "w.Ack("} {
		if line := l.Lines[l.New[word]-l.First]; !strings.Contains(line, want) {
			t.Errorf("%s is at %q, want %q", word, line, want)
		}
	}
}

func TestADuplicateTakesAnotherLine(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ design, word, fresh, known string }{
		{"split-transaction", "acknowledged", "return w.Ack", "return w.skipAndAck"},
		{"memory-dedupe", "before-ack", "return w.Ack", "return w.skipAndAck"},
		{"async-pool", "marker_committed", "w.commitMarkerAndRow", "w.commitMarkerAndRow"},
		{"two-phase-claim", "acknowledged", "return w.Ack", "return w.skipAndAck"},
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

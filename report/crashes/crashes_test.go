package crashes

import (
	"strings"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

func TestOnceNeedsProofForEveryMessage(t *testing.T) {
	for _, c := range []struct {
		fates []assert.Fate
		want  Outcome
	}{
		{nil, Unknown},
		{[]assert.Fate{"", ""}, Unknown},
		{[]assert.Fate{assert.Once, assert.Queued}, Unknown},
		{[]assert.Fate{assert.Once, assert.Once}, Once},
		{[]assert.Fate{assert.Once, assert.Duplicated}, Duplicated},
		{[]assert.Fate{assert.Duplicated, assert.Lost}, Lost},
	} {
		r := &assert.Report{}
		for _, fate := range c.fates {
			r.Account = append(r.Account, assert.Entry{Fate: fate})
		}
		if got := OutcomeOf(r); got != c.want {
			t.Errorf("%q: got %s, want %s", c.fates, got, c.want)
		}
	}
}

func TestNarrowScreenListsTheDangers(t *testing.T) {
	table := Table{
		{scenario.Change{Design: "right", At: gate.BeforeAck}, Once},
		{scenario.Change{Design: "wrong", At: gate.AfterDelivery}, Once},
		{scenario.Change{Design: "wrong", At: gate.AfterClaim}, Lost},
		{scenario.Change{Design: "wrong", At: gate.BeforeAck}, Unknown},
	}
	var b strings.Builder
	want := "right  once     everywhere\nwrong  LOST     after-claim\n       unknown  before-ack\n"
	if err := table.Print(&b, 28); err != nil || b.String() != want {
		t.Errorf("got %v and\n%s", err, &b)
	}
}

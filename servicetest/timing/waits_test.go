package timing

import (
	"testing"
	"time"

	"github.com/mqlab/mqlab/servicetest/history"
)

func TestFirstInstanceWorksOffItsBacklogAfterARebalance(t *testing.T) {
	const each = 100 * time.Millisecond
	var p history.Profile
	p.Source.Commits, p.Source.DetachedAcks, p.Rhythm.Work = true, true, Several*each
	backlog, _ := Backlog(&p)
	if got := SideBySide(&p, backlog); got < time.Duration(backlog)*each {
		t.Errorf("the first instance gets %s for %d messages of %s each", got, backlog, each)
	}
}

package tap

import (
	"testing"
	"time"
)

func TestManyConnectionsPollNoMoreOftenThanOne(t *testing.T) {
	const connections = 30
	var p pollers
	first, now := new(tap), time.Now()
	alone := p.length(first, now)
	for range connections - 1 {
		p.length(new(tap), now)
	}
	if got := p.length(first, now); got != connections*alone {
		t.Errorf("a poll takes %s, and %s on a single connection", got, alone)
	}
	if got := p.length(first, now.Add(time.Minute)); got != alone {
		t.Errorf("after the others have gone, a poll takes %s", got)
	}
}

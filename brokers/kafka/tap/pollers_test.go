package tap

import (
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestEachConnectionLengthensAPoll(t *testing.T) {
	const connections = 30
	var p pollers
	first, now := new(tap), time.Now()
	alone := p.length(first, now)
	for range connections - 1 {
		p.length(new(tap), now)
	}
	if got := p.length(first, now); got != alone+(connections-1)*shortestPoll {
		t.Errorf("a poll takes %s, and %s on a single connection", got, alone)
	}
	if got := p.length(first, now.Add(time.Minute)); got != alone {
		t.Errorf("after the others have gone, a poll takes %s", got)
	}
}

func TestClosedConnectionsDoNotLengthenAPoll(t *testing.T) {
	shared, now := new(program), time.Now()
	open, closed := &tap{program: shared}, &tap{program: shared}
	alone := shared.pollers.length(open, now)
	shared.pollers.length(closed, now)
	if err := closed.FromProgram(t.Context(), strings.NewReader(""), io.Discard); !errors.Is(err, io.EOF) {
		t.Fatalf("the connection has ended with %v", err)
	}
	if got := shared.pollers.length(open, now); got != alone {
		t.Errorf("a poll takes %s, and %s before the other connection", got, alone)
	}
}

func TestFetchesOfARoundEndTogether(t *testing.T) {
	const period = 150 * time.Millisecond
	first := time.Now().Truncate(period).Add(time.Millisecond)
	later := first.Add(period / 2)
	if a, b := first.Add(untilNextRound(period, first)), later.Add(untilNextRound(period, later)); !a.Equal(b) {
		t.Errorf("the fetches end %s apart", b.Sub(a))
	}
}

func TestOnlyAFetchIsAPoll(t *testing.T) {
	for _, request := range []kmsg.Request{new(kmsg.FetchRequest), new(kmsg.ProduceRequest), new(kmsg.OffsetCommitRequest)} {
		data := new(kmsg.RequestFormatter).AppendRequest(nil, request, 1)
		if want := request.Key() == kmsg.Fetch.Int16(); polls(data) != want || polls(data[:5]) {
			t.Errorf("%T is taken for a poll: %t", request, polls(data))
		}
	}
}

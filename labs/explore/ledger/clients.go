package ledger

import (
	"context"
	"regexp"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/timing"
)

// callers tells mqlab's own connections to the program from those of other clients. An answer to a
// request or to a probe is no work, and any other data on an accepted connection may be.
type callers struct {
	open      []*Call
	answering int  // the calls whose answers are on their way
	looking   bool // a probe that may call the program is being read
}

// Looking tells the ledger that a look begins or ends.
func (r *Records) Looking(on bool) { r.callers.looking = on }

var (
	// stream matches the answer that turns a connection into a WebSocket or a stream of events.
	stream = regexp.MustCompile(`(?is)^HTTP/1\.[01] (101|.*\r\ncontent-type: *text/event-stream)`)
	// finalAnswer matches the beginning of an answer in plain HTTP.
	finalAnswer = regexp.MustCompile(`^HTTP/1\.[01] [2-5]`)
)

// replies reports whether a push goes to a call or to a probe. A connection is taken for mqlab's own
// if its first data comes while mqlab waits for an answer.
func (c *callers) replies(m moment.Moment, data []byte, by *Instance) bool {
	asking := c.looking || len(c.open) > 0
	ours, known := by.clients[m.Connection]
	if !known {
		if by.clients == nil {
			by.clients = map[string]bool{}
		}
		ours = asking && !stream.Match(data)
		by.clients[m.Connection] = ours
	}
	if !ours || !asking && m.Numbers != nil {
		return false
	}
	if finalAnswer.Match(data) && !c.looking {
		c.answering = min(c.answering+1, len(c.open))
	}
	if len(c.open) == 1 && len(c.open[0].replies) < timing.MostReply {
		c.open[0].replies = append(c.open[0].replies, data[:min(len(data), timing.MostReply)]...)
	}
	return true
}

// awaitCallers lets the answers that the program has written reach their callers, so that the next
// moment stands behind these answers in the line.
func (w Watcher) awaitCallers(ctx context.Context) {
	arrived := func() bool { return Read(w.ledger, func(r *Records) bool { return r.callers.answering == 0 }) }
	if !timing.Until(ctx, w.ledger.Clock, timing.Promptly, arrived) {
		w.ledger.With(func(r *Records) { r.callers.answering = 0 })
	}
}

package records

import (
	"regexp"
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// This file tells mqlab's own connections to the program from those of other clients. An answer to a
// request or to a probe is no work, and any other data on an accepted connection may be.

var (
	// stream matches the answer that turns a connection into a WebSocket or a stream of events.
	stream = regexp.MustCompile(`(?is)^HTTP/1\.[01] (101|.*\r\ncontent-type: *text/event-stream)`)
	// finalAnswer matches the beginning of an answer in plain HTTP.
	finalAnswer = regexp.MustCompile(`^HTTP/1\.[01] [2-5]`)
)

// Callers follows mqlab's open calls. The zero value is ready to use.
type Callers struct {
	Looking   bool // a probe that may call the program is being read
	Answering int  // the calls whose answers are on their way

	open []*Call
	ours map[connection]bool
}

type connection struct {
	instance int
	name     string
}

// Call is a request that waits for its answer.
type Call struct {
	Replies []byte // the program's data for this call, if no other call was open
}

// Begin adds a call.
func (c *Callers) Begin() *Call {
	call := new(Call)
	c.open = append(c.open, call)
	return call
}

// Rewind forgets the replies to a call that is made again.
func (c *Callers) Rewind(call *Call) {
	call.Replies = nil
	c.Answering = max(0, c.Answering-1)
}

// End removes a call.
func (c *Callers) End(call *Call) {
	c.open = slices.DeleteFunc(c.open, func(other *Call) bool { return other == call })
	c.Answering = max(0, c.Answering-1)
}

// Replies takes an instance's push, and reports whether it goes to a call or to a probe.
func (c *Callers) Replies(m moment.Moment, data []byte, instance int) bool {
	if !c.owns(connection{instance, m.Connection}, data) {
		return false
	}
	if !c.asking() {
		return m.Numbers == nil
	}
	if finalAnswer.Match(data) && !c.Looking {
		c.Answering = min(c.Answering+1, len(c.open))
	}
	if len(c.open) == 1 {
		c.open[0].keep(data)
	}
	return true
}

func (c *Callers) asking() bool { return c.Looking || len(c.open) > 0 }

// owns takes a connection for mqlab's own if its first data comes while mqlab waits for an answer.
func (c *Callers) owns(conn connection, data []byte) bool {
	if ours, known := c.ours[conn]; known {
		return ours
	}
	if c.ours == nil {
		c.ours = map[connection]bool{}
	}
	c.ours[conn] = c.asking() && !stream.Match(data)
	return c.ours[conn]
}

func (call *Call) keep(data []byte) {
	if len(call.Replies) < timing.MostReply {
		call.Replies = append(call.Replies, data[:min(len(data), timing.MostReply)]...)
	}
}

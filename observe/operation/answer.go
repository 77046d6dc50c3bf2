package operation

import (
	"cmp"
	"errors"
)

// Answer is what some data from the server shows.
type Answer struct {
	// Plain holds the content that cannot be searched in the data itself, because it is compressed or split.
	Plain []byte
	// Unchanged is set if the data completes the answers to the latest write that may have changed something,
	// and the server reports that no row has changed.
	Unchanged bool
	// Error is the text with which the server has refused the latest request, once the data completes its answer.
	Error string
	// Failed is set if any part of that request has failed, even if another may have worked.
	Failed bool
	// Staged names a change that waits for its commit: a statement or a command for which the server reports changed rows or
	// documents, or a command that Redis has queued. The last word of a command is its collection or its key.
	Staged string
}

// listener is a decoder that also follows the server.
type listener interface {
	// answer decodes the server's message at the beginning of data, and notes its facts in the round.
	answer(data []byte, r *round) (size int, err error)
	// idle reports whether every request has its answer.
	idle() bool
}

// round holds the facts since the server last had answered every request.
type round struct {
	changes, commits int  // operations
	empty            int  // changes for which the server has reported no row
	filled           bool // the server has reported changed rows, or has queued a command
	doubt            bool // data may have changed, whatever the counts say
	status           *status
	answers          int    // each may stand or fall by itself
	composite        bool   // a change runs code on the server
	failure          string // the server's first error
	plain            []byte // not yet returned by Read
}

// status is the state of a session according to its server.
type status struct{ inTransaction, manualCommit bool }

func (r *round) reveal(content []byte) {
	if len(content) > 0 && len(r.plain) < largestMessage {
		r.plain = append(append(r.plain, content...), '\n')
	}
}

// fail notes an error of the server.
func (r *round) fail(text string) { r.failure = cmp.Or(r.failure, text) }

// refusal returns the server's error if it shows that the round has had no effect. In a pipeline, a script or a
// procedure, another part may have worked.
func (r *round) refusal() string {
	if r.answers > 1 || r.changes+r.commits > 1 || r.composite {
		return ""
	}
	return r.failure
}

// Read takes the data that the program has read from the connection.
func (c *Connection) Read(data []byte) (a Answer) {
	if len(data) == 0 {
		return a
	}
	c.turns.answered()
	if !c.greeted {
		c.readEarly(data)
	}
	l, listens := c.decoder.(listener)
	if _, resumes := l.(*web); !listens || c.encrypted || c.outOfStep && !resumes {
		return a
	}
	if !c.listen(l, data) || len(data) >= longestChunk {
		c.loseStep()
	}
	if a.Plain, c.round.plain = c.round.plain, nil; !c.outOfStep && l.idle() && !c.Incomplete() {
		a.Error, a.Failed, a.Staged = c.round.refusal(), c.round.failure != "", c.transaction.stage(&c.round)
		a.Unchanged = c.settle()
	}
	return a
}

// readEarly takes the data that comes before the protocol is known.
func (c *Connection) readEarly(data []byte) {
	if c.Incomplete() { // no known server answers half a greeting
		c.greeted, c.pending, c.turns.answers = true, nil, 1
	} else if len(c.unread) < longestChunk {
		c.unread = append(c.unread, data...)
	}
}

// listen decodes the messages that data completes, and reports whether they make sense.
func (c *Connection) listen(l listener, data []byte) bool {
	split := len(c.unread) > 0
	for c.unread = append(c.unread, data...); len(c.unread) > 0; split = false {
		size, err := l.answer(c.unread, &c.round)
		if err != nil {
			return errors.Is(err, errShort) && len(c.unread) <= largestMessage
		}
		if split {
			c.round.reveal(c.unread[:size])
		}
		c.unread = c.unread[size:]
	}
	c.unread = nil
	return true
}

// loseStep notes that answers can no longer be matched with their requests.
func (c *Connection) loseStep() {
	c.outOfStep, c.unread, c.transaction.manual, c.transaction.staged = true, nil, false, false
	if w, resumes := c.decoder.(*web); resumes {
		*w = web{}
	}
}

// settle ends a round, and reports whether it had writes and none of them has changed anything.
func (c *Connection) settle() (unchanged bool) {
	r, t := c.round, &c.transaction
	c.round = round{}
	if unchanged = !r.doubt && r.empty == r.changes && r.changes+r.commits > 0; unchanged {
		t.changes = max(0, t.changes-r.changes)
	}
	if r.status != nil {
		if t.open, t.manual = r.status.inTransaction, r.status.manualCommit; !t.open {
			t.changes = 0
		}
	}
	return unchanged
}

// expect classifies an operation, and adds it to the round.
func (c *Connection) expect(o *Operation) {
	r, earlier := &c.round, c.transaction.changes
	c.transaction.classify(o)
	switch {
	case o.Protocol == Unknown:
		c.loseStep()
	case o.Effect == Commit:
		known := !c.outOfStep && o.isSQL() // a transaction of MongoDB may span several connections
		o.Unchanged = known && earlier == 0
		r.commits, r.doubt = r.commits+1, r.doubt || !known || earlier > r.changes
	case o.Effect == Change:
		r.changes, r.doubt = r.changes+1, r.doubt || o.isSQL() && !o.countsRows()
		r.composite = r.composite || o.Opaque() || o.RunsScript()
	}
}

// mostWaiting bounds the requests of a connection that wait for their answers.
const mostWaiting = 1024

// queue holds a note for each request that waits for its answer. After an overflow it matches no answer.
type queue[T any] struct {
	waiting    []T
	overflowed bool
}

func (q *queue[T]) push(note T) {
	if q.overflowed = q.overflowed || len(q.waiting) == mostWaiting; !q.overflowed {
		q.waiting = append(q.waiting, note)
	}
}

func (q *queue[T]) pop() (note T, err error) {
	if q.overflowed || q.idle() {
		return note, errGarbled
	}
	note, q.waiting = q.waiting[0], q.waiting[1:]
	return note, nil
}

func (q *queue[T]) idle() bool { return len(q.waiting) == 0 }

// turns follows which side speaks on a connection whose content is hidden.
type turns struct {
	sending bool // application data, since the latest answer
	answers int
}

func (t *turns) answered() {
	if t.sending {
		t.sending, t.answers = false, t.answers+1
	}
}

// send notes application data, and reports whether it continues a request. The first answer over TLS proves
// nothing, because even the server of a one-way stream sends session tickets.
func (t *turns) send(p Protocol) (continues bool) {
	continues, t.sending = t.sending && (t.answers > 1 || t.answers == 1 && p != TLS), true
	return continues
}

package ledger

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs/explore/timing"
)

// decoder reads the requests of an instance and their answers.
type decoder struct {
	records   *Records
	instance  *Instance
	namer     moment.Namer
	exchanges map[string]*exchange // by connection
}

// exchange is the latest request of a connection.
type exchange struct {
	moment.Moment
	ops      []operation.Operation
	data     []byte         // valid while the request is held
	head     moment.Request // of HTTP
	about    []string       // the messages that the request's unit has mentioned, in requests and in answers
	sent     int            // how many messages the test had sent before the request
	open     time.Time      // when it went out; zero if it needs no answer
	connects bool           // it opens a session, for which a server may have to start a process
	answered time.Time      // when its answer began, or zero
}

// describe decodes a change, and finds the messages that it mentions.
func (d *decoder) describe(m moment.Moment, data []byte) (moment.Moment, []operation.Operation) {
	e := d.exchangeOf(m)
	m.Rest = !m.HTTP() && e.head.Left > 0
	whole := d.withEarlierPieces(m, data)
	m, ops := d.namer.Describe(m, data)
	if m.HTTP() || m.Rest {
		m.Completes = e.assemble(data, ops, d.records.config.Keys)
	}
	// The mere existence of a file may mark the message in its name.
	m.Log = m.Log && !d.records.Matters(m.Target) && d.records.Matcher.Find([]byte(m.Target)) == nil
	if exports := m.Log && m.Verb == moment.Send; !exports { // an export comes by a timer, and must not look like late work
		m.Numbers = d.numbersOf(m, whole, ops)
	}
	if m.About = m.Numbers; e.Unit == m.Unit {
		m.About = union(e.about, m.Numbers)
	}
	e.connects = e.opensSession(m)
	e.Moment, e.ops, e.about, e.sent = m, ops, m.About, len(d.records.messages)
	e.data, e.open, e.answered = data, time.Time{}, time.Time{}
	if r := d.records; r.Current.Index == 0 && m.SQL && m.Numbers != nil && m.Changes() {
		r.vocabularies[m.Aim()] = r.vocabularies[m.Aim()].with(wordsOf(ops))
	}
	if !m.Datagram && !m.Log && !m.Upkeep {
		e.open = d.records.config.Clock.Now()
	}
	return m, ops
}

// withEarlierPieces completes the data of a request that the program sends in several writes.
func (d *decoder) withEarlierPieces(m moment.Moment, data []byte) []byte {
	if m.Verb != moment.Send {
		return data
	}
	return append(d.namer.Connection(m).Unfinished(), data...)
}

// opensSession reports whether the next request of a connection is its first, or a login.
func (e *exchange) opensSession(m moment.Moment) bool {
	needsAnswer := m.Verb == moment.Send && !m.Datagram && !m.Log
	return needsAnswer && (e.Unit == 0 || m.LogsIn())
}

func (e *exchange) words() (words []string) {
	for _, op := range e.ops {
		if e.SQL {
			words = append(words, op.Code())
		} else {
			words = append(words, op.Args...)
		}
	}
	return words
}

func (d *decoder) exchangeOf(m moment.Moment) *exchange {
	e := cmp.Or(d.exchanges[m.Target+m.Connection], new(exchange))
	if m.Verb == moment.Send {
		d.exchanges[m.Target+m.Connection] = e
	}
	return e
}

// assemble adds data to an HTTP request, and returns the request as soon as the decoder has finished with it.
func (e *exchange) assemble(data []byte, ops []operation.Operation, keys moment.Keys) (whole moment.Request) {
	if head, begins := keys.RequestOf(data); begins {
		e.head = head
	} else {
		e.head.Left -= len(data)
	}
	for _, op := range ops {
		e.head.Key = cmp.Or(e.head.Key, keys.In([]byte(strings.Join(op.Args, " "))))
	}
	if ops != nil {
		whole, e.head.Line = e.head, ""
	}
	return whole
}

// numbersOf also searches what the data hides: binary parameters, compressed bodies, and the earlier lines of a mail.
func (d *decoder) numbersOf(m moment.Moment, data []byte, ops []operation.Operation) []string {
	text := slices.Clip(data)
	for _, op := range ops {
		for _, arg := range op.Args {
			text = append(append(text, ' '), arg...)
		}
	}
	numbers := d.records.mentioned(text, m.Target)
	if numbers == nil && m.Operation != "" && ops[0].Protocol != operation.PostgreSQL {
		return d.records.Matcher.FindEncoded(text)
	}
	return numbers
}

func union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// Answered is called by the tracer before the program gets data from a server.
func (w Watcher) Answered(m moment.Moment, data []byte) {
	w.ledger.With(func(r *Records) { w.by(r).decoder.answer(m, data) })
}

// answer adds what an answer shows to its request, and returns the answer in a form that can be searched.
func (d *decoder) answer(m moment.Moment, data []byte) []byte {
	a, asked := d.namer.Answer(m, data), d.exchangeOf(m)
	d.records.timeAnswer(asked)
	data = slices.Concat(data, []byte{0}, a.Plain)
	numbers := d.records.Matcher.Find(data)
	if asked.Unit == 0 || numbers == nil && !a.Unchanged {
		return data
	}
	asked.about = union(asked.about, numbers)
	if request := d.records.Current.latestOf(asked.Unit, d.instance); request != nil {
		request.Fetched, request.Unchanged = union(request.Fetched, numbers), request.Unchanged || a.Unchanged
	}
	return data
}

// latestOf returns the latest moment of a unit, or nil.
func (t *Trial) latestOf(unit int, by *Instance) *moment.Moment {
	for _, line := range []moment.Line{t.Recovery, t.Line} {
		for i := len(line) - 1; i >= max(0, len(line)-timing.MostJobSteps); i-- {
			if line[i].Unit == unit && line[i].Instance == by.ID {
				return &line[i]
			}
		}
	}
	return nil
}

// owns reports whether a moment is known to work on a message of the latest attempt.
func (t *Trial) owns(m moment.Moment) bool {
	return slices.ContainsFunc(t.Messages[t.Fed:], func(o *Message) bool {
		return slices.Contains(m.About, o.Number)
	})
}

// Package requests follows the requests of a program to its servers: what each says, which messages it is about,
// and whether its answer is still to come.
package requests

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/sandbox/probe"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Test is what the decoders of all instances share.
type Test struct {
	Clock   timing.Clock
	Keys    moment.Keys
	Matcher *probe.Matcher
	// Mentioned returns the numbers in data, or else the numbers in its labels.
	Mentioned func(data []byte, labels string) []string
	// Matters reports whether a probe or the program reads a file.
	Matters    func(target string) bool
	InBaseline func() bool
	Sent       func() int // counts the test's messages so far

	known        bool
	latencies    map[string]latency    // by server
	vocabularies map[string]vocabulary // by the kind of a statement
}

// Decoder reads the requests of an instance and their answers.
type Decoder struct {
	test      *Test
	namer     moment.Namer
	exchanges map[string]*exchange // by connection
}

// Knowledge is what the baseline run has shown of a program's requests.
type Knowledge struct {
	Latencies    map[string]latency
	Vocabularies map[string]vocabulary
}

// Knowledge returns what a finished test has learned.
func (t *Test) Knowledge() Knowledge { return Knowledge{t.latencies, t.vocabularies} }

// Know takes what another test has learned. Its words are shared, so this test learns no further ones.
func (t *Test) Know(k Knowledge) {
	t.latencies, t.vocabularies, t.known = map[string]latency{}, k.Vocabularies, true
	maps.Copy(t.latencies, k.Latencies)
}

// NewDecoder returns the decoder for a new instance.
func (t *Test) NewDecoder() Decoder {
	if t.latencies == nil {
		t.latencies, t.vocabularies = map[string]latency{}, map[string]vocabulary{}
	}
	return Decoder{test: t, exchanges: map[string]*exchange{}}
}

// exchange is the latest request of a connection.
type exchange struct {
	moment.Moment
	ops      []operation.Operation
	data     []byte         // valid while the request is held
	head     moment.Request // of HTTP
	about    []string       // the messages that the request's unit has mentioned, in requests and in answers
	sent     int            // how many messages the test had sent before the request
	open     time.Time      // when it was sent, or zero if it needs no answer
	greeted  time.Time      // when the handshake began of which it is a part, or zero
	connects bool           // it opens a session, for which a server may have to start a process
	answered time.Time      // when its answer began, or zero
}

// Describe decodes a change, and finds the messages that it mentions.
func (d *Decoder) Describe(m moment.Moment, data []byte) (moment.Moment, []operation.Operation) {
	e := d.exchangeOf(m)
	m.Rest = !m.HTTP() && e.head.Left > 0
	whole := d.withEarlierPieces(m, data)
	m, ops := d.namer.Describe(m, data)
	if units.InHTTP(m) {
		m.Completes = e.assemble(data, ops, d.test.Keys)
	}
	m.Log = m.Log && !d.test.holdsWork(m.Target)
	if !exportsTelemetry(m) { // an export comes by a timer, and must not look like late work
		m.Numbers = d.numbersOf(m, whole, ops)
	}
	m.About = m.Numbers
	if e.Unit == m.Unit {
		m.About = Union(e.about, m.Numbers)
	}
	now := d.test.Clock.Now()
	*e = exchange{
		Moment: m, ops: ops, data: data, head: e.head, about: m.About, sent: d.test.Sent(),
		connects: e.opensSession(m), greeted: e.handshakeOf(m, now),
	}
	if !oneWay(m) && !m.Upkeep {
		e.open = now
	}
	if d.test.InBaseline() && !d.test.known {
		d.test.learnWords(m, ops)
	}
	return m, ops
}

// holdsWork reports whether a file that looks like a log is more than that. The mere existence of
// a file may mark the message in its name.
func (t *Test) holdsWork(path string) bool {
	return t.Matters(path) || t.Matcher.Find([]byte(path)) != nil
}

func exportsTelemetry(m moment.Moment) bool { return m.Log && m.Verb == moment.Send }

// oneWay reports whether no work waits for an answer to the data.
func oneWay(m moment.Moment) bool { return m.Datagram || m.Log }

// withEarlierPieces completes the data of a request that the program sends in several writes.
func (d *Decoder) withEarlierPieces(m moment.Moment, data []byte) []byte {
	if m.Verb != moment.Send {
		return data
	}
	return append(d.namer.Connection(m).Unfinished(), data...)
}

// opensSession reports whether the next request of a connection is its first, or a login.
func (e *exchange) opensSession(m moment.Moment) bool {
	if m.Verb != moment.Send || oneWay(m) {
		return false
	}
	return e.Unit == 0 || m.LogsIn()
}

// handshakeOf returns when the handshake began of which the next request is a part, or zero. A client may need
// several writes before the server answers, as that of NATS does with CONNECT and PING.
func (e *exchange) handshakeOf(m moment.Moment, now time.Time) time.Time {
	switch {
	case e.opensSession(m):
		return now
	case e.answered.IsZero():
		return e.greeted
	}
	return time.Time{}
}

func (d *Decoder) exchangeOf(m moment.Moment) *exchange {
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
func (d *Decoder) numbersOf(m moment.Moment, data []byte, ops []operation.Operation) []string {
	text := slices.Clip(data)
	for _, op := range ops {
		for _, arg := range op.Args {
			text = append(append(text, ' '), arg...)
		}
	}
	if numbers := d.test.Mentioned(text, m.Target); numbers != nil {
		return numbers
	}
	if m.Operation == "" || ops[0].Protocol == operation.PostgreSQL { // no binary parameter is left to search
		return nil
	}
	return d.test.Matcher.FindEncoded(text)
}

// Union returns the sorted texts of two lists, each once.
func Union(a, b []string) []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

// Answer is a piece of data from a server.
type Answer struct {
	Data      []byte        // in a form that can be searched
	Numbers   []string      // the messages that it mentions
	Unchanged bool          // the server reports that no row has changed
	Error     string        // with which the server has refused the request
	Staged    string        // see operation.Answer
	Request   moment.Moment // zero if the server speaks first
	Early     bool          // the request is older than the test's first message
}

// Answer decodes data that the program is about to read.
func (d *Decoder) Answer(m moment.Moment, data []byte) Answer {
	decoded, asked := d.namer.Answer(m, data), d.exchangeOf(m)
	d.test.timeAnswer(asked)
	data = slices.Concat(data, []byte{0}, decoded.Plain)
	numbers := d.test.Matcher.Find(data)
	if numbers != nil {
		asked.about = Union(asked.about, numbers)
	}
	return Answer{
		Data: data, Numbers: numbers, Unchanged: decoded.Unchanged, Error: decoded.Error, Staged: decoded.Staged,
		Request: asked.Moment, Early: asked.sent == 0,
	}
}

// HasStaged reports whether changed rows wait for a commit on a moment's connection.
func (d *Decoder) HasStaged(m moment.Moment) bool { return d.namer.Connection(m).HasStaged() }

// Transaction identifies the transaction of the latest request on a moment's connection.
func (d *Decoder) Transaction(m moment.Moment) string {
	return cmp.Or(d.namer.Connection(m).Transaction(), m.Connection)
}

// AddTo adds what the answer shows to the instance's request, in the first of some lines that has that request.
func (a Answer) AddTo(instance int, lines ...moment.Line) {
	if a.Request.Unit == 0 {
		return
	}
	request := latestOf(a.Request.Unit, instance, lines)
	if request == nil {
		return
	}
	request.Fetched = Union(request.Fetched, a.Numbers)
	if a.Unchanged {
		request.Unchanged = true
	}
	if a.Error != "" && request.Name() == a.Request.Name() { // the line may lack the request itself
		request.Failed, request.Error = true, a.Error
	}
}

// latestOf returns the latest moment of a unit, or nil.
func latestOf(unit, instance int, lines []moment.Line) *moment.Moment {
	for _, line := range lines {
		for i := len(line) - 1; i >= max(0, len(line)-timing.MostJobSteps); i-- {
			if line[i].Unit == unit && line[i].Instance == instance {
				return &line[i]
			}
		}
	}
	return nil
}

// Words returns the statements or the arguments of the latest request on a moment's connection.
func (d *Decoder) Words(m moment.Moment) (words []string) {
	e := d.exchangeOf(m)
	for _, op := range e.ops {
		if e.SQL {
			words = append(words, op.Code())
		} else {
			words = append(words, op.Args...)
		}
	}
	return words
}

// MayTake reports whether the latest request on a moment's connection may take a job out of Redis.
func (d *Decoder) MayTake(m moment.Moment) bool {
	return slices.ContainsFunc(d.exchangeOf(m).ops, operation.Operation.MayTake)
}

// Failing returns a substitute for a held request, whose first change the server will answer with an error.
func (d *Decoder) Failing(m moment.Moment, f operation.Failure) (_ operation.Substitute, possible bool) {
	e := d.exchangeOf(m)
	return d.namer.Connection(m).Fail(e.data, e.ops, slices.IndexFunc(e.ops, operation.Operation.Writes), f)
}

// Abandon notes that a request will get no answer.
func (d *Decoder) Abandon(m moment.Moment) {
	e := d.exchangeOf(m)
	e.open, e.greeted, e.connects = time.Time{}, time.Time{}, false
}

package moment

import (
	"bytes"
	"cmp"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/operation"
)

// Namer describes the changes of a single program. The zero value is ready to use.
type Namer struct {
	sessions map[string]*session
	scripts  map[string]string // the titles of Redis scripts, by hash
	units    int
}

// session is what the earlier requests of a connection have shown.
type session struct {
	operation.Connection
	request string // the latest HTTP request
	split   bool   // the latest write was only a piece of a request to a database
	text    string // of the latest request's first piece
	unit    int
	changes []string // the latest distinct changes of the open transaction
	size    int      // of the latest request under TLS
}

var (
	// telemetryRequest matches the endpoints of OTLP and of Sentry.
	telemetryRequest = lazy.Regexp(`^POST \S*/(v1/(traces|metrics|logs)|opentelemetry\.proto\.collector\.\S+|api/\d+/(envelope|store)/?)$`)
	statsD           = lazy.Regexp(`^[^\s:|]+:[^\s|]+\|(c|g|ms|h|s|d)($|[|\n])`)
)

// Describe returns a moment with the facts that its data shows, and the operations that the data completes.
// It must get all requests in their order.
func (n *Namer) Describe(m Moment, data []byte) (Moment, []operation.Operation) {
	m.Log = IsLog(m.Target)
	if m.Verb != Send {
		return m, nil
	}
	if bytes.HasPrefix(data, []byte("\x17\x03\x03")) { // a TLS record with application data
		m.Encrypted, m.Text = len(data), "" // ciphertext can be printable by chance
	}
	s := n.sessionOf(m)
	m = n.begin(s, m)
	data, ops := s.join(data, m.Text)
	m.Text = s.text
	switch {
	case s.split: // the server does nothing until the last piece, which stands for the request
		m.Reads, m.Upkeep = true, true
	case s.request != "" && m.Encrypted == 0:
		if m.Log = telemetryRequest().MatchString(s.request); m.Rest {
			m.Title = "the body of " + s.request
		}
		m.Opaque = !strings.HasPrefix(s.request, "GET ")
	case m.Datagram:
		m.Log = m.Log || statsD().Match(data)
	case len(data) > 0 && !s.Incomplete() || ops != nil: // otherwise the request is in doubt
		if m = m.with(ops); m.Operation == "" && m.Title == "" {
			m.Title = printable(n.redis(data))
		}
		if strings.EqualFold(m.Text, "MULTI") {
			m.Title = cmp.Or(m.Title, pipeline(data))
		}
	}
	return s.place(m), ops
}

// join decodes a write, and returns its data with the earlier pieces of the same request.
func (s *session) join(data []byte, text string) (whole []byte, ops []operation.Operation) {
	if s.split {
		whole = append(s.Unfinished(), data...)
	} else {
		whole, s.text = data, text
	}
	ops = s.Write(data)
	s.split = ops == nil && s.Unfinished() != nil
	return whole, ops
}

// begin starts a new unit, unless a moment continues a transaction or a request.
func (n *Namer) begin(s *session, m Moment) Moment {
	if m.HTTP() {
		s.request = m.Text
	} else if s.request != "" && s.Incomplete() {
		m.Rest = true
	}
	if continues := s.InTransaction() || m.Rest || s.split; !continues {
		n.units++
		s.unit, s.changes = n.units, nil
	}
	return m
}

// place completes a request with its position in its unit.
func (s *session) place(m Moment) Moment {
	const mostChanges = 4
	if m.Unit, m.Within = s.unit, strings.Join(s.changes, "; "); m.Encrypted > 0 {
		m.Within, s.size = strconv.Itoa(s.size)+" bytes", m.Encrypted
	}
	if name := General(m.Operation); m.InTransaction && name != "" && !slices.Contains(s.changes, name) {
		s.changes = append(s.changes[max(0, len(s.changes)+1-mostChanges):], name)
	}
	return m
}

// Answer takes the data that the program has read from a server.
func (n *Namer) Answer(m Moment, data []byte) operation.Answer { return n.sessionOf(m).Read(data) }

// Connection returns the decoder of a request's connection.
func (n *Namer) Connection(m Moment) *operation.Connection { return &n.sessionOf(m).Connection }

func (n *Namer) sessionOf(m Moment) *session {
	if n.sessions == nil {
		n.sessions, n.scripts = map[string]*session{}, map[string]string{}
	}
	s := n.sessions[m.Target+m.Connection]
	if s == nil {
		s = new(session)
		n.sessions[m.Target+m.Connection] = s
	}
	return s
}

// with returns a request with the effect and the name of its operations.
func (m Moment) with(ops []operation.Operation) Moment {
	m.Reads = !slices.ContainsFunc(ops, operation.Operation.Writes)
	m.Upkeep = !slices.ContainsFunc(ops, func(o operation.Operation) bool { return o.Effect != operation.Upkeep })
	if len(ops) == 0 {
		return m
	}
	main := operation.Main(ops)
	m.InTransaction = !m.Reads && !slices.ContainsFunc(ops, func(o operation.Operation) bool { return o.Writes() && !o.InTransaction })
	m.Opaque, m.Log = slices.ContainsFunc(ops, opaque), m.Log || main.Protocol == operation.HTTP2 && telemetryRequest().MatchString(main.Text)
	m.Unchanged, m.Continues = main.Unchanged && !slices.ContainsFunc(ops, changes), main.Continues
	if m.SQL = main.Protocol == operation.PostgreSQL || main.Protocol == operation.MySQL; m.SQL {
		m.Code = crc32.ChecksumIEEE([]byte(General(strings.Join(strings.Fields(main.Code()), ""))))
	}
	m.ForUpdate = slices.ContainsFunc(ops, operation.Operation.Locks)
	m.Redis, m.MongoDB = main.Protocol == operation.Redis, main.Protocol == operation.MongoDB
	m.Undoable = m.InTransaction && (main.Protocol == operation.PostgreSQL || main.Protocol == operation.Redis)
	if m.Operation = printable(main.Name); !m.shows(main) {
		m.Title = m.Operation
	}
	return m
}

func changes(o operation.Operation) bool { return o.Writes() && !o.Unchanged }

// opaque reports whether the same operation may do work at one time, and nothing at another.
func opaque(o operation.Operation) bool {
	return o.RunsScript() || o.Opaque() || o.Protocol == operation.Unknown || o.Protocol == operation.HTTP2
}

// shows reports whether the moment's text is the beginning of an operation's SQL, and so needs no title.
func (m Moment) shows(o operation.Operation) bool {
	verb, _, _ := strings.Cut(strings.ToUpper(o.Name), " ")
	plain := o.Protocol == operation.PostgreSQL || o.Protocol == operation.MySQL && strings.HasPrefix(strings.ToUpper(m.Text), verb)
	return plain && o.Text != "" && !o.Prepared && o.Effect != operation.Commit
}

// Locks reports whether the moment is a query that locks its rows.
func (m Moment) Locks() bool {
	return m.ForUpdate || operation.Operation{Protocol: operation.PostgreSQL, Text: m.Text}.Locks()
}

// LogsIn reports whether the moment opens a session with a database.
func (m Moment) LogsIn() bool { return strings.HasPrefix(m.Operation, operation.Login) }

// IsLog reports whether a file or a socket is named like a log.
func IsLog(target string) bool { return logs.MatchString(target) }

// Package moment describes what a program does with its messages as one ordered line, and
// finds the place in that line where a fault strikes.
package moment

import (
	"cmp"
	"regexp"
	"strings"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
)

// The verbs of the moments that the proxy sees. The tracer adds the verbs of lasting changes.
const (
	Delivery = "delivery"
	Publish  = "publish"
	Ack      = "ack"
	Reject   = "reject"
	Requeue  = "requeue"
)

// The verbs of a program that serves requests.
const (
	Call   = "request" // a request of the test arrives
	Answer = "answer"  // the caller learns that its request has succeeded
	Push   = "push"    // data for another client, on a connection that the program has accepted
)

// Moment is one action of a program, or one delivery to it.
type Moment struct {
	Verb   string `json:"verb"`
	Target string `json:"target,omitempty"` // a file, a server, or the destination of a published message
	Text   string `json:"text,omitempty"`   // the readable beginning of the written data
	// Title names a request better than Text does; see Namer. Patterns ignore the title.
	Title string `json:"title,omitempty"`
	// Operation names an SQL statement, a MongoDB command or a mail in a way that holds for every message.
	Operation string   `json:"operation,omitempty"`
	Numbers   []string `json:"numbers,omitempty"` // the messages that the moment mentions
	// Provisional marks a part of a transaction. A crash before this moment has the same
	// result as a crash before the commit.
	Provisional bool `json:"provisional,omitempty"`
	Reads       bool `json:"reads,omitempty"`  // the request is known to change nothing
	Log         bool `json:"log,omitempty"`    // a log line or telemetry that neither a probe nor the program reads
	Rest        bool `json:"rest,omitempty"`   // the data continues an HTTP request
	Upkeep      bool `json:"upkeep,omitempty"` // a login, a ping, or the like; Reads is set too
	// InTransaction marks a change between BEGIN and COMMIT. Undoable is set if a crash is sure to roll it back,
	// which in MySQL depends on the statement and on the table.
	InTransaction bool `json:"inTransaction,omitempty"`
	Undoable      bool `json:"undoable,omitempty"`
	// Opaque marks a change whose request does not show what it does, such as the call of a stored function.
	Opaque bool `json:"opaque,omitempty"`
	// ForUpdate marks a query that locks its rows, which Text may be too short to show. Locks also serves older histories.
	ForUpdate bool `json:"forUpdate,omitempty"`
	// At most one of these three names the protocol of a request.
	SQL     bool `json:"sql,omitempty"`
	Redis   bool `json:"redis,omitempty"`
	MongoDB bool `json:"mongoDB,omitempty"`
	// Code is a checksum of the SQL without its values.
	Code uint32 `json:"-"`
	// Continues marks data under TLS or of an unknown protocol that follows other data before any answer.
	Continues bool `json:"continues,omitempty"`
	// Unchanged is set if the server has reported no changed row, for this request or for the transaction that it commits.
	Unchanged bool `json:"unchanged,omitempty"`
	// Failed is set if a database has answered with an error. Error is its text, which may quote the user's data.
	Failed bool   `json:"failed,omitempty"`
	Error  string `json:"-"`

	// Unit is the same for all requests of a transaction. It counts from 1 in each instance.
	Unit int `json:"unit,omitempty"`
	// Within tells moments with the same name apart. It holds the earlier changes of a transaction, the queue of
	// a delivery or an ack, or the size of the previous request under TLS.
	Within string `json:"within,omitempty"`
	// About holds the messages that the unit has mentioned so far, and Fetched those in the answer to this request.
	About   []string `json:"about,omitempty"`
	Fetched []string `json:"-"`
	// Part counts the messages of a life cycle from 0, up to the latest one that has arrived.
	Part int `json:"part,omitempty"`
	// Own is set if About has one of the messages with which the line has begun.
	Own bool `json:"own,omitempty"`
	// These four are set only in the lines of a profile.
	Handler    int  `json:"-"`                    // counts the deliveries and requests so far
	Background bool `json:"background,omitempty"` // the unit is no work for the line's messages
	Polled     bool `json:"polled,omitempty"`     // the idle program makes this request too
	Relayed    bool `json:"relayed,omitempty"`    // the relay of an outbox does this

	// Chore marks a request to a job queue that mentions no job, such as an ack or a heartbeat.
	Chore     bool `json:"chore,omitempty"`
	Encrypted int  `json:"encrypted,omitempty"` // the size of a request under TLS
	// Unconfirmed marks a publish for which the program gets no confirm.
	Unconfirmed bool   `json:"unconfirmed,omitempty"`
	Connection  string `json:"-"` // of a push or a request
	From        string `json:"-"` // the earlier path of a renamed file
	Datagram    bool   `json:"-"` // the request uses UDP
	// Completes is the HTTP request that this data completes.
	Completes Request `json:"-"`
	// With lists the destinations of the publishes that an ack commits in the same transaction.
	With []string `json:"with,omitempty"`
	// Alarmed marks a change that the program has given a timeout with alarm or setitimer.
	Alarmed bool `json:"alarmed,omitempty"`
	// Late is set if the program has acknowledged the message that this moment works on.
	Late     bool      `json:"late,omitempty"`
	Time     time.Time `json:"time,omitzero"`
	Instance int       `json:"instance,omitempty"` // of the program, from 1
	Thread   int       `json:"thread,omitempty"`   // makes the lasting change; 0 for the moments that the proxy sees
	Worker   int       `json:"worker,omitempty"`   // the thread's process, if that process descends from the consumer
	// Stack holds the user's frames, innermost first. Only the run that finds the source lines has them.
	Stack []Frame `json:"-"`
	// Plain is the moment before Hidden has changed it, or nil.
	Plain *Moment `json:"-"`
}

// Refusal returns the moment at which a program refuses messages.
func Refusal(requeue bool) Moment {
	if requeue {
		return Moment{Verb: Requeue}
	}
	return Moment{Verb: Reject}
}

// Works reports whether the moment is a lasting change or a publish.
func (m Moment) Works() bool {
	return !m.Arrives() && !m.Settles() && m.Verb != Reject && m.Verb != Requeue
}

// Arrives reports whether the moment is a delivery or a request.
func (m Moment) Arrives() bool { return m.Verb == Delivery || m.Verb == Call }

// Settles reports whether the moment is an ack or an answer.
func (m Moment) Settles() bool { return m.Verb == Ack || m.Verb == Answer }

// Changes reports whether the moment may be a part of the work: a write or a request that is no
// query, chore or log line, and does not belong to the background.
func (m Moment) Changes() bool {
	return m.Works() && m.Verb != Publish && !m.Reads && !m.Log && !m.Chore && !m.Background
}

// TakesEffect reports whether the moment ends a unit: something that happens as a whole or not at all, such
// as a transaction, a statement outside one, an HTTP request, a mail, a publish, an ack or a change to a file.
func (m Moment) TakesEffect() bool {
	return !m.Arrives() && !m.Reads && !m.Log && !m.Provisional && !m.Undoable && !m.Rest && !m.Background
}

var (
	logs    = regexp.MustCompile(`(?i)\.log(\.[\d.-]+)?$|(^|/)logs?/|^/dev/log$|^/run/systemd/journal/`)
	commits = regexp.MustCompile(`(?i)^COMMIT\b`)
	begins  = regexp.MustCompile(`(?i)^(BEGIN|START TRANSACTION)\b`)
)

// Commits reports whether the moment ends a transaction of a database.
func (m Moment) Commits() bool {
	return m.Text == "COMMIT" || m.Verb == Send && commits.MatchString(cmp.Or(m.Operation, m.Text))
}

// Begins reports whether the moment starts a transaction on a server.
func (m Moment) Begins() bool {
	return m.Verb == Send && m.Reads && begins.MatchString(cmp.Or(m.Operation, m.Text))
}

// Database returns the SQLite database to which a provisional write belongs.
func (m Moment) Database() string {
	return strings.TrimSuffix(strings.TrimSuffix(m.Target, "-journal"), "-wal")
}

// Label names the moment in a sentence.
func (m Moment) Label() string {
	switch text := []rune(m.Text); {
	case m.Encrypted > 0:
		return "an encrypted request to " + m.Target
	case m.Title != "":
		return m.Title
	case m.Verb == Send && (m.Text == "" || m.Rest):
		return "a request to " + m.Target
	case m.Verb == Push:
		return "a push to a client"
	case m.Verb != Send && !m.Commits():
		return strings.TrimSpace(m.Verb + " " + m.Target)
	case len(text) > patternLength:
		return string(text[:patternLength-1]) + "…"
	}
	return m.Text
}

// String returns a description such as `send 127.0.0.1:5432: COMMIT`.
func (m Moment) String() string {
	s := strings.TrimSpace(m.Verb + " " + m.Target)
	if m.Text != "" {
		s += ": " + m.Text
	}
	return s
}

// Titled returns the description, followed by the title in brackets.
func (m Moment) Titled() string {
	if m.Title == "" || m.Title == m.Text {
		return m.String()
	}
	return m.String() + " [" + m.Title + "]"
}

// Name returns the description without the parts that differ from message to message.
func (m Moment) Name() string { return General(m.String()) }

// Object returns the name without the text.
func (m Moment) Object() string { return General(strings.TrimSpace(m.Verb + " " + m.Target)) }

// changing matches UUIDs, hashes, the names of temporary files, and numbers.
var changing = regexp.MustCompile(`(?i)[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|\b[0-9a-f]{8,}\b|\btmp\.?\w{6,}|\d+([.:]\d+)*`)

// generalCache remembers the results for short texts. The engine compares the same moments many times.
var generalCache, _ = lru.New[string, string](4096) // fails only for a size below 1

// General replaces the parts of a text that differ from message to message with #.
func General(text string) string {
	const longestKept = 1024
	general, known := generalCache.Get(text)
	if known {
		return general
	}
	if general = generalize(text); len(text) <= longestKept {
		generalCache.Add(strings.Clone(text), general)
	}
	return general
}

func generalize(text string) string {
	for { // a replacement can uncover another part
		general := changing.ReplaceAllString(text, "#")
		if general == text {
			return general
		}
		text = general
	}
}

package sender

import (
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/observe/tracer"
)

// recorder watches one run of a command.
type recorder struct {
	Replayable
	identity identity
	starts   int
	words    string // the command's arguments and variables

	mu                 sync.Mutex
	began, lastRequest time.Time
	server, target     string
	connections        []*connection // in the order of their first use
	opened             int
	files              files
	didMore            bool // than talk to one server
}

// connection holds the bytes that have passed through one.
type connection struct {
	name           string
	opened         int // counts the connections that the command had opened when it first used this one
	sent, received []byte
}

// isIdle reports whether the command has neither changed nor read any data through a connection. A client may open one to
// check the server, or to subscribe to a result that it never reads.
func (c *connection) isIdle() bool {
	requests, opening := split(c.sent), 0
	for _, request := range requests {
		if operation.OnlyOpensRedis([]byte(request)) {
			opening++
		} else if !operation.SubscribesInRedis([]byte(request)) {
			return false
		}
	}
	return requests != nil && len(split(c.received)) == opening
}

func newRecorder(c Replayable) *recorder {
	return &recorder{Replayable: c, began: c.Now(), files: files{}}
}

func (r *recorder) with(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
}

func (r *recorder) attach(t *tracer.Options) {
	r.starts++
	r.words = strings.Join(slices.Concat(t.Command, t.Env), " ")
	t.Route, t.RouteSocket = r.routing(t.Route), r.routing(t.RouteSocket)
	if relay := t.Relay; relay != nil {
		t.Relay = func(server string) string {
			r.with(func() { r.opened++ })
			return relay(server)
		}
	}
	t.Change = func(c tracer.Change) {
		r.with(func() {
			conn := r.connection(c.Connection)
			r.expect(&r.target, c.Target)
			conn.sent, r.lastRequest = append(conn.sent, c.Data...), r.Now()
			r.didMore = r.didMore || c.Verb != "send" || c.Datagram
		})
	}
	t.Answered = func(c tracer.Change) {
		r.with(func() {
			conn := r.connection(c.Connection)
			conn.received = append(conn.received, c.Data...)
		})
	}
	t.Reading = func(path string) {
		if !r.Provided(path) {
			r.with(func() { r.files.add(r.Files, r.Files.Original(path)) })
		}
	}
	r.identity.attach(t)
}

// connection needs the lock.
func (r *recorder) connection(name string) *connection {
	i := slices.IndexFunc(r.connections, func(c *connection) bool { return c.name == name })
	if i < 0 {
		i, r.connections = len(r.connections), append(r.connections, &connection{name: name, opened: r.opened})
	}
	return r.connections[i]
}

// usesInTurn reports whether the command has used each connection before it has opened the next. Only then can a hand-over
// tell which one is that of the conversation.
func (r *recorder) usesInTurn() bool {
	for i, c := range r.connections {
		if c.opened > i+1 {
			return false
		}
	}
	return true
}

// routing notes each connection, because one to a broker or a mock causes no change.
func (r *recorder) routing(route func(tracer.Destination) tracer.Route) func(tracer.Destination) tracer.Route {
	if route == nil {
		return nil
	}
	return func(to tracer.Destination) tracer.Route {
		server := to.Addr.String()
		if to.Host != "" {
			server = net.JoinHostPort(to.Host, strconv.Itoa(int(to.Addr.Port())))
		}
		r.with(func() {
			r.expect(&r.server, server)
			r.didMore = r.didMore || to.Path != ""
		})
		return route(to)
	}
}

// expect keeps the first value of something of which there must be only one. It needs the lock.
func (r *recorder) expect(only *string, value string) {
	if *only == "" {
		*only = value
	}
	r.didMore = r.didMore || *only != value
}

// take returns the run, if it was a single conversation with Redis. The command must have ended.
func (r *recorder) take() (_ *take, replayable bool) {
	t := &take{server: r.server, target: r.target, began: r.began, lasted: r.Now().Sub(r.began), files: r.files}
	working := slices.DeleteFunc(slices.Clone(r.connections), (*connection).isIdle)
	if len(working) != 1 || !r.usesInTurn() {
		return nil, false
	}
	t.requests, t.answers, t.idleBefore = split(working[0].sent), split(working[0].received), slices.Index(r.connections, working[0])
	if allAnswered := len(t.requests) > 0 && len(t.answers) == len(t.requests); r.didMore || !allAnswered {
		return nil, false
	}
	t.values = valuesIn(t.requests, &r.identity, period{r.began, r.lastRequest})
	t.given = slices.DeleteFunc(t.values.ids(randomUUID), func(id string) bool { return !strings.Contains(r.words, id) })
	t.given = append(t.given, r.files.containing(r.Files, t.values.ids(randomUUID))...)
	t.values = t.values.without(t.given)
	return t, true
}

// split returns the commands or the answers in a stream, or nil if it holds anything else.
func split(stream []byte) (messages []string) {
	for len(stream) > 0 {
		size, message, err := operation.SplitRedis(stream, true)
		if err != nil {
			return nil
		}
		messages, stream = append(messages, string(message)), stream[size:]
	}
	return messages
}

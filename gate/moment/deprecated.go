package moment

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/operation"
)

// Of returns the moment with the facts that a single write shows.
//
// Deprecated: Use Namer.Describe, which also knows the earlier writes of the connection.
func (m Moment) Of(data []byte) Moment {
	described, _ := new(Namer).Describe(m, data)
	endsBlindly := described.Commits() // the transaction's changes came in earlier writes
	m.Log, m.Encrypted, m.Reads = described.Log, described.Encrypted, described.Reads && !endsBlindly
	return m
}

// Title returns a name that points to the code behind a request, or "" if the moment's text does so.
//
// Deprecated: Use Namer.Describe.
func (n *Namer) Title(m Moment, data []byte) string {
	m, _ = n.Describe(m, data)
	return m.Title
}

// graveyard matches the name of a place for failed jobs.
var graveyard = lazy.Regexp(`(?i)(?:^|[^a-z])(?:dead|dlq|failed|archived|discarded|poison|parked)(?:$|[^a-z]|letter)`)

// The requests that can put a job somewhere: by its ID, and together with its number.
var (
	addsID  = lazy.Regexp(`(?i)^([LR]PUSH|[SXZ]ADD|B?[LS]MOVE|B?RPOPLPUSH|EVAL\w*|INSERT|UPDATE .* = ')`)
	addsJob = lazy.Regexp(`(?i)^(H?M?SET|H?PUB |UPDATE|POST|PUT)`)
)

// Graveyards returns the keys, tables and subjects that are named like a place for failed jobs, and
// to which a request adds something.
//
// Deprecated: the stores show where a job is.
func (m Moment) Graveyards(data []byte) (names []string) {
	const longestKey = 100
	adds := func(request string) bool {
		return addsID().MatchString(request) || m.Numbers != nil && addsJob().MatchString(request)
	}
	commands := RedisCommands(data)
	if commands == nil && adds(m.Text) {
		names = strings.Fields(m.Text)
	}
	for _, command := range commands {
		if adds(command[0]) {
			names = append(names, keysOf(command)...)
		}
	}
	return slices.DeleteFunc(names, func(name string) bool {
		return len(name) > longestKey || name != printable(name) || !graveyard().MatchString(name)
	})
}

// keysOf returns the words of a Redis command that may be keys.
func keysOf(command []string) []string {
	name, end := strings.ToUpper(command[0]), 2
	switch {
	case strings.HasPrefix(name, "EVAL") && len(command) > 2:
		count, _ := strconv.ParseUint(command[2], 10, 8) // Redis refuses a wrong count
		return command[3:min(len(command), 3+int(count))]
	case strings.Contains(name, "MOVE"), name == "RPOPLPUSH":
		end = 3
	}
	return command[min(1, len(command)):min(len(command), end)]
}

// keepAlive matches the requests by which a pool or a driver checks its connections.
var keepAlive = lazy.Regexp(`(?i)^.?(PING|SELECT 1\b|hello|isMaster|BEGIN|ROLLBACK|COMMIT|the log(in|out)|/\* ping)`)

// Polls reports whether a request may look for unfinished work.
//
// Deprecated: every program now gets the time to settle.
func (m Moment) Polls(data []byte) bool {
	const tiny = 16 // bytes of a ping or an empty statement
	return m.Verb == Send && !m.Log && len(data) > tiny && !keepAlive().MatchString(m.Label())
}

// KeyIn returns the idempotency key in a JSON body or a form, or "".
//
// Deprecated: Use Keys.In.
func KeyIn(body []byte) string { return Keys(nil).In(body) }

// RedisCommands returns the words of the Redis commands in data. The last word may be cut.
//
// Deprecated: Use the operations from Namer.Describe.
func RedisCommands(data []byte) (commands [][]string) { return operation.RedisCommands(data) }

// MongoCommand is the head of a request to MongoDB.
type MongoCommand struct{ Name, Collection, Database string }

var mongoDatabase = lazy.Regexp(`(?s)\x02\$db\x00.\x00\x00\x00([^\x00]+)\x00`)

// MongoCommandOf reads an OP_MSG at the beginning of data.
//
// Deprecated: Use the operations from Namer.Describe.
func MongoCommandOf(data []byte) (c MongoCommand, found bool) {
	const opcodeAt, opMsg, sectionsAt, sequence, text, size = 12, 2013, 20, 1, 2, 4
	if len(data) <= sectionsAt || binary.LittleEndian.Uint32(data[opcodeAt:]) != opMsg {
		return c, false
	}
	rest := data[sectionsAt:]
	for len(rest) > size && rest[0] == sequence { // documents may precede the command
		rest = rest[min(len(rest), 1+int(binary.LittleEndian.Uint32(rest[1:]))):]
	}
	if len(rest) < 1+size+1 {
		return c, false
	}
	name, value, _ := bytes.Cut(rest[1+size+1:], []byte{0})
	c.Name = string(name)
	if rest[1+size] == text && len(value) > size {
		collection, _, _ := bytes.Cut(value[size:], []byte{0})
		c.Collection = string(collection)
	}
	if m := mongoDatabase().FindSubmatch(rest); m != nil {
		c.Database = string(m[1])
	}
	return c, c.Name != ""
}

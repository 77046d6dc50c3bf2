package moment

import (
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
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

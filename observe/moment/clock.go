package moment

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/operation"
)

// timedCommand matches the words by which a Redis command or script depends on the server's clock.
var timedCommand = lazy.Regexp(`(?i)expire|setex|\b(EX|PX|EXAT|PXAT|TIME|P?TTL|X[A-Z]{3,}|FCALL\w*|B[LRZ][A-Z]*(POP|MOVE)\w*)\b`)

// Clocked reports whether a change may depend on a clock that does not skip: that of a server, or the
// kernel's, which stamps new files.
func (m Moment) Clocked(data []byte) bool {
	switch {
	case m.Verb == Send:
		return operation.RedisCommands(data) == nil || timedCommand().Match(data)
	case m.Provisional, m.Log:
		return false
	}
	return slices.Contains([]string{"create", "rename", "mark", Push}, m.Verb)
}

// serverTime matches the functions that read the clock of PostgreSQL or MySQL.
const serverTime = `\b(?:(?:now|sysdate|curdate|curtime|timeofday|(?:clock|statement|transaction|unix)_timestamp)\(\d?\)|` +
	`(?:(?:current|utc)_(?:timestamp|date|time)|localtimestamp|localtime)\b(?:\(\d?\))?)`

// timedStatement matches SQL that compares a time with the server's clock, or computes a time from it.
var timedStatement = lazy.Regexp(`(?i)(?:[<>]=?[\s(]*|\bWHERE\b[^;\x00]*|(?:add|sub|diff)\w*\([^()]*)` + serverTime +
	`|` + serverTime + `[\s)]*[-+<>]`)

// Expires reports whether a request is known to set or to check an expiry on the server's clock.
func Expires(data []byte) bool {
	if operation.RedisCommands(data) != nil {
		return timedCommand().Match(data)
	}
	return timedStatement().Match(data)
}

// Scripts counts the Redis scripts that a request calls by their hashes, and those whose texts it has.
func Scripts(data []byte) (hashes, texts int) {
	for _, words := range operation.RedisCommands(data) {
		switch name := strings.ToUpper(words[0]); {
		case strings.HasPrefix(name, "EVALSHA"):
			hashes++
		case strings.HasPrefix(name, "EVAL"), name == "SCRIPT" && len(words) > 2 && strings.EqualFold(words[1], "LOAD"):
			texts++
		}
	}
	return hashes, texts
}

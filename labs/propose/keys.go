package propose

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/labs/probe"
)

// keys searches the keys of Redis that hold a message's number in their names, or that the program has named.
func (s *search) keys(ctx context.Context, at store, leads []Lead) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	keys, err := at.logIn(ctx, "KEYS *")
	if err != nil && !errors.Is(err, probe.ErrNothingYet) {
		s.cannot(at.name, err)
	}
	commands := lastCommands(leads)
	tried, alike := map[string]bool{}, map[string]int{}
	for _, key := range keys {
		if commands[key] != "" {
			alike[moment.General(key)]++
		}
	}
	for _, key := range keys {
		pattern := s.patternOf(key, ":")
		if general := moment.General(key); pattern == key && alike[general] >= max(2, len(s.Numbers)) {
			pattern = strings.ReplaceAll(general, "#", "*") // the program makes up a key for each message
		}
		named := pattern != key || commands[key] != "" || len(keys) <= mostPlaces
		if !named || tried[pattern] || len(tried) == mostPlaces {
			continue
		}
		tried[pattern] = true
		if err := s.key(ctx, at, key, pattern, commands[key]); err != nil {
			s.cannot("the key "+pattern+" of "+at.name, errors.Unwrap(err))
		}
	}
}

// lastCommands returns the last command for each word. An increment outranks later commands.
func lastCommands(leads []Lead) map[string]string {
	commands := map[string]string{}
	for _, l := range leads {
		for _, words := range operation.RedisCommands(l.Data) {
			for _, word := range words[1:] {
				if !strings.Contains(commands[word], "INCR") {
					commands[word] = strings.ToUpper(words[0])
				}
			}
		}
	}
	return commands
}

// key proposes the command that reads a key, or all keys of its pattern. written is the program's
// command for the key, or "".
func (s *search) key(ctx context.Context, at store, key, pattern, written string) error {
	kind, err := read(ctx, at.address+": TYPE "+redisWord(key), at.password)
	if errors.Is(err, probe.ErrNothingYet) { // the key has expired
		return nil
	}
	query := map[string]string{
		"string": "GET %s", "list": "LRANGE %s 0 -1", "set": "SMEMBERS %s", "hash": "HGETALL %s",
		"zset": "ZRANGE %s 0 -1", "stream": "XRANGE %s - +", "ReJSON-RL": "JSON.GET %s",
	}[lastWord(strings.Join(kind, " "))]
	if query == "" {
		return err
	}
	c := candidate{Proposal: Proposal{About: "the key " + pattern + " of " + at.name}, name: pattern}
	scored := strings.Replace(query, "ZRANGE %s 0 -1", "ZRANGE %s 0 -1 WITHSCORES", 1)
	unseen := written == "" || strings.HasPrefix(written, "EVAL") || written == "FCALL"
	switch clause := s.timesClause(ctx, at, fmt.Sprintf(scored, redisWord(key))); {
	case clause == "":
	case strings.Contains(written, "INCR"):
		query = scored + clause
	case unseen && !bookkeeping().MatchString(pattern):
		c.doubt = "if the values are totals, the probe misses duplicates unless it ends with '" + clause[1:] + "'"
	}
	if query == "HGETALL %s" && pattern != key && hasMadeUpField(ctx, at, key) {
		query = "HVALS %s" // a duplicate may add a field, and HGETALL has a single row for each hash of a pattern
	}
	return s.try(ctx, at, fmt.Sprintf(query, redisWord(pattern)), c)
}

// hasMadeUpField reports whether the only field of a hash is named by a time or an ID.
func hasMadeUpField(ctx context.Context, at store, key string) bool {
	fields, _ := read(ctx, at.address+": HKEYS "+redisWord(key), at.password) // the caller reads again
	return len(fields) == 1 && strings.Contains(moment.General(lastWord(fields[0])), "#")
}

// timesClause returns the clause for a query whose single row for a message ends with a total, or "".
func (s *search) timesClause(ctx context.Context, at store, query string) string {
	rows, _ := read(ctx, at.address+": "+query, at.password) // the caller reads again
	i := slices.IndexFunc(rows, func(row string) bool { return s.matcher.Find([]byte(row)) != nil })
	if _, most := bounds(s.matcher.Count(rows)); most != 1 || s.matcher.Find([]byte(lastWord(rows[i]))) != nil {
		return ""
	}
	switch amount, _ := strconv.ParseFloat(lastWord(rows[i]), 64); { // other text is no total
	case amount == 1:
		return " AS times"
	case amount > 0:
		return " / " + lastWord(rows[i]) + " AS times"
	}
	return ""
}

func lastWord(row string) string { return row[strings.LastIndexByte(row, ' ')+1:] }

// redisWord quotes a key for a probe's command.
func redisWord(key string) string {
	if !strings.ContainsAny(key, " \t\r\n\"'\\") {
		return key
	}
	return `"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(key) + `"`
}

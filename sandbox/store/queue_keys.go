package store

import (
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/operation"
)

// KeyUse learns from the requests to a Redis which of its keys belong to a job queue. Those are the keys of the request
// for a job, the keys that an idle worker writes, and each key that a request writes together with one of these.
type KeyUse struct {
	together map[string][]string // the distinct sets of families that a request or a transaction has written
	idle     map[string]bool
	open     map[string][]string // the families in the open transaction of each connection
}

// NewKeyUse returns the use of a server that has had no request.
func NewKeyUse() *KeyUse {
	return &KeyUse{together: map[string][]string{}, idle: map[string]bool{}, open: map[string][]string{}}
}

// Note takes a request. idle is set if the worker has come to rest without a job.
func (u *KeyUse) Note(connection string, ops []operation.Operation, idle bool) {
	names, inTransaction := u.open[connection]
	for _, op := range ops {
		inTransaction = (inTransaction || op.InTransaction) && op.Text != "EXEC" && op.Text != "DISCARD"
		names = append(names, namesInScript(op)...)
		if !changesData(op) {
			continue
		}
		for _, key := range redisKeys(op.Text, op.Args) {
			names = append(names, general(key))
			if idle {
				u.idle[general(key)] = true
			}
		}
	}
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	u.together[strings.Join(names, " ")] = names
	if delete(u.open, connection); inTransaction {
		u.open[connection] = names
	}
}

var quotedName = lazy.Regexp(`["']([^"'\s]+:[^"'\s]*)["']`)

// namesInScript returns the keys and the prefixes that a script has beside its declared keys.
func namesInScript(op operation.Operation) (names []string) {
	if !op.RunsScript() && op.Text != "SCRIPT" && op.Text != "FUNCTION" {
		return nil
	}
	for _, arg := range op.Args {
		if isPrefix(arg) {
			names = append(names, general(arg))
		} else if strings.Contains(arg, "call(") {
			for _, found := range quotedName().FindAllStringSubmatch(arg, -1) {
				names = append(names, general(found[1]))
			}
		}
	}
	return names
}

func isPrefix(name string) bool { return strings.HasSuffix(name, ":") }

// Polls reports whether an idle worker writes a key of a request.
func (u *KeyUse) Polls(request []string) bool {
	return slices.ContainsFunc(request, func(word string) bool { return u.idle[general(word)] })
}

// Complete returns a queue with all keys that the program has written. Those that it has already keep their side, because
// all runs that are compared must leave out the same.
func (u *KeyUse) Complete(q Queue) Queue {
	keys := maps.Clone(u.idle)
	for _, word := range q.Fetch {
		keys[general(word)] = true
	}
	maps.Copy(keys, q.Keys)
	touchesQueue := func(names []string) bool {
		return slices.ContainsFunc(names, func(name string) bool { return keys[name] })
	}
	for decided := -1; decided < len(keys); {
		decided = len(keys)
		u.spread(keys, touchesQueue, true)
	}
	u.spread(keys, func([]string) bool { return true }, false)
	q.Keys = keys
	return q
}

// spread decides the undecided names of some requests.
func (u *KeyUse) spread(keys map[string]bool, applies func(names []string) bool, isQueues bool) {
	for _, names := range u.together {
		if !applies(names) {
			continue
		}
		for _, name := range names {
			if _, decided := keys[name]; !decided {
				keys[name] = isQueues
			}
		}
	}
}

package store

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/scenario"
)

// Queue describes a job queue. The zero value stands for a program without one.
type Queue struct {
	Server string
	Fetch  []string // the statements and the keys of the request that has delivered the first job
	// Keys says for each family of Redis keys that the program writes whether it is the queue's; see KeyUse. A name that
	// ends with a colon is a prefix from which a script builds its keys.
	Keys map[string]bool
}

// Has reports whether a table holds the queue's own records. An SQL table does if the request for a job names it, or if it
// refers to such a table. A key does if it shares the namespace of a name in that request, and the handler does not write it.
func (q Queue) Has(t Table) bool {
	if q.Server == "" || t.Store != q.Server {
		return false
	}
	if t.Kind == scenario.ProbeRedis {
		space, _, _ := strings.Cut(t.Name, ":")
		inSpace := func(key string) bool { return strings.HasPrefix(moment.General(key)+":", space+":") }
		return slices.ContainsFunc(q.Fetch, inSpace) && !q.isHandlers(t.Name)
	}
	words := Words(strings.Join(q.Fetch, " "))
	named := func(table string) bool {
		schemaOrTable, _, _ := strings.Cut(table, ".")
		return slices.Contains(words, schemaOrTable)
	}
	for _, ref := range t.References {
		if named(ref.Table) {
			return true
		}
	}
	return named(t.Name)
}

// isHandlers reports whether the program writes a family of keys apart from the queue. A key that none of its requests
// names comes from the sender, or from a script of the queue.
func (q Queue) isHandlers(family string) bool {
	if isQueues, named := q.Keys[family]; named {
		return !isQueues
	}
	for name, isQueues := range q.Keys {
		if !isQueues && isPrefix(name) && strings.HasPrefix(family, name) {
			return true
		}
	}
	return false
}

// Taken counts the jobs in one of the queue's tables that a worker has taken and not acknowledged: the pending entries of
// a stream, or the elements of the list into which the request for a job moves it.
func (q Queue) Taken(t Table) (jobs int) {
	isDestination := t.Kind == scenario.ProbeRedis && len(q.Fetch) > 1 && general(q.Fetch[1]) == t.Name && q.Fetch[0] != q.Fetch[1]
	for _, row := range t.Rows {
		if inList := row.Key == ""; row.Pending || inList && isDestination {
			jobs++
		}
	}
	return jobs
}

// Pattern returns the namespace of one of the queue's tables, or only its name if the handler writes there too.
func (q Queue) Pattern(name string) string {
	for other, isQueues := range q.Keys {
		if !isQueues && Namespace(other) == Namespace(name) {
			return name
		}
	}
	return Namespace(name)
}

var afterNamespace = lazy.Regexp(`([:.]).*`)

// Namespace returns a pattern for the tables that share the beginning of a name, such as bull:*.
func Namespace(name string) string { return afterNamespace().ReplaceAllString(name, "$1*") }

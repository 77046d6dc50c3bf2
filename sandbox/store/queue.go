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
}

// Has reports whether a table holds the queue's own records: the request for a job names it, or it shares the
// namespace of a name in that request, or it refers to such a table.
func (q Queue) Has(t Table) bool {
	if q.Server == "" || t.Store != q.Server {
		return false
	}
	if t.Kind == scenario.ProbeRedis {
		space, _, _ := strings.Cut(t.Name, ":")
		return slices.ContainsFunc(q.Fetch, func(key string) bool { return strings.HasPrefix(moment.General(key)+":", space+":") })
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

var afterNamespace = lazy.Regexp(`([:.]).*`)

// Namespace returns a pattern for the tables that share the beginning of a name, such as bull:*.
func Namespace(name string) string { return afterNamespace().ReplaceAllString(name, "$1*") }

package discover

import (
	"fmt"
	"slices"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
)

// variants tells handlers apart that make the same statements, as those of an ORM do. It returns, for each sample, the index of the
// first one of its handler. Samples with one path have different handlers if neither their fields nor their effects link them.
// One difference alone proves nothing: a field may be optional, and an upsert adds a row at one time and changes it at another.
func (s Survey) variants() []int {
	first := make([]int, len(s.Traces))
	holder := map[string]int{} // a sample that has had some fields or effects
	for i, t := range s.Traces {
		first[i] = i
		for _, link := range []string{fmt.Sprintf("%s fields %q", t.path(), fieldsOf(s.Samples[i])), fmt.Sprintf("%s effects %q", t.path(), t.Effects)} {
			if other, known := holder[link]; known {
				join(first[:i+1], first[other], first[i])
			}
			holder[link] = i
		}
	}
	return first
}

// join gives the members of two groups the lower of their numbers.
func join(groups []int, a, b int) {
	for i, group := range groups {
		if group == max(a, b) {
			groups[i] = min(a, b)
		}
	}
}

var jsonName = lazy.Regexp(`"[^"\\]+"\s*:`)

// fieldsOf returns the names of the fields in a JSON body, at any depth.
func fieldsOf(s message.Sample) (names []string) {
	for _, name := range jsonName().FindAll(wire.Unzipped(s.RawBody()), -1) {
		names = append(names, moment.General(string(name)))
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

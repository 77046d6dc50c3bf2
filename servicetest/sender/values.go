package sender

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/internal/lazy"
)

// value is a part of a request that is new in each run: an ID, or a reading of the clock. Nothing else can be
// made anew, because any other random text may be a signature, and any other time may be rounded or random.
type value struct {
	text    string
	kind    idKind   // 0 for a time
	reading *reading // nil for an ID
}

// values holds a value each time that it occurs. The requests of equal patterns have theirs in the same order.
type values []value

// bulkLength is left out of a pattern, because a fraction of a second may lack its last zeros.
var bulkLength = lazy.Regexp(`\$\d+\r\n`)

// valuesIn returns the values in the requests that a run of a command has made during a period.
func valuesIn(requests []string, of *identity, during period) (all values) {
	for _, request := range requests {
		all = slices.Concat(all, of.idsIn(request), readingsIn(request, during))
	}
	return all
}

// ids returns each ID of some kinds once.
func (vs values) ids(kinds ...idKind) (ids []string) {
	for _, v := range vs {
		if slices.Contains(kinds, v.kind) && !slices.Contains(ids, v.text) {
			ids = append(ids, v.text)
		}
	}
	return ids
}

func (vs values) without(texts []string) values {
	return slices.DeleteFunc(slices.Clone(vs), func(v value) bool { return slices.Contains(texts, v.text) })
}

// pattern replaces each ID in a message by its number, and each time by its form.
func (vs values) pattern(message string) string {
	names, ids := map[string]string{}, vs.ids(randomUUID, randomBytes, processID, replyAddress)
	for _, v := range vs {
		if v.reading == nil {
			names[v.text] = fmt.Sprintf("\x00{ID %d}", slices.Index(ids, v.text))
		} else {
			names[v.text] = "\x00{" + v.reading.form + "}"
		}
	}
	return bulkLength().ReplaceAllLiteralString(replacer(names).Replace(message), "$")
}

// renewed returns the values that a run would have now. The runs of a command are apart by the time that each has
// lasted, so a program may rely on their times being different. renewed therefore lets the clock tick first.
func (vs values) renewed(ctx context.Context, now func() time.Time, lasted time.Duration) values {
	texts := map[string]string{}
	for _, v := range vs {
		if v.reading == nil {
			texts[v.text] = v.another()
		}
	}
	times := slices.DeleteFunc(slices.Clone(vs), func(v value) bool { return v.reading == nil })
	slices.SortFunc(times, func(a, b value) int { return a.reading.at.Compare(b.reading.at) })
	for _, v := range times {
		if texts[v.text] != "" {
			continue
		}
		select {
		case <-ctx.Done():
		case <-time.After(min(v.reading.tick, lasted)):
		}
		texts[v.text] = v.reading.write(now())
	}
	fresh := slices.Clone(vs)
	for i := range fresh {
		fresh[i].text = texts[fresh[i].text]
	}
	return fresh
}

// translation replaces each value by the one in its place among others. It keeps the length of a message.
func (vs values) translation(to values) *strings.Replacer {
	texts := map[string]string{}
	for i, v := range vs[:min(len(vs), len(to))] {
		if len(v.text) == len(to[i].text) {
			texts[v.text] = to[i].text
		}
	}
	return replacer(texts)
}

// replacer prefers the longer text, because a time in milliseconds begins with that in seconds.
func replacer(texts map[string]string) *strings.Replacer {
	var pairs []string
	for _, old := range slices.SortedFunc(maps.Keys(texts), func(a, b string) int { return cmp.Compare(len(b), len(a)) }) {
		pairs = append(pairs, old, texts[old])
	}
	return strings.NewReplacer(pairs...)
}

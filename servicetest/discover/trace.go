package discover

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox/store"
	"github.com/mqlab/mqlab/scenario"
)

// Trace is the way of a sample through a program.
type Trace struct {
	From   []string // the queues or topics that have delivered it or its consequences, in that order; nil if none has
	Work   []string // the statements, the events and the changed places, sorted and without the sample's own IDs
	Places []string // the names of those places
	// IdleGroups lists those of several groups on its topic in which it has no work.
	IdleGroups []string
	// Effects has each column that it has changed in a row, and each place in which it has added or removed one, sorted.
	Effects []string
	// Rows has the place and the key of each row that it has added, changed or removed.
	Rows map[string]bool
}

func (t Trace) path() string {
	return fmt.Sprintf("%q %q", slices.Sorted(slices.Values(t.From)), t.Work)
}

// pathsDiffer reports whether some samples have had other work than their neighbours in the same queue or topic.
func pathsDiffer(traces []Trace) bool {
	work := map[string][]string{}
	return slices.ContainsFunc(traces, func(t Trace) bool {
		known, seen := work[fmt.Sprint(t.From)]
		work[fmt.Sprint(t.From)] = t.Work
		return t.From != nil && seen && !slices.Equal(known, t.Work)
	})
}

func blindTraces(targets []string) []Trace {
	traces := make([]Trace, len(targets))
	for i, to := range targets {
		if to != "" {
			traces[i].From = []string{to}
		}
	}
	return traces
}

// place is a table, a family of keys or files, or a mock.
type place struct {
	name    string
	isFree  bool     // the program can make up such a name for each message
	growth  int      // the sign of the change in its rows
	keys    []string // of those rows
	effects []string // see Trace.Effects
}

// commonWords returns the words that all of several samples have. They tell no sample from another.
func commonWords(samples []message.Sample) (common map[string]bool) {
	if len(samples) < 2 {
		return nil
	}
	common = wordsOf(samples[0])
	for _, s := range samples[1:] {
		words := wordsOf(s)
		maps.DeleteFunc(common, func(w string, _ bool) bool { return !words[w] })
	}
	return common
}

func traceOf(s message.Sample, common map[string]bool, e entry, places []place) (t Trace) {
	own := wordsOf(s)
	general := func(name string) string {
		return moment.General(word().ReplaceAllStringFunc(name, func(w string) string {
			if own[w] && !common[w] {
				return "*"
			}
			return w
		}))
	}
	for _, from := range e.from {
		if !slices.Contains(t.From, from) {
			t.From = append(t.From, from)
		}
	}
	t.Work, t.Rows = e.steps, map[string]bool{}
	for _, p := range places {
		for _, key := range p.keys {
			t.Rows[p.name+" "+key] = true
		}
		if p.isFree {
			p.name = general(p.name)
		}
		t.Places = append(t.Places, p.name)
		for _, effect := range p.effects {
			t.Effects = append(t.Effects, p.name+" "+moment.General(effect)) // a column often has the name of a field
		}
		t.Work = append(t.Work, [...]string{"removes from ", "changes ", "adds to "}[p.growth+1]+p.name)
	}
	t.Work, t.Effects = slices.Compact(slices.Sorted(slices.Values(t.Work))), slices.Compact(slices.Sorted(slices.Values(t.Effects)))
	return t
}

// changedPlaces takes two looks, each with all changes since the snapshot.
func changedPlaces(before, after store.Difference, test *scenario.Test) (places []place) {
	var between store.Difference
	for _, c := range before.Changes {
		between.Add(c.Database, c.After, c.Before)
	}
	for _, c := range after.Changes {
		between.Add(c.Database, c.Before, c.After)
	}
	for _, c := range between.Changes {
		t := c.After
		gone, added := store.Without(c.Before.Rows, t.Rows), store.Without(t.Rows, c.Before.Rows)
		isFile := t.Kind == scenario.ProbeFile
		if len(gone)+len(added) == 0 || test.Exempts(t.Name) || isFile && moment.IsLog(t.Name) {
			continue
		}
		p := place{name: t.Name, isFree: isFile || t.Kind == scenario.ProbeRedis, effects: effectsOf(gone, added)}
		if t.Kind == scenario.ProbeSQLite { // a server shows its statements instead, and an upsert is the same for any row
			p.growth = cmp.Compare(len(added), len(gone))
		}
		for _, r := range slices.Concat(gone, added) {
			if r.Key != "" {
				p.keys = append(p.keys, r.Key)
			}
		}
		places = append(places, p)
	}
	return places
}

// effectsOf names the columns in which the rows with the same key differ, and says whether other rows have come or gone.
func effectsOf(gone, added []store.Row) (effects []string) {
	before := map[string]store.Row{}
	for _, r := range gone {
		before[r.Key] = r
	}
	for _, r := range added {
		was, isChanged := before[r.Key]
		if !isChanged || r.Key == "" {
			effects = append(effects, "(added)")
			continue
		}
		delete(before, r.Key)
		for column, value := range r.Values {
			if was.Values[column] != value {
				effects = append(effects, column)
			}
		}
	}
	if len(before) > 0 {
		effects = append(effects, "(removed)")
	}
	return effects
}

const wordPattern = `[\pL\pN]+(?:[-@][\pL\pN]+)*`

var word = lazy.Regexp(wordPattern)

func textOf(s message.Sample) string {
	texts := []string{string(wire.Unzipped(s.RawBody())), s.RawKey(), s.RoutingKey, s.Tag}
	for _, f := range slices.Concat(s.Headers, s.Properties) {
		texts = append(texts, f.Value)
	}
	return strings.Join(texts, "\n")
}

// wordsOf returns the names, the IDs and the numbers in a sample.
func wordsOf(s message.Sample) map[string]bool {
	words := map[string]bool{}
	for _, w := range word().FindAllString(textOf(s), -1) {
		words[w] = true
	}
	return words
}

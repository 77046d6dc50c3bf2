package discover

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/scenario"
)

// This file turns the samples about one thing, such as a product, into a life cycle. Only in that form can a test swap
// or race the messages of two kinds.

const digits = "0123456789"

func looksLikeID(w string) bool { return strings.ContainsAny(w, digits) }

func isNumber(w string) bool { return strings.Trim(w, digits) == "" }

// timeOrWord keeps a time in one piece, so that no part of it passes for an ID.
var timeOrWord = lazy.Regexp(`\d{4}-\d\d-\d\d(?:[T ]\d[\d:.+]*Z?)?|\d\d:\d\d:[\d.]+|` + wordPattern)

var startsLikeATime = lazy.Regexp(`^(\d{4}-\d\d-\d\d(T| |$)|\d\d:)`)

// ids returns the words of each sample that may be IDs.
func (s Survey) ids() []map[string]bool {
	all := make([]map[string]bool, len(s.Samples))
	for i, sample := range s.Samples {
		all[i] = map[string]bool{}
		for _, w := range timeOrWord().FindAllString(textOf(sample), -1) {
			if looksLikeID(w) && !startsLikeATime().MatchString(w) {
				all[i][w] = true
			}
		}
	}
	return all
}

// Meeting is a sample, an earlier one of another kind, and an ID that they share.
type Meeting struct {
	earlier, later int
	id             string
	row            string // the most specific one that both have changed; may be empty
}

// Meets reports whether a message of a kind can overtake one of an earlier kind that has the same ID, and changes the
// same place. One queue or topic keeps its messages in order.
func (s Survey) Meets(later, earlier Kind) (_ Meeting, can bool) {
	sharesPlace := slices.ContainsFunc(later.Places, func(p string) bool { return slices.Contains(earlier.Places, p) })
	if later.From[0] == earlier.From[0] || !sharesPlace {
		return Meeting{}, false
	}
	ids, count := s.ids(), tally{ids: map[string]int{}, rows: map[string]int{}}
	for i, t := range s.Traces {
		for id := range ids[i] {
			count.ids[id]++
		}
		for row := range t.Rows {
			count.rows[row]++
		}
	}
	var best []Meeting
	for _, j := range later.Samples {
		for _, i := range earlier.Samples {
			row := count.rarestRow(s.Traces[i], s.Traces[j])
			for id := range ids[j] {
				if ids[i][id] {
					best = []Meeting{slices.MinFunc(append(best, Meeting{min(i, j), max(i, j), id, row}), count.byPromise)}
				}
			}
		}
	}
	if best == nil {
		return Meeting{}, false
	}
	return best[0], true
}

// tally says how many samples have each ID, and how many change each row.
type tally struct{ ids, rows map[string]int }

// rarestRow returns the row that two samples and the fewest others have changed, or "".
func (t tally) rarestRow(a, b Trace) (rarest string) {
	for row := range a.Rows {
		if b.Rows[row] && (rarest == "" || cmp.Or(t.rows[row]-t.rows[rarest], strings.Compare(row, rarest)) < 0) {
			rarest = row
		}
	}
	return rarest
}

// byPromise puts first the meeting that is most likely about one thing. A row that many samples change is a total, what many
// of them say is a type, and a mere number may be an amount.
func (t tally) byPromise(a, b Meeting) int {
	unless := func(holds bool) int {
		if holds {
			return 0
		}
		return 1
	}
	rank := func(m Meeting) []int {
		namesRow := slices.Contains(word().FindAllString(m.row, -1), m.id)
		return []int{unless(m.row != ""), t.rows[m.row], unless(!isNumber(m.id)), unless(namesRow), t.ids[m.id], m.later, m.earlier}
	}
	return cmp.Or(slices.Compare(rank(a), rank(b)), strings.Compare(a.id, b.id))
}

// LifeCycle returns the two samples of a meeting, after those that lead up to them. Each has placeholders for its IDs, and
// names its queue or topic. The result is nil if a sample is binary, or if the two may share only an amount.
func (s Survey) LifeCycle(m Meeting) (cycle []message.Sample) {
	if m.row == "" && isNumber(m.id) {
		return nil
	}
	words, paths := s.ids(), map[string]bool{s.Traces[m.earlier].path(): true, s.Traces[m.later].path(): true}
	var chain []int
	for i, t := range s.Traces[:m.earlier] {
		if t.From != nil && words[i][m.id] && !paths[t.path()] {
			chain, paths[t.path()] = append(chain, i), true
		}
	}
	chain = append(chain, m.earlier, m.later)
	templates := map[string]string{}
	for _, i := range chain {
		for _, w := range s.ownIDs(i, words) {
			templates[w] = scenario.NumberedLike(w)
		}
	}
	templates[m.id] = scenario.NumberedLike(m.id)
	if scenario.IsUUID(m.id) {
		templates[m.id] = scenario.UUIDPlaceholder
	}
	for _, i := range chain {
		sample := s.Samples[i]
		if sample.Body == "" || sample.KeyBase64 != "" {
			return nil
		}
		sample.To = s.Traces[i].From[0]
		cycle = append(cycle, withTemplates(sample, templates))
	}
	return cycle
}

// ownIDs returns the words that a producer makes up for a sample, such as the ID of an event. A program may take a
// message for a duplicate if they stay the same.
func (s Survey) ownIDs(sample int, words []map[string]bool) []string {
	var peers []int
	for i, t := range s.Traces {
		if i != sample && t.path() == s.Traces[sample].path() {
			peers = append(peers, i)
		}
	}
	return slices.DeleteFunc(slices.Collect(maps.Keys(words[sample])), func(w string) bool {
		if isNumber(w) { // it may be an amount
			return true
		}
		if peers == nil { // nothing else tells an ID from a type
			return !scenario.IsUUID(w)
		}
		return slices.ContainsFunc(peers, func(i int) bool { return words[i][w] })
	})
}

func withTemplates(s message.Sample, templates map[string]string) message.Sample {
	replace := func(text string) string {
		return timeOrWord().ReplaceAllStringFunc(text, func(w string) string { return cmp.Or(templates[w], w) })
	}
	inFields := func(fields []message.Field) []message.Field {
		fields = slices.Clone(fields)
		for i := range fields {
			fields[i].Value = replace(fields[i].Value)
		}
		return fields
	}
	s.Body, s.Key, s.RoutingKey = replace(s.Body), replace(s.Key), replace(s.RoutingKey)
	s.Headers, s.Properties = inFields(s.Headers), inFields(s.Properties)
	return s
}

// Name says which message comes too early, as in "deleted before updated".
func (s Survey) Name(m Meeting) string {
	return fmt.Sprintf("%s before %s", s.Traces[m.later].From[0], s.Traces[m.earlier].From[0])
}

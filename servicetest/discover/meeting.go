package discover

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/scenario"
)

// This file turns the samples about one thing, such as a product, into a life cycle. Only in that form can a test swap
// or race the messages of two kinds.

const digits = "0123456789"

func looksLikeID(w string) bool { return strings.ContainsAny(w, digits) }

func isNumber(w string) bool { return strings.Trim(w, digits) == "" }

// Meeting is a sample, an earlier one of another kind, and the ID that they share.
type Meeting struct {
	earlier, later int
	id             string
}

// Meets reports whether a message of a kind can overtake one of an earlier kind that has the same ID, and changes the
// same place. One queue or topic keeps its messages in order.
func (s Survey) Meets(later, earlier Kind) (_ Meeting, can bool) {
	sharesPlace := slices.ContainsFunc(later.Places, func(p string) bool { return slices.Contains(earlier.Places, p) })
	if later.From[0] == earlier.From[0] || !sharesPlace {
		return Meeting{}, false
	}
	words, uses := s.words(), map[string]int{}
	for _, all := range words {
		for w := range all {
			uses[w]++
		}
	}
	first := map[string]int{}
	for _, i := range slices.Backward(earlier.Samples) {
		for w := range words[i] {
			first[w] = i
		}
	}
	var all []Meeting
	for _, j := range later.Samples {
		for w := range words[j] {
			if i, shared := first[w]; shared && looksLikeID(w) {
				all = append(all, Meeting{min(i, j), max(i, j), w})
			}
		}
	}
	if all == nil {
		return Meeting{}, false
	}
	// What many samples share is rather a type, and a mere number may be an amount.
	rank := func(m Meeting) int {
		if isNumber(m.id) {
			return 2*uses[m.id] + 1
		}
		return 2 * uses[m.id]
	}
	return slices.MinFunc(all, func(a, b Meeting) int {
		return cmp.Or(rank(a)-rank(b), a.later-b.later, len(b.id)-len(a.id), strings.Compare(a.id, b.id))
	}), true
}

// LifeCycle returns the two samples of a meeting, after those that lead up to them. Each has placeholders for its IDs, and
// names its queue or topic. The result is nil if a sample is binary.
func (s Survey) LifeCycle(m Meeting) (cycle []message.Sample) {
	words, paths := s.words(), map[string]bool{s.Traces[m.earlier].path(): true, s.Traces[m.later].path(): true}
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
		const longestTime = len("2006-01-02T15")
		if mayBeTimeOrAmount := isNumber(w) || isNumber(w[:1]) && len(w) <= longestTime; mayBeTimeOrAmount || !looksLikeID(w) {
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
		return word().ReplaceAllStringFunc(text, func(w string) string { return cmp.Or(templates[w], w) })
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

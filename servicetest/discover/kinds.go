package discover

import (
	"bytes"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/internal/message"
)

// Kind is a destination together with the path that its messages take. Its numbers are indexes of Survey.Samples.
type Kind struct {
	Trace
	Samples []int
	Earlier []int // the samples of other kinds on which these may depend
}

// Kinds sorts the samples that have reached the program, in the order of the first of each kind. workless lists those that
// have changed nothing, although others from their queue or topic have, and that repeat no earlier body.
func (s Survey) Kinds() (kinds []Kind, workless []int) {
	at, variants := map[int]int{}, s.variants()
	for i, t := range s.Traces {
		worksToo := func(o Trace) bool { return len(o.Work) > 0 && slices.Equal(o.From, t.From) }
		switch k, known := at[variants[i]]; {
		case t.From == nil:
		case len(t.Work) == 0 && slices.ContainsFunc(s.Traces, worksToo):
			isRepeated := func(o message.Sample) bool { return bytes.Equal(o.RawBody(), s.Samples[i].RawBody()) }
			if !slices.ContainsFunc(s.Samples[:i], isRepeated) {
				workless = append(workless, i)
			}
		case known:
			kinds[k].Samples = append(kinds[k].Samples, i)
		default:
			at[variants[i]], kinds = len(kinds), append(kinds, Kind{Trace: t, Samples: []int{i}})
		}
	}
	words := make([]map[string]bool, len(s.Samples))
	for i, sample := range s.Samples {
		words[i] = wordsOf(sample)
	}
	kinds = withFirstMessages(kinds, words)
	if s.Blind != "" { // the program would not get through the earlier samples
		return kinds, workless
	}
	for i := range kinds {
		kinds[i].Earlier = s.earlier(kinds[i].Samples, words)
	}
	return kinds, workless
}

// withFirstMessages joins each kind with a single message to a later kind whose first message that is. A first message often
// has more to do, as to create a customer, and each test has faults for that. It reads like the later ones.
func withFirstMessages(kinds []Kind, words []map[string]bool) []Kind {
	for i := 0; i < len(kinds); i++ {
		first := kinds[i]
		continues := func(later Kind) bool {
			isAlike := !slices.ContainsFunc(sharedNames(later.Samples, words), func(w string) bool { return !words[first.Samples[0]][w] })
			return len(later.Samples) > 1 && slices.Equal(later.From, first.From) && isAlike
		}
		if next := slices.IndexFunc(kinds[i+1:], continues); len(first.Samples) == 1 && next >= 0 {
			kinds[i] = kinds[i+1+next]
			kinds[i].Samples = append(first.Samples, kinds[i].Samples...)
			kinds = slices.Delete(kinds, i+1+next, i+2+next)
		}
	}
	return kinds
}

// sharedNames returns the words that some samples all have, such as their type.
func sharedNames(samples []int, words []map[string]bool) []string {
	return slices.DeleteFunc(slices.Collect(maps.Keys(words[samples[0]])), func(w string) bool {
		return slices.ContainsFunc(samples, func(i int) bool { return !words[i][w] })
	})
}

// earlier returns all samples before the first of a kind, and each that brings up an ID before a sample of the kind does. So
// an update finds its product, and no deletion comes before it.
func (s Survey) earlier(kind []int, words []map[string]bool) (earlier []int) {
	firstUse := map[string]int{}
	for _, i := range slices.Backward(kind) {
		for w := range words[i] {
			firstUse[w] = i
		}
	}
	for i, t := range s.Traces[:kind[len(kind)-1]] {
		introduces := slices.ContainsFunc(slices.Collect(maps.Keys(words[i])), func(w string) bool { return firstUse[w] > i })
		if t.From != nil && !slices.Contains(kind, i) && (i < kind[0] || introduces) {
			earlier = append(earlier, i)
		}
	}
	return earlier
}

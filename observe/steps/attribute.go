package steps

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
)

// handler follows which messages an instance works on.
type handler struct {
	usual  map[string]int // see perArrival
	run    *Run
	known  map[string]bool // the messages on which any instance has worked
	inHand []string
	fresh  []string // delivered, and not known
	focus  []string // mentioned last
	got    map[string]map[string]int
}

// attribute gives each step its messages, and drops the steps that work on none, such as a migration.
func attribute(all []Action, r Run) []Action {
	usual, known, handlers := perArrival(r.Path), map[string]bool{}, map[int]*handler{}
	for i, s := range all {
		h := handlers[s.Instance()]
		if h == nil {
			h = &handler{usual: usual, run: &r, known: known, got: map[string]map[string]int{}}
			handlers[s.Instance()] = h
		}
		all[i].Messages, all[i].doubtful = h.follow(s)
	}
	return slices.DeleteFunc(all, func(s Action) bool { return s.Messages == nil })
}

// perArrival counts how often each step follows a single arrival without a fault, at most.
func perArrival(path moment.Line) map[string]int {
	most, since := map[string]int{}, map[string]int{}
	for _, s := range OfPath(path) {
		if s.Arrives() {
			clear(since)
		}
		k := key(s.Moments)
		since[k]++
		most[k] = max(most[k], since[k])
	}
	return most
}

func (h *handler) follow(s Action) (messages []string, doubtful bool) {
	mentioned := mentionsOf(s.Moments)
	switch last := s.Last(); {
	case last.Arrives():
		h.inHand, h.focus = append(without(h.inHand, mentioned), mentioned...), without(h.focus, mentioned)
		for _, number := range mentioned {
			if h.got[number] = map[string]int{}; !h.known[number] && !slices.Contains(h.fresh, number) {
				h.fresh = append(h.fresh, number)
			}
		}
		return mentioned, false
	case !last.Works():
		h.inHand = without(h.inHand, mentioned)
		return mentioned, false
	}
	messages, doubtful = h.subjects(s, mentioned)
	if messages != nil {
		h.focus, h.fresh = messages, without(h.fresh, messages)
	}
	for _, number := range messages {
		h.known[number] = true
		if got := h.got[number]; got != nil && s.Result == Done {
			got[key(s.Moments)]++
		}
	}
	return messages, doubtful
}

// subjects returns the messages of a step that works. A request names its messages, but a file or a page of a database
// also holds those that were stored earlier.
func (h *handler) subjects(s Action, mentioned []string) (messages []string, doubtful bool) {
	verb, k := s.Last().Verb, key(s.Moments)
	if mentioned != nil && (verb == moment.Send || verb == moment.Publish) {
		return mentioned, false
	}
	if fresh := among(mentioned, h.fresh); fresh != nil {
		return fresh, len(fresh) > 1
	}
	if len(mentioned) == 1 && !s.Last().Commits() {
		return mentioned, false
	}
	if h.usual[k] == 0 && mentioned == nil {
		return nil, false
	}
	return h.next(k, mentioned)
}

// next returns the message whose turn it is for a step: the latest one if it still lacks that step, or else the oldest
// that does. Unless each message is acknowledged at once, nothing shows which redelivered ones the program has skipped.
func (h *handler) next(step string, mentioned []string) (messages []string, doubtful bool) {
	lacks := func(number string) bool { return h.got[number][step] < h.usual[step] }
	for _, number := range slices.Concat(among(h.focus, h.inHand), among(h.focus, mentioned)) {
		if lacks(number) {
			return []string{number}, false
		}
	}
	waiting := slices.DeleteFunc(slices.Concat(h.inHand, without(h.fresh, h.inHand)), func(number string) bool { return !lacks(number) })
	switch {
	case len(waiting) > 1 && h.run.DetachedAcks && h.known[waiting[0]]:
		return waiting, true
	case len(waiting) > 0:
		return waiting[:1], false
	case h.focus == nil && slices.Contains(mentioned, h.run.Only):
		return []string{h.run.Only}, false
	}
	return h.focus, false
}

func mentionsOf(unit moment.Line) (numbers []string) {
	for _, m := range unit {
		numbers = append(numbers, without(m.Numbers, numbers)...)
		numbers = append(numbers, without(m.About, numbers)...)
	}
	return numbers
}

func among(numbers, others []string) []string { return without(numbers, without(numbers, others)) }

func without(numbers, others []string) (rest []string) {
	for _, number := range numbers {
		if !slices.Contains(others, number) {
			rest = append(rest, number)
		}
	}
	return rest
}

package consumertest

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
)

const (
	// mostPoints bounds the turning points that are tried without --all.
	mostPoints = 32
	// mostHalvings bounds the crashes between turning points. Timers can make any two crashes differ.
	mostHalvings = 12
	// fewAlike is how often a moment may occur and still be tried each time.
	fewAlike = 4
)

// search crashes the program wherever it turns to something else, and then halves the distance
// between neighbours whose crashes have different results.
func (s *session) search(ctx context.Context) error {
	if err := s.observeAgain(ctx); err != nil {
		return err
	}
	steps := s.habits.one.steps()
	points := s.limit(turningPoints(steps), mostPoints)
	for i := range steps { // --only may name a point between two turning points
		if len(s.Only) > 0 && s.selects("before "+label(steps, i)) {
			points = append(points, i)
		}
	}
	points = slices.Compact(slices.Sorted(slices.Values(points)))
	halvings := mostHalvings
	if s.All {
		halvings = len(steps)
	}
	open, err := bisect(points, halvings, func(i int) (string, error) {
		t, err := s.injectBefore(ctx, labs.Injection{}, steps, i)
		if err != nil {
			return "", err
		}
		t.point = i + 1
		return s.class(t), nil
	})
	s.skipped += open
	many := s.habits.many.steps()
	for _, i := range s.limit(occasional(many), mostPoints/2) {
		if err == nil {
			_, err = s.injectBefore(ctx, labs.Injection{Messages: several}, many, i)
		}
	}
	return err
}

// observeAgain records the lines of an instance that has recovered, like the instances that the
// search will crash. By now the program has created its files, and a slow outbox has shown itself.
func (s *session) observeAgain(ctx context.Context) error {
	if s.blocked != "" {
		return nil
	}
	known, w := len(s.habits.events), s.habits.armedWindow()
	s.locked(func() { s.habits.events.learn(s.trials[0].messages) })
	if len(s.habits.events) > known {
		w.missing = s.patience
	}
	if err := s.warmUp(ctx, w); err != nil || s.blocked != "" {
		return err
	}
	return s.observe(ctx, w)
}

// warmUp sends a message without a fault, because the first message of an instance is not typical.
func (s *session) warmUp(ctx context.Context, w window) error {
	w.hasty = true
	_, err := s.sample(ctx, 1, w)
	return err
}

func (s *session) limit(points []int, most int) []int {
	if s.All || len(points) <= most {
		return points
	}
	s.skipped += len(points) - most
	return points[:most]
}

// injectBefore injects a fault before a step, and completes the fault's name. If the step's name does
// not come again, for example because it holds a random word, the step is found by its file or by its verb.
func (s *session) injectBefore(ctx context.Context, f labs.Injection, steps line, i int) (*trial, error) {
	f.Name = cmp.Or(f.Name, "before ") + label(steps, i)
	if f.Messages > 0 {
		f.Name = "six messages, " + f.Name
	}
	f.Halt.Moment = before(moment.PlaceOf(steps, i)).Moment
	// A new instance first connects and prepares statements, which would shift the count.
	if f.Halt.Nth > 1 && s.impossible(f) == "" {
		if err := s.warmUp(ctx, s.habits.armedWindow()); err != nil {
			return nil, err
		}
	}
	by := func(pattern string) labs.Strike {
		return labs.Strike{Moment: before(moment.Place{Pattern: pattern}.Count(steps, i)).Moment, How: f.Halt.How}
	}
	return s.inject(ctx, f, f.Halt, by(steps[i].Object()), by(steps[i].Verb))
}

// leadingFolders matches an absolute path; the last two parts of the path name a file well enough.
var leadingFolders = regexp.MustCompile(`^(\w+ )/[^:]+(/[^/:]+/[^/:]+)`)

// label names a step for people.
func label(steps line, i int) string {
	const longest = 44
	pattern := steps[i].Pattern()
	text := []rune(leadingFolders.ReplaceAllString(pattern, "$1…$2"))
	if len(text) > longest {
		text = append(text[:longest-1], '…')
	}
	name := string(text)
	if !steps[i].Works() {
		name = "the " + name
	}
	if nth := (moment.Place{Pattern: pattern}).Count(steps, i).Nth; nth > 1 {
		name += fmt.Sprintf(" (no. %d)", nth)
	}
	return name
}

// turningPoints returns the steps that differ from their predecessors, the rarest first. A
// crash there tries the state that the preceding step has left.
func turningPoints(steps line) (points []int) {
	names, objects := make([]string, len(steps)), make([]string, len(steps))
	count := map[string]int{}
	for i, m := range steps {
		names[i], objects[i] = m.Name(), " "+m.Object()
		count[names[i]]++
		count[objects[i]]++
	}
	atEdge := func(i int) bool { return i == 0 || i == len(steps)-1 }
	for i, m := range steps {
		// Two commits or two encrypted requests look alike, but seldom are.
		opaque := m.Text == "" || m.Text == "COMMIT"
		turns := atEdge(i) || names[i] != names[i-1]
		mayDiffer := opaque || count[names[i]] <= fewAlike
		if turns || mayDiffer {
			points = append(points, i)
		}
	}
	rarity := func(of []string, i int) int {
		if atEdge(i) || !steps[i].Works() {
			return 0
		}
		return min(count[of[i]], count[of[i-1]])
	}
	slices.SortStableFunc(points, func(a, b int) int {
		return cmp.Or(cmp.Compare(rarity(objects, a), rarity(objects, b)), cmp.Compare(rarity(names, a), rarity(names, b)))
	})
	return points
}

// occasional returns the steps around the work that not every message causes, such as a
// snapshot after every fifth message or the commit of a batch.
func occasional(many line) (points []int) {
	kind := func(m moment.Moment) string {
		words := strings.Fields(m.Name())
		return strings.Join(words[:min(len(words), 5)], " ") // enough for the table of a statement
	}
	count := map[string]int{}
	for _, m := range many {
		count[kind(m)]++
	}
	for i, m := range many {
		if m.Works() && count[kind(m)] < several {
			count[kind(m)] = several // once is enough
			points = append(points, i, min(i+1, len(many)-1))
		}
	}
	return slices.Compact(points)
}

// bisect crashes at all points, and then between neighbours of different classes. An empty
// class means that the crash did not happen. open counts the pairs that are left after all halvings.
func bisect(points []int, halvings int, crash func(int) (class string, err error)) (open int, err error) {
	class := map[int]string{}
	var pairs [][2]int
	for i, p := range points {
		if class[p], err = crash(p); err != nil {
			return 0, err
		}
		if i > 0 {
			pairs = append(pairs, [2]int{points[i-1], p})
		}
	}
	for ; len(pairs) > 0; pairs = pairs[1:] {
		a, b := pairs[0][0], pairs[0][1]
		noDifference := class[a] == class[b] || class[a] == "" || class[b] == ""
		if b-a < 2 || noDifference {
			continue
		}
		if len(class) >= len(points)+halvings {
			open++
			continue
		}
		middle := (a + b) / 2
		if class[middle], err = crash(middle); err != nil {
			return 0, err
		}
		pairs = append(pairs, [2]int{a, middle}, [2]int{middle, b})
	}
	return open, nil
}

// class describes the result of a crash: the probe right after the crash and after the
// recovery, and the files and servers that the next instance changed for the redelivery.
func (s *session) class(t *trial) string {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !t.struck() {
		return ""
	}
	changed := map[string]bool{}
	for _, m := range t.recovery[t.recovery.index(moment.Delivery)+1:].steps() {
		changed[m.Object()] = true
	}
	return fmt.Sprint(t.left, s.seen.times[t.messages[t.fed].Number], slices.Sorted(maps.Keys(changed)))
}

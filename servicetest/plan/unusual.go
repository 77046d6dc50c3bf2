package plan

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// changes counts the lasting changes of a line by their patterns.
func changes(l moment.Line) map[string]int {
	count := map[string]int{}
	for _, m := range l {
		if units.Lasts(m) {
			count[m.Aim()]++
		}
	}
	return count
}

// steady returns a line in which the writes with random names, such as temporary files, are known
// by their verbs alone. A name is random if a single message has it and a batch does not. The requests of a job queue's
// framework keep their names, which hold no IDs: one that the batch lacks comes from a timer.
func steady(p *history.Profile, l moment.Line) moment.Line {
	inBatch, random := changes(p.Many), map[string]bool{}
	raw := func(m moment.Moment) bool { return m.Operation == "" && ChangesWork(p, m) }
	for _, m := range p.One.Steps() {
		if raw(m) && inBatch[m.Aim()] == 0 {
			random[m.Verb] = true
		}
	}
	l = slices.Clone(l)
	for i, m := range l {
		if m.Provisional || m.Commits() { // a database keeps its name
			continue
		}
		if random[m.Verb] && raw(m) {
			l[i].Target, l[i].Text, l[i].Title, l[i].Encrypted = "", "", "", 0
		}
	}
	return l
}

// spread says how the writes of a pattern fall on the turns of a sample.
type spread struct{ total, turns, least, most int }

func spreadsOf(sample moment.Line) (all map[string]spread, rounds int) {
	all = map[string]spread{}
	for _, turn := range sample.Turns() {
		count := changes(turn)
		for pattern, n := range count {
			s := all[pattern]
			all[pattern] = spread{s.total + n, s.turns + 1, min(n, cmp.Or(s.least, n)), max(n, s.most)}
		}
		rounds += min(1, len(count))
	}
	return all, rounds
}

// Rare returns crashes around the work that only some messages of a sample cause, such as an
// archive after every twentieth message. Such work may look like the usual work, so the crashes
// count the writes for each message anew.
func Rare(p *history.Profile, c history.Choice, sample moment.Line, messages int) (faults []Fault, skipped int) {
	sample = steady(p, sample)
	inOne, inBatch := changes(steady(p, p.One)), changes(steady(p, p.Many))
	spreads, rounds := spreadsOf(sample)
	for _, m := range sample {
		pattern := m.Aim()
		s, usual, times := spreads[pattern], inOne[pattern], messages
		switch {
		case s.turns == messages && evenlyShared(sample, pattern, usual, messages):
		case s.turns == messages: // the single message may have had the rare work itself
			usual = s.least
		case usual == 0 && inBatch[pattern] > 0: // see Occasional
			continue
		case inBatch[pattern] < usual*timing.Several: // the program writes batches
			times = min(messages, rounds)
		}
		if extra := s.total - usual*times; extra > 0 && s.most > usual {
			// Twice the interval is enough wherever the program's count stands.
			enough := min(messages, 2*messages*(s.most-usual)/extra+1)
			faults = append(faults, around(m, usual+1, s.most, enough)...)
		}
		delete(spreads, pattern)
	}
	return Limit(c, faults)
}

// evenlyShared reports whether each message has the usual number of some writes. If handlers overlap, a write may fall
// into the turn of another message, and would then look like rare work.
func evenlyShared(sample moment.Line, pattern string, usual, messages int) bool {
	counts := map[string]int{}
	for _, m := range sample {
		if units.Lasts(m) && m.Aim() == pattern {
			counts[strings.Join(m.About, " ")]++
		}
	}
	return slices.Equal(slices.Collect(maps.Values(counts)), slices.Repeat([]int{usual}, messages))
}

const beforeRareWork = "rare work, before "

// around returns crashes before some occurrences of a write for a single message, and after the last.
func around(m moment.Moment, first, last, messages int) (faults []Fault) {
	line := slices.Repeat(moment.Line{m}, last)
	for nth := first; nth <= last; nth++ {
		halt := before(moment.Place{Pattern: m.Aim(), Nth: nth})
		halt.Anew = true
		f := scenario.Injection{Messages: messages, Halt: halt}
		AppendStep(&f, beforeRareWork, line, nth-1)
		faults = append(faults, Fault{Injection: f, step: m, Spare: nth >= first+timing.FewAlike-1 && nth < last})
	}
	after := faults[len(faults)-1]
	after.Name, after.Formerly = "", ""
	AppendStep(&after.Injection, "rare work, after ", line, last-1)
	after.Halt = delayed(after.Halt, timing.NextStep)
	return append(faults, after)
}

// Recovery is what the next instance has done after a crash.
type Recovery struct {
	Fault    Fault
	Line     moment.Line // from the instance's start
	Point    int         // see history.Trial
	Starting int         // how many changes came before the subscription
}

// SecondKills returns crashes that strike again inside a recovery, before the writes that neither
// a usual start nor a usual message makes. starts holds the changes of each start so far. mended
// returns the crashes with such a recovery.
func SecondKills(p *history.Profile, starts []moment.Line, recoveries []Recovery) (faults, mended []Fault) {
	tried, usual := map[string]bool{}, changes(steady(p, p.One))
	// A new instance may connect with its first message. The first crash has left nothing else to do.
	if len(recoveries) > 0 && recoveries[0].Point <= 1+max(0, slices.IndexFunc(p.One.Steps(), moment.Moment.TakesEffect)) {
		first := slices.DeleteFunc(steady(p, recoveries[0].Line), p.Bookkeeping) // a job queue has recovered the job
		for pattern, n := range changes(first[first.Arrival()+1:]) {
			usual[pattern] = max(usual[pattern], n)
		}
	}
	// The later a crash, the less a redelivery makes up for, so a limit keeps the later crashes.
	for _, r := range slices.Backward(recoveries) {
		if delivery := r.Line.Arrival(); delivery >= 0 {
			r.Line = slices.Concat(r.Line[:delivery], steady(p, r.Line[delivery:]))
		}
		points := Unusual(r.Line, r.Starting, leastOf(starts), maps.Clone(usual), units.Habitual(p.Habits))
		if points == nil {
			continue
		}
		// The probe shows a job that a queue's recovery has lost only if the work is still undone.
		undone := p.Source.Jobs && r.Point <= EndOfWork(p, p.One.Steps())+1
		course := fmt.Sprint(r.Line.Arrival() >= 0, undone) // tells two kinds of recovery apart
		for _, i := range points {
			course += "\n" + r.Line[i].Aim()
		}
		if tried[course] {
			continue
		}
		tried[course], mended = true, append(mended, r.Fault)
		for _, i := range points {
			f, place := r.Fault, moment.Place{Pattern: r.Line[i].Aim()}.Count(r.Line, i)
			f.Then = before(place).Moment
			AppendStep(&f.Injection, ThenBefore, r.Line, i)
			faults = append(faults, f)
		}
	}
	return faults, mended
}

// leastOf counts the changes that every start makes.
func leastOf(starts []moment.Line) map[string]int {
	least := changes(starts[0])
	for _, l := range starts[1:] {
		count := changes(l)
		for pattern := range least {
			least[pattern] = min(least[pattern], count[pattern])
		}
	}
	return least
}

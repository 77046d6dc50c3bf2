package plan

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// This file finds the rows of the table: the steps that the program has made for a message without a fault.

// Seen is what the runs without a fault have shown beside the profile.
type Seen struct {
	Rare []Fault // the result of Rare
	// Hidden holds the positions of the steps in Profile.One that leave a trace only for the first message, because each
	// later one stores the same again.
	Hidden []int
}

// tableRow is a step, and the ways to aim at it.
type tableRow struct {
	history.Row
	step moment.Moment
	// crash is a kill before the step, and failure an error of it. Either has no name if it cannot strike there.
	crash, failure Fault
	// nextCrash names the first crash from this step on, or is empty.
	nextCrash string
	// followsCheck is set if a duplicate check may have preceded the step.
	followsCheck bool
	// opensServer names the outage of LongOutages that begins at this step, or is empty.
	opensServer string
	// opensFile is set for the first write to a file. An outage from there on also meets a message that comes again.
	opensFile bool
}

func rowsOf(p *history.Profile, seen Seen) []tableRow {
	usual, outages, written := rowsOnPath(p, nil), firstOutages(p), map[string]bool{}
	for i, r := range usual {
		file := moment.General(r.step.Database())
		usual[i].opensServer, usual[i].opensFile = outages[r.Position], writesFile(r.step) && isWork(p, r.step) && !written[file]
		written[file] = true
	}
	return slices.Concat(usual, unseenAck(p), rowsOfFirstMessage(p, seen.Hidden), rowsOfBatch(p), rowsOfRareWork(p, seen.Rare))
}

func writesFile(m moment.Moment) bool {
	return m.Works() && !slices.Contains([]string{moment.Send, moment.Publish, moment.Push}, m.Verb)
}

// unseenAck returns the row of an ack that the line lacks, because it comes with a later message or is a request to a job
// queue.
func unseenAck(p *history.Profile) []tableRow {
	crashes := aroundFirstAck(p)
	if p.Source.Jobs {
		crashes = afterLastChange(p)
	}
	if crashes == nil || p.One.Index(moment.Ack) >= 0 {
		return nil
	}
	return []tableRow{{Row: history.Row{Step: history.TheAck, Position: -1}, step: moment.Moment{Verb: moment.Ack}, crash: crashes[0]}}
}

// rowsOnPath returns the distinct steps of Profile.One, and those at some further positions.
func rowsOnPath(p *history.Profile, also []int) (rows []tableRow) {
	steps, writes := p.One.Steps(), Counted(OwnWork(p), fault.FailWrite)
	stepAt, writeAt := positionsIn(p.One, steps), positionsIn(p.One, writes)
	lasting, fallible := pick(stepAt, Distinct(steps, moment.Moment.TakesEffect)), pick(writeAt, WithRepeats(writes, Fallible(p)))
	checkable, afterChecks := AfterChecks(p)
	checked := pick(positionsIn(p.One, checkable), afterChecks)
	for _, position := range slices.Compact(slices.Sorted(slices.Values(slices.Concat(lasting, fallible, also)))) {
		r := tableRow{Row: history.Row{Position: position}, step: p.One[position], followsCheck: slices.Contains(checked, position)}
		if i := slices.Index(writeAt, position); i >= 0 {
			r.Step, r.failure = Label(writes, i), at(failing(fault.FailWrite, 0), writes, i)
			r.failure.Covers = Equivalents(failing(fault.FailWrite, 0), writes, i)
		}
		if i := slices.Index(stepAt, position); i >= 0 {
			r.Step, r.crash = Label(steps, i), at(scenario.Injection{Name: "before "}, steps, i)
		}
		if next := slices.IndexFunc(lasting, func(o int) bool { return o >= position }); next >= 0 {
			r.nextCrash = "before " + Label(steps, slices.Index(stepAt, lasting[next]))
		}
		if !p.Bookkeeping(r.step) {
			rows = append(rows, r)
		}
	}
	return rows
}

// positionsIn returns where the moments that remain of a line stand in the whole.
func positionsIn(whole, remaining moment.Line) (positions []int) {
	for i, m := range whole {
		if next := len(positions); next < len(remaining) && m.Time.Equal(remaining[next].Time) && m.String() == remaining[next].String() {
			positions = append(positions, i)
		}
	}
	return positions
}

func pick(values, indexes []int) (picked []int) {
	for _, i := range indexes {
		picked = append(picked, values[i])
	}
	return picked
}

// rowsOfFirstMessage returns the steps that no later message can stand for. Once the first message has left the usual
// path, as to create a customer, that is true of all its further steps.
func rowsOfFirstMessage(p *history.Profile, hidden []int) (rows []tableRow) {
	first := *p
	first.One = p.First
	own, shown := ownSteps(p, hidden)
	for _, r := range rowsOnPath(&first, slices.Concat(own, shown)) {
		position := r.Position
		if r.step.Provisional { // stands for the statements of its transaction
			position += max(0, slices.IndexFunc(p.First[position:], moment.Moment.Commits))
		}
		hasLeftPath := own != nil && position >= own[0]
		if hasLeftPath && (isWork(p, r.step) || r.step.Settles()) || slices.Contains(shown, position) {
			r.followsCheck = r.followsCheck && slices.Contains(own, position)
			rows = append(rows, r.ofFirstMessage())
		}
	}
	return rows
}

// ownSteps returns the positions of the steps that only the first message has, and of those that only it shows. If it has
// more commits than a later message, nothing tells which of them is its own.
func ownSteps(p *history.Profile, hidden []int) (own, shown []int) {
	usual, first := workByKind(p, p.One), workByKind(p, p.First)
	for kind, positions := range first {
		if len(positions) > len(usual[kind]) {
			own = append(own, positions...)
			continue
		}
		for n, position := range positions {
			if slices.Contains(hidden, usual[kind][n]) {
				shown = append(shown, position)
			}
		}
	}
	slices.Sort(own)
	return own, shown
}

// workByKind returns the positions of the work in a line. A statement that has changed no row differs from one that has.
func workByKind(p *history.Profile, l moment.Line) map[string][]int {
	positions := map[string][]int{}
	for i, kind := range units.Kinds(steady(p, l)) {
		m := l[i]
		if isScript := m.Redis && m.Opaque; isScript { // a client sends its text once, and then its digest
			kind = m.Target + moment.General(m.Title)
		}
		if isWork(p, m) && !m.Provisional && !m.Failed {
			kind += fmt.Sprint(m.Unchanged)
			positions[kind] = append(positions[kind], i)
		}
	}
	return positions
}

// catalogue matches the tables in which a driver looks up types when it connects.
var catalogue = regexp.MustCompile(`(?i)\b(pg_|information_schema\b)`)

// isWork tells the steps for a message from all that a runtime does when it runs some code for the first time.
func isWork(p *history.Profile, m moment.Moment) bool {
	switch _, table := units.Table(m); {
	case p.Bookkeeping(m), m.Upkeep, units.Incidental(m):
		return false
	case m.Reads:
		return table != "" && !catalogue.MatchString(m.Operation)
	}
	return units.Publishes(m) || units.BeginsChange(m) && !scratch(m)
}

func (r tableRow) ofFirstMessage() tableRow {
	r.Occasion = history.FirstMessage
	for _, f := range []*Fault{&r.crash, &r.failure} {
		f.First, f.Formerly, f.Fallbacks = true, "", nil // a further message would not come to this step
		f.Name, f.Follows, f.variant = r.named(f.Name), f.Name, true
	}
	r.nextCrash = r.named(r.nextCrash)
	return r
}

// named completes the name of a fault at the row's step, unless it is empty.
func (r tableRow) named(name string) string {
	if name == "" || r.Occasion == history.EachMessage {
		return name
	}
	if r.Occasion == history.InBatch {
		return "six messages, " + name
	}
	return string(r.Occasion) + ", " + name
}

// rowsOfBatch returns the work that only some of several messages cause, such as the write of a whole batch.
func rowsOfBatch(p *history.Profile) (rows []tableRow) {
	steps := p.Many.Steps()
	ends, positions := UnitEnds(steps, func(int) bool { return false })
	for _, i := range pick(positions, occasionalWork(p.One, ends)) {
		crash := at(scenario.Injection{Name: "before ", Messages: timing.Several}, steps, i)
		rows = appendOffPath(rows, p, tableRow{Row: history.Row{Step: Label(steps, i), Occasion: history.InBatch}, step: steps[i], crash: crash})
	}
	return rows
}

func rowsOfRareWork(p *history.Profile, crashes []Fault) (rows []tableRow) {
	for _, f := range crashes {
		if step, isBefore := strings.CutPrefix(f.Name, beforeRareWork); isBefore && !f.Spare {
			rows = appendOffPath(rows, p, tableRow{Row: history.Row{Step: step, Occasion: history.RareWork}, step: f.step, crash: f})
		}
	}
	return rows
}

// appendOffPath completes a row that has only its crash.
func appendOffPath(rows []tableRow, p *history.Profile, r tableRow) []tableRow {
	if !isWork(p, r.step) {
		return rows
	}
	r.Position, r.nextCrash = -1, r.crash.Name
	if r.step.Thread != 0 {
		r.failure = r.derive(r.crash, fault.FailWrite, fault.FailWrite.AtWrites.Prefix)
		r.failure.Meanwhile = 1
	}
	return append(rows, r)
}

// derive returns a fault of another kind at the place of one of the row's faults.
func (r tableRow) derive(place Fault, kind *fault.Kind, prefix string) Fault {
	f := place.as(kind)
	f.Name, f.Meanwhile, f.Covers = r.named(prefix+r.Step), 0, append(r.failure.Names(), r.failure.Covers...)
	f.Follows, f.variant = "", false
	return f
}

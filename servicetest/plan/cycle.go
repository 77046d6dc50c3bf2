package plan

import (
	"fmt"
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// partOf returns the profile of a single message of the life cycle. Parts count from 1.
func partOf(p *history.Profile, part int) *history.Profile {
	alone := *p
	foreign := func(m moment.Moment) bool { return m.Part != part-1 }
	alone.One, alone.Many = slices.DeleteFunc(slices.Clone(p.One), foreign), slices.DeleteFunc(slices.Clone(p.Many), foreign)
	if part > 1 {
		alone.Source.Requests = p.Next[part-2].Request
	}
	return &alone
}

// atPart aims faults at a message of the life cycle, and puts a text before their names.
func atPart(part int, prefix string, faults []Fault) []Fault {
	for i := range faults {
		f := &faults[i]
		f.Part, f.Name = part, prefix+f.Name
		f.Formerly, f.Covers = "", nil
		if f.Follows != "" {
			f.Follows = prefix + f.Follows
		}
		f.basic, f.opens = false, false
	}
	return faults
}

// Later returns the faults for the later messages of a life cycle. The search and the errors cover the whole life
// cycle by themselves, while the other plans look only at its first handler.
func Later(p *history.Profile, s *history.Setup) (faults []Fault) {
	for part := 2; part <= 1+len(p.Next); part++ {
		q, c := partOf(p, part), s.Choice
		if len(q.One) == 0 {
			continue
		}
		instances, _ := Instances(q, c, []Fault{})
		own := slices.Concat(First(q), Last(q, s), Connection(q, s), Outages(q, ""), Resends(q, s, false), instances, LongOutages(q), Overruns(q))
		own = allOf(own, triesHandler)
		if !p.Source.Requests {
			own = append(own, Poisoned(q)...)
		}
		faults = append(faults, atPart(part, fmt.Sprintf("message %d, ", part), own)...)
	}
	return faults
}

// triesHandler reports whether a fault tries the handler of a single message, rather than the program as a whole.
func triesHandler(f Fault) bool {
	if f.Messages > 1 {
		return false
	}
	if f.Fresh || f.NewGroup { // tries a start
		return false
	}
	if f.Halt.Fetching || f.Halt.Before == moment.Delivery { // strikes before any handler
		return false
	}
	return !ofKind(fault.SendAgain, fault.Twin, fault.Scale, fault.IdleOutage, fault.BrokerShutdown, fault.ExtendedOutage)(f)
}

// Reorderings returns the faults in which an earlier message of a life cycle comes after a later one.
func Reorderings(p *history.Profile, c history.Choice) (faults []Fault) {
	for i, next := range p.Next {
		earlier, later := i+1, i+2
		onArrival := func(part int, kind *fault.Kind, name string) []Fault {
			return atPart(part, "", applicable([]row{{when: true, name: name, kind: kind, at: modeOf(partOf(p, part)).arrival()}}))
		}
		faults = append(faults, onArrival(earlier, fault.SendAgain, fmt.Sprintf("message %d sent again after the last", earlier))...)
		if next.InOrder {
			continue
		}
		faults = append(faults, onArrival(later, fault.Swap, fmt.Sprintf("message %d before message %d", later, earlier))...)
		steps, points := MayFollowChecks(OwnWork(partOf(p, earlier)))
		points, _ = limit(c, points, timing.FewAlike)
		collisions := atEach(c, of(fault.Collide, "before "), steps, points)
		faults = append(faults, atPart(earlier, fmt.Sprintf("messages %d and %d at once, ", earlier, later), collisions)...)
	}
	return faults
}

// joinsLastTwo reports whether a fault swaps or races the last two messages of a life cycle. That shows something only if
// both have had their effect without a fault.
func (f Fault) joinsLastTwo(p *history.Profile) bool {
	last, kind := 1+len(p.Next), f.Halt.Kind()
	hasEffect := func(part int) bool {
		return slices.ContainsFunc(partOf(p, part).One, func(m moment.Moment) bool {
			return isWork(p, m) && m.Changes() && !m.Unchanged && !m.Failed
		})
	}
	isPair := kind == fault.Swap && f.Part == last || kind == fault.Collide && f.Part == last-1
	return isPair && hasEffect(last-1) && hasEffect(last)
}

// Seamless returns a line without the pauses in which mqlab has waited before the next part of a life cycle. They
// would pass for the program's own pauses. The last part keeps its times.
func Seamless(l moment.Line) moment.Line {
	l = slices.Clone(l)
	var worked time.Time
	var part int
	for i, m := range l {
		if m.Part != part {
			part = m.Part
			for j := range l[:i] {
				l[j].Time = m.Time.Add(min(0, l[j].Time.Sub(worked)))
			}
		}
		if units.AboutMessage(m) {
			worked = m.Time
		}
	}
	return l
}

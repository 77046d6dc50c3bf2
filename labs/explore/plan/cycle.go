package plan

import (
	"fmt"
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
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
		f.Part, f.Name, f.Formerly, f.Covers, f.basic, f.opens = part, prefix+f.Name, "", nil, false, false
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
		own = slices.DeleteFunc(own, func(f Fault) bool {
			general := f.Messages > 1 || f.Fresh || f.NewGroup || f.Halt.Fetching || f.Halt.Before == moment.Delivery
			return general || ofKind(fault.SendAgain, fault.Twin, fault.Scale, fault.IdleOutage)(f)
		})
		if !p.Source.Requests {
			own = append(own, Poisoned(q)...)
		}
		faults = append(faults, atPart(part, fmt.Sprintf("message %d, ", part), own)...)
	}
	return faults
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
		steps, points := mayFollowChecks(ownWork(partOf(p, earlier)))
		points, _ = limit(c, points, timing.FewAlike)
		collisions := atEach(c, of(fault.Collide, "before "), steps, points)
		faults = append(faults, atPart(earlier, fmt.Sprintf("messages %d and %d at once, ", earlier, later), collisions)...)
	}
	return faults
}

// Seamless returns a line without the pauses in which mqlab has waited before the next part of a life cycle. They
// would pass for the program's own pauses. The last part keeps its times.
func Seamless(l moment.Line) moment.Line {
	l = slices.Clone(l)
	var worked time.Time
	for i, m := range l {
		if i > 0 && m.Part != l[i-1].Part {
			for j := range l[:i] {
				l[j].Time = m.Time.Add(min(0, l[j].Time.Sub(worked)))
			}
		}
		if m.Numbers != nil || m.About != nil {
			worked = m.Time
		}
	}
	return l
}

package steps

import "slices"

// Comparison holds the steps for one message beside those of the path. Own is nil if they are unknown.
type Comparison struct {
	Path, Own []Action
}

// Compare finds the steps of a run that work on a message in the path. It leaves out the queries that have succeeded.
func (r Run) Compare(number string) Comparison {
	c := Comparison{Path: OfPath(r.Path)}
	for _, s := range r.Steps() {
		switch {
		case !s.About(number), s.Reads() && s.Result != Failed:
		case s.doubtful:
			return Comparison{Path: c.Path}
		default:
			c.Own = append(c.Own, s)
		}
	}
	cursors := map[int]cursor{} // by instance
	for i, s := range c.Own {
		n := c.locate(i, cursors[s.Instance()].next)
		if n != None {
			c.Own[i].At = c.Path[n].At
		}
		cursors[s.Instance()] = c.advance(cursors[s.Instance()], s, n)
	}
	return c
}

// cursor says how far an instance has come in the path.
type cursor struct {
	next int   // the index of the next step
	open []int // the indexes of the arrivals that the instance has not settled, which it handles in their order
}

// advance moves a cursor over an own step, which has the index n in the path.
func (c Comparison) advance(at cursor, s Action, n int) cursor {
	settles := slices.ContainsFunc(c.Path, func(p Action) bool { return p.Last().Settles() })
	switch ends := !s.Arrives() && !s.Last().Works(); {
	case ends && len(at.open) > 1:
		return cursor{next: at.open[1] + 1, open: at.open[1:]}
	case ends:
		at.open = nil
	case s.Arrives() && settles && n != None && !slices.Contains(at.open, n):
		at.open = append(at.open, n)
		if len(at.open) > 1 {
			return at
		}
	}
	switch {
	case n == None:
	case s.Result == Failed, s.Result == Uncommitted:
		at.next = n
	default:
		at.next = n + 1
	}
	return at
}

// locate returns the index in the path of an own step. The instance has come as far as the index next.
func (c Comparison) locate(own, next int) int {
	s, k := c.Own[own], key(c.Own[own].Moments)
	var all, ahead []int
	for n, p := range c.Path {
		if key(p.Moments) != k {
			continue
		}
		if all = append(all, n); n >= next && !slices.ContainsFunc(c.Path[next:n], Action.Arrives) {
			ahead = append(ahead, n)
		}
	}
	switch {
	case len(all) == 1:
		return all[0]
	case s.Arrives():
		return c.inTurn(own, all)
	case len(ahead) == 0:
		return None
	case s.AfterFault && !s.Struck && s.Works() && c.unplaced(own) != len(ahead): // it is unknown which ones the program skips or adds
		return None
	}
	return ahead[0]
}

// inTurn is locate for a message of a life cycle, whose parts have the same number. Unless one is known to come
// late, they first arrive in their order. Nothing shows which of them comes again.
func (c Comparison) inTurn(own int, arrivals []int) int {
	part := c.Own[own].Last().Part
	sent := slices.DeleteFunc(arrivals, func(n int) bool {
		usual := c.Path[n].Last().Part
		comesLate := slices.ContainsFunc(c.Own[own:], func(s Action) bool { return s.Arrives() && s.Last().Part == usual })
		return usual > part || usual < part && comesLate
	})
	for _, n := range sent {
		if len(sent) == 1 || !slices.ContainsFunc(c.Own[:own], func(s Action) bool { return s.At == c.Path[n].At }) {
			return n
		}
	}
	return None
}

// unplaced counts the steps like an own step that have no position yet, between two arrivals at its instance.
func (c Comparison) unplaced(own int) (count int) {
	step := c.Own[own]
	for i, s := range c.Own {
		switch {
		case s.Instance() != step.Instance():
		case s.Arrives() && i > own:
			return count
		case s.Arrives():
			count = 0
		case s.At == None && key(s.Moments) == key(step.Moments):
			count++
		}
	}
	return count
}

// Without returns the comparison without the steps that some instances have made after the fault.
func (c Comparison) Without(instances []int) Comparison {
	c.Own = slices.DeleteFunc(slices.Clone(c.Own), func(s Action) bool { return s.AfterFault && slices.Contains(instances, s.Instance()) })
	if len(c.Own) == 0 {
		c.Own = nil
	}
	return c
}

// Times counts how often the step that ends at a position of the path has taken effect.
func (c Comparison) Times(at int) (times int) {
	for _, s := range c.Own {
		if s.At == at && s.Result == Done {
			times++
		}
	}
	return times
}

// Missing returns the work of the path that the message has certainly not got.
func (c Comparison) Missing() (missing []Action) {
	for _, p := range c.Path {
		mayBe := func(s Action) bool {
			caughtUp := p.Last().Relayed && s.At > p.At // a relay takes all waiting rows at once
			return (s.At == None || caughtUp) && s.Result == Done && key(s.Moments) == key(p.Moments)
		}
		idle := func(s Action) bool { return s.At == p.At && s.Result == NoRow && p.Last().Unchanged }
		unseen := c.covers(p) && p.Works() && !refusedByServer(p.Moments) && c.Times(p.At) == 0
		if unseen && !slices.ContainsFunc(c.Own, mayBe) && !slices.ContainsFunc(c.Own, idle) {
			missing = append(missing, p)
		}
	}
	return missing
}

// PassedOver returns the first work of the path for an arrival that the program has settled without any change.
func (c Comparison) PassedOver() (work Action, found bool) {
	var arrival *Action
	for _, s := range c.Own {
		switch {
		case s.Arrives():
			arrival = &s
		case s.Works() && s.Result != NoRow:
			arrival = nil
		case s.Last().Settles() && arrival != nil && arrival.At != None:
			if i := slices.IndexFunc(c.Path, func(p Action) bool { return p.At > arrival.At && p.Works() }); i >= 0 {
				return c.Path[i], true
			}
		}
	}
	return Action{}, false
}

// MayRepeat reports whether a handler may have made a step twice. A change without a position counts if its instance
// was holding the message.
func (c Comparison) MayRepeat() bool {
	holds := map[int]bool{}
	for _, s := range c.Own {
		if !s.Last().Works() {
			holds[s.Instance()] = s.Arrives()
		} else if s.At == None && s.Result == Done && holds[s.Instance()] {
			return true
		}
	}
	return len(c.Repeated()) > 0
}

// Repeated returns the work of the path that has taken effect more than once.
func (c Comparison) Repeated() []Action {
	return slices.DeleteFunc(slices.Clone(c.Path), func(p Action) bool { return !p.Works() || c.Times(p.At) < 2 })
}

// Finished returns the steps that had taken effect when the fault came.
func (c Comparison) Finished() []Action {
	return slices.DeleteFunc(slices.Clone(c.Own), func(s Action) bool { return s.AfterFault || s.Result != Done || s.Arrives() })
}

// covers reports whether the own steps can show a step of the path. They begin with that message of a life cycle which the
// fault is aimed at.
func (c Comparison) covers(p Action) bool {
	return c.Own != nil && (len(c.Own) == 0 || slices.ContainsFunc(c.Own, func(s Action) bool { return s.Last().Part <= p.Last().Part }))
}

// Redelivery returns the steps from the message's first arrival after the fault on.
func (c Comparison) Redelivery() []Action {
	if i := slices.IndexFunc(c.Own, func(s Action) bool { return s.AfterFault && s.Arrives() }); i >= 0 {
		return c.Own[i:]
	}
	return nil
}

// Row is a line of the two runs side by side. It has the index of a step of the path, of an own step, or of both.
type Row struct{ Path, Own int }

// Rows keeps the order of both sides, and pairs as many steps as it can.
func (c Comparison) Rows() (rows []Row) {
	pairs := make([][]int, len(c.Path)+1) // the most pairs among the steps from two indexes on
	for p := range pairs {
		pairs[p] = make([]int, len(c.Own)+1)
	}
	for p := range slices.Backward(c.Path) {
		for o := range slices.Backward(c.Own) {
			if pairs[p][o] = max(pairs[p+1][o], pairs[p][o+1]); c.Path[p].At == c.Own[o].At {
				pairs[p][o] = pairs[p+1][o+1] + 1
			}
		}
	}
	for p, o := 0, 0; p < len(c.Path) || o < len(c.Own); {
		switch {
		case p < len(c.Path) && o < len(c.Own) && c.Path[p].At == c.Own[o].At:
			rows, p, o = append(rows, Row{p, o}), p+1, o+1
		case o < len(c.Own) && pairs[p][o+1] == pairs[p][o]:
			rows, o = append(rows, Row{None, o}), o+1
		default:
			rows, p = append(rows, Row{p, None}), p+1
		}
	}
	return rows
}

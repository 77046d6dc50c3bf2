package scenario

// Plan records, for each step, which steps are guaranteed to have started or ended before that
// step starts. The plan thus tells which steps can run concurrently.
type Plan []earlier

// earlier holds bit sets of steps, indexed by position in the file.
type earlier struct{ started, ended uint64 }

// Plan computes the plan. A single pass suffices, because a start condition names only earlier
// steps.
func (sc *Scenario) Plan() Plan {
	var p Plan
	consumers := uint64(0)
	for j, s := range sc.Steps[:min(len(sc.Steps), maxSteps)] {
		var e earlier
		after := func(i int, ended bool) {
			if i < 0 || i >= j {
				return // Check reports this
			}
			e.started |= p[i].started | 1<<i
			e.ended |= p[i].ended
			if ended {
				e.ended |= 1 << i
			}
		}
		switch {
		case s.After == nil:
			after(j-1, j > 0 && !sc.Steps[j-1].Background)
		case s.After.Broker != "":
			for i := range j {
				after(i, false)
			}
		}
		if s.After != nil {
			for _, name := range s.After.Step {
				after(sc.Index(name), s.After.Ends())
			}
		}
		if s.Inspects() && !s.WhileRunning {
			e.ended |= e.started & consumers
		}
		if s.Consumes() {
			consumers |= 1 << j
		}
		p = append(p, e)
	}
	return p
}

// Follows reports whether step j cannot start before step i has ended.
func (p Plan) Follows(j, i int) bool {
	last := len(p) - 1
	known := between(i, 0, last) && between(j, 0, last)
	return known && p[j].ended&(1<<i) != 0
}

// together reports whether two different steps can run at the same time.
func (p Plan) together(i, j int) bool { return i != j && !p.Follows(i, j) && !p.Follows(j, i) }

// Ends reports whether the condition waits for a step to end.
func (c *Condition) Ends() bool { return c.Exit != "" || c.Status == "done" }

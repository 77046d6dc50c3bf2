package labs

// Plan is what a scenario makes sure of: for each step, which others have
// started, and which have ended, when it starts. It answers every question
// about who can be alive with whom.
type Plan []earlier

// earlier are sets of steps by their places in the file, a bit for each.
type earlier struct{ started, ended uint64 }

// Plan goes through the steps once: a condition names earlier steps only.
func (sc *Scenario) Plan() Plan {
	var p Plan
	consumers := uint64(0)
	for j, s := range sc.Steps[:min(len(sc.Steps), maxSteps)] {
		var e earlier
		after := func(i int, ended bool) {
			if i < 0 || i >= j {
				return // refused elsewhere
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
	return j >= 0 && j < len(p) && i >= 0 && i < len(p) && p[j].ended&(1<<i) != 0
}

// together reports whether two different steps can run at the same time.
func (p Plan) together(i, j int) bool { return i != j && !p.Follows(i, j) && !p.Follows(j, i) }

// Ends reports whether the condition is a step's end.
func (c *Condition) Ends() bool { return c.Exit != "" || c.Status == "done" }

package steps

import "slices"

// Attempt is the work of one instance for one message.
type Attempt struct {
	Message string
	Steps   []Step // with the queries
}

func (a Attempt) instance() int { return a.Steps[0].Instance() }

// span returns the positions of the first and the last moment between the delivery and the ack.
func (a Attempt) span() (first, last int) {
	first, last = None, None
	for _, s := range a.Steps {
		if s.Last().Works() {
			if last = s.End(); first == None {
				first = s.Positions[0]
			}
		}
	}
	return first, last
}

func (a Attempt) overlaps(b Attempt) bool {
	first, last := a.span()
	from, to := b.span()
	return first != None && from != None && first < to && from < last
}

// Race returns two attempts by different instances, the earlier one first. If the message with a number has had two
// such attempts, those are returned. Otherwise one attempt is for that message, and the other overlaps it. An empty
// number stands for any message.
func (r Run) Race(number string) (race [2]Attempt, found bool) {
	all := r.attempts()
	sameMessage := func(a, b Attempt) bool { return a.Message == b.Message && (number != "" || a.overlaps(b)) }
	for _, competes := range []func(a, b Attempt) bool{sameMessage, Attempt.overlaps} {
		for i, a := range all {
			for _, b := range all[i+1:] {
				concerned := number == "" || a.Message == number || b.Message == number
				if concerned && a.instance() != b.instance() && competes(a, b) {
					return [2]Attempt{a, b}, true
				}
			}
		}
	}
	return race, false
}

// attempts returns those that have changed something.
func (r Run) attempts() (all []Attempt) {
	for _, s := range r.Steps() {
		for _, number := range s.Messages {
			i := slices.IndexFunc(all, func(a Attempt) bool { return a.Message == number && a.instance() == s.Instance() })
			if i < 0 {
				i, all = len(all), append(all, Attempt{Message: number})
			}
			all[i].Steps = append(all[i].Steps, s)
		}
	}
	changes := func(s Step) bool { return s.Works() && s.Result == Done }
	return slices.DeleteFunc(all, func(a Attempt) bool {
		return !slices.ContainsFunc(a.Steps, changes) || slices.ContainsFunc(a.Steps, func(s Step) bool { return s.doubtful })
	})
}

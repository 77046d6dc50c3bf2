package instance

import (
	"slices"

	"github.com/mqlab/mqlab/gate/mock"
	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// Clues help the user with a failed set-up. They may show the user's data, so no history has them.
type Clues struct {
	LastWords string   // of the latest instance, before mqlab has stopped it
	Errors    []string // the first and the last line of the program that report an error
	Exits     int      // how often the program has ended by itself
	Exit      string   // the latest such end
	Sought    int      // the usual port of another product that the program has tried to reach
	Unmocked  string   // why the program cannot use a mock
	Denied    []uint16 // the ports of another broker that the program has tried
	// Rows counts the rows of a probe that shows no message of the test, and Row is the first.
	Rows int
	Row  string
	// Routes lists the bindings of the tested queue, or the tags of the subscription.
	Routes []message.Route
	Misses []mock.Miss
}

// Clues returns the clues of the instances, and notes their connections in the course of the test. Call it before
// the program's last shutdown, whose output would hide the cause.
func (s *Supervisor) Clues(course *history.Course) Clues {
	const lastWords = 5 // lines
	if s.latest == nil {
		return Clues{}
	}
	course.Unconnected, course.Foreign = s.launcher.Accepted() == 0, s.launcher.Foreign()
	c := Clues{Exits: s.exits, Exit: s.lastEnd, Denied: s.launcher.Denied(), Sought: s.launcher.Sought()}
	if err := s.launcher.Unmocked(); err != nil {
		c.Unmocked = err.Error()
	}
	s.Ledger.With(func(r *ledger.Records) {
		c.LastWords = s.Hide.LastLines(s.latest, lastWords)
		// mqlab has removed the obstacles of earlier starts, such as a missing queue.
		firstReady := slices.IndexFunc(r.Instances, func(i *ledger.Instance) bool { return i.Ready })
		starts := r.Instances[max(0, firstReady):]
		if all := s.Hide.Errors(starts[:min(len(starts), timing.FutileStarts)]); all != nil {
			c.Errors = slices.Compact([]string{all[0], all[len(all)-1]})
		}
	})
	return c
}

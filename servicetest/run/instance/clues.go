package instance

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/observe/mock"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/ledger"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Clues help the user with a failed set-up. They may show the user's data, so no history has them.
type Clues struct {
	LastWords string   // of the latest instance, before mqlab has stopped it
	Errors    []string // the first and the last line of the program that report an error
	Trace     string   // the last error in full
	Seen      []string // the steps from the delivery of the latest message of the baseline run
	Refusal   string   // the last error with which a database has answered in that line
	InSQL     bool     // that database speaks SQL
	Exits     int      // how often the program has ended by itself
	Exit      string   // the latest such end
	Sought    int      // the usual port of another product that the program has tried to reach
	Unmocked  string   // why the program cannot use a mock
	Denied    []uint16 // the ports of another broker that the program has tried
	// BrokerPort is where the program expects its broker, or 0.
	BrokerPort uint16
	// Rows counts the rows of a probe that shows no message of the test, and Row is the first.
	Rows int
	Row  string
	// Routes lists the bindings of the tested queue, or the tags of the subscription.
	Routes []message.Route
	// Bypassed is set if the samples were sent without their own exchange, which leads to another queue.
	Bypassed bool
	Misses   []mock.Miss
}

// NoteConnections adds the connections of the instances to the course of the test.
func (s *Supervisor) NoteConnections(course *history.Course) {
	if s.latest != nil {
		course.Unconnected, course.Foreign = s.launcher.Accepted() == 0, s.launcher.Foreign()
	}
}

// Clues returns the clues of the instances. Call it before the program's last shutdown, whose output would hide the cause.
func (s *Supervisor) Clues() Clues {
	const lastWords = 5 // lines
	if s.latest == nil {
		return Clues{}
	}
	c := Clues{Exits: s.exits, Exit: s.lastEnd, Denied: s.launcher.Denied(), Sought: s.launcher.Sought()}
	if l, learns := s.launcher.(portLearner); learns {
		c.BrokerPort = l.UsedPort()
	}
	if err := s.launcher.Unmocked(); err != nil {
		c.Unmocked = err.Error()
	}
	s.Ledger.With(func(r *ledger.Records) {
		c.LastWords = s.Hide.LastLines(s.latest, lastWords)
		// mqlab has removed the obstacles of earlier starts, such as a missing queue.
		firstReady := slices.IndexFunc(r.Instances, func(i *ledger.Instance) bool { return i.Ready })
		starts := r.Instances[max(0, firstReady):]
		c.Seen = s.seen(r)
		for _, m := range r.Trials[0].Line {
			if m.Failed {
				c.Refusal, c.InSQL = fmt.Sprintf("%s has answered: %.500s", m.Target, s.Hide.Text(m.Error)), m.SQL
			}
		}
		for _, i := range starts[:min(len(starts), timing.FutileStarts)] {
			c.Trace = cmp.Or(s.Hide.Trace(i), c.Trace)
		}
		if all := s.Hide.Errors(starts[:min(len(starts), timing.FutileStarts)]); all != nil {
			c.Errors = slices.Compact([]string{all[0], all[len(all)-1]})
		}
	})
	return c
}

// seen names each kind of step since the first arrival in the latest line of the baseline run.
func (s *Supervisor) seen(r *ledger.Records) (steps []string) {
	const most = 12
	line := r.Trials[0].Line
	first := slices.IndexFunc(line, moment.Moment.Arrives)
	if first < 0 {
		return nil
	}
	for _, m := range line[first:] {
		step := s.Hide.Text(cmp.Or(m.Operation, moment.General(m.Titled())))
		if m.Unchanged {
			step += " (no row)"
		} else if m.Failed {
			step += " (failed)"
		}
		routine := m.Log || m.Upkeep || m.Rest
		tells := m.Failed || !routine
		if tells && !slices.Contains(steps, step) {
			steps = append(steps, step)
		}
	}
	return steps[:min(len(steps), most)]
}

// Unfinished describes a first message that the program has got and not finished, or returns "".
func (s *Supervisor) Unfinished() string {
	return ledger.Read(s.Ledger, func(r *ledger.Records) string {
		steps, messages := s.seen(r), r.Trials[0].Messages
		if steps == nil || len(messages) != 1 || messages[0].Owed == 0 {
			return ""
		}
		text := "the first message is not finished yet; so far mqlab has seen: " + strings.Join(steps, ", ")
		if exception := s.Hide.Exception(r.Instances); exception != "" {
			text += "; the program has reported: " + exception
		} else if last := s.Hide.LastLine(r.Latest()); last != "" {
			text += "; the program's last line: " + last
		}
		return text
	})
}

package run

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/ledger"
)

// This file records what the stores hold before and after each step of a message's work.

// watchedMessages counts the lead-in, and the message that the faults meet.
const watchedMessages = 2

// lookOnTheWay is a look amid the work. The line of moments has grown from one length to another during the look.
type lookOnTheWay struct {
	changes      *compare.Changes
	began, ended int
}

func (r *running) lookOnTheWay(ctx context.Context) (lookOnTheWay, error) {
	began := r.lineLength()
	found, err := r.look(ctx)
	return lookOnTheWay{&found.Changes, began, r.lineLength()}, err
}

func (r *running) lineLength() int {
	return ledger.Read(r.Ledger, func(records *ledger.Records) int { return len(records.Current.Line) })
}

// sendWatched sends the messages of a watched script.
func (r *running) sendWatched(ctx context.Context, messages []Message) error {
	rec := &r.recording
	for i, m := range messages {
		from := r.lineLength()
		r.watch.follow(i < watchedMessages)
		if err := r.sendBatch(ctx, []Message{m}, rec.Script.window(r.Profile)); err != nil {
			return err
		}
		looks := r.watch.follow(false)
		atRest, err := r.lookOnTheWay(ctx)
		if err != nil {
			return err
		}
		looks = append(looks, atRest)
		for _, s := range stepsOf(r.Profiler.LineFrom(from), from, looks, r.Profile.One) {
			if r.isCompared(s) {
				s.Number, s.Before, s.After = m.Number, s.Before+len(rec.Path), s.After+len(rec.Path)
				rec.Steps = append(rec.Steps, s)
			}
		}
		for _, l := range looks {
			rec.Path = append(rec.Path, l.changes)
		}
	}
	return nil
}

// isCompared is false for a step on a server that the output names anyway, as ignored or as not compared.
func (r *running) isCompared(s compare.Step) bool {
	return !s.OnServer || r.world.Lists(s.Store) && !r.ignores(s.Store, s.Store)
}

// stepsOf returns the units of a message's line that may have changed a store, and that lie between two looks. The line
// begins at a position of the run's line. A unit that the path lacks is left out, because it belongs to a timer.
func stepsOf(line moment.Line, position int, looks []lookOnTheWay, path moment.Line) (steps []compare.Step) {
	kinds, inPath := kindsOf(line), positionsByKind(path)
	seen := map[string]int{}
	for _, unit := range units.Of(line) {
		effect := slices.IndexFunc(unit.Moments, func(m moment.Moment) bool { return mayHaveChanged(m) && m.TakesEffect() })
		if effect < 0 {
			continue
		}
		main := effect
		if !units.InSQLite(unit.Last()) { // a statement says more than its commit
			main = slices.IndexFunc(unit.Moments, mayHaveChanged)
		}
		kind := kinds[unit.Positions[main]]
		nth := seen[kind]
		seen[kind]++
		before := slices.IndexFunc(looks, func(l lookOnTheWay) bool { return l.ended > position+unit.Positions[effect] }) - 1
		after := slices.IndexFunc(looks, func(l lookOnTheWay) bool { return l.began > position+unit.End() })
		if before < 0 || after < 0 || inPath[kind] == nil {
			continue
		}
		s := stepOf(unit, unit.Moments[main])
		s.Kind, s.Position, s.Before, s.After = fmt.Sprint(kind, " ", nth), inPath[kind][min(nth, len(inPath[kind])-1)], before, after
		s.Part = path[s.Position].Part
		steps = append(steps, s)
	}
	return steps
}

func stepOf(unit units.Unit, main moment.Moment) compare.Step {
	s := compare.Step{Name: moment.General(cmp.Or(main.Operation, main.Label()))}
	switch {
	case main.Verb == moment.Send:
		s.Store, s.OnServer = main.Target, true
		s.OnlyRows = !slices.ContainsFunc(unit.Moments, mayChangeMoreThanRows)
	case units.InSQLite(main):
		s.Store = main.Database()
	default:
		s.OnlyRows = true
	}
	return s
}

// mayHaveChanged is false if the answer to a request shows that it has changed nothing, or if nothing shows what it is.
func mayHaveChanged(m moment.Moment) bool {
	toStore := m.Verb != moment.Push && !m.Datagram && m.Encrypted == 0
	return toStore && m.Changes() && !m.Unchanged && !m.Failed
}

// mayChangeMoreThanRows is true of a command of Redis, the call of a function, a statement such as REFRESH, and a command of
// MongoDB that can write to another database.
func mayChangeMoreThanRows(m moment.Moment) bool {
	switch {
	case !mayHaveChanged(m), m.Commits():
		return false
	case m.SQL:
		verb, _ := units.Table(m)
		return verb == "" || verb == "SELECT" || m.Opaque
	case m.MongoDB:
		command, _, _ := strings.Cut(m.Operation, " ")
		return command == "aggregate" || command == "bulkWrite"
	}
	return m.Redis
}

// kindsOf leaves out the parts of a life cycle, which a line counts only for its first message.
func kindsOf(l moment.Line) []string {
	l = slices.Clone(l)
	for i := range l {
		l[i].Part = 0
	}
	return units.Kinds(l)
}

// positionsByKind returns where the work on a message stands in its path.
func positionsByKind(path moment.Line) map[string][]int {
	positions := map[string][]int{}
	for i, kind := range kindsOf(path) {
		if mayHaveChanged(path[i]) {
			positions[kind] = append(positions[kind], i)
		}
	}
	return positions
}

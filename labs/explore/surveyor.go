package explore

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/plan"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/internal/footprint"
)

// surveyor learns from the baseline run what a message leaves behind, once the program has settled.
type surveyor struct {
	*shared
	profiler *profiler
	injector *injector
	auditor  *auditor
	first    *ledger.Instance // has shown the footprint; nil once a second instance has had its message
}

// learn settles the program, and learns the footprint and the totals from single messages.
func (s *surveyor) learn(ctx context.Context) (err error) {
	a, t := s.auditor, s.profiler.trial
	defer s.injector.waiter.shortenPolls()()
	a.queue = footprint.Queue{Server: s.profile.Jobs.Server, Fetch: ledger.Read(s.ledger, func(r *ledger.Records) []string { return r.Queue.Request })}
	b := footprint.Baseline{Idle: new(footprint.Idle), Exempt: a.exempt, Hide: s.hideValue}
	if b.Singles, err = s.singles(ctx); err != nil || t.Stall != nil {
		return err
	}
	lag, err := s.settle(ctx, b.Idle)
	if err == nil && lag > 0 {
		b.Singles, err = s.afterLateWork(ctx, lag)
	}
	if err != nil || t.Stall != nil {
		return err
	}
	b.Numbers, b.Settled = numbersOf(t.Messages), a.look(ctx, true)
	if b.Singles != nil {
		s.learnFrom(b)
	}
	a.look(ctx, false)
	return cmp.Or(ctx.Err(), s.requireFinishedAttempt(), s.requireWork(ctx))
}

// learnFrom decides how each place that a message changes is compared.
func (s *surveyor) learnFrom(b footprint.Baseline) {
	a, books, ties := s.auditor, s.injector.books, s.ties()
	a.usual, s.first = footprint.Learn(b), s.injector.supervisor.program
	books.totals, books.uneven = footprint.Totals(b, ties)
	if len(s.profile.Next) > 0 {
		books.totals = append(books.totals, footprint.Balanced(b, ties)...)
	}
	a.gaps, books.raced = footprint.Opening(s.profiler.opening, b, ties)
	a.coverage = a.usual.Cover(books.totals, books.uneven, ties.Queue)
	a.checkPath()
}

// singles follows two messages through the stores, one after the other. The result is nil if there is no store.
func (s *surveyor) singles(ctx context.Context) (singles []footprint.Single, err error) {
	a, t, feeder := s.auditor, s.profiler.trial, s.injector.feeder
	w := timing.Armed(s.profile)
	w.Hasty = true
	if a.look(ctx, true).Partial() { // an older row of a large table shows only once it has changed
		err = feeder.feed(ctx, t, 1, w)
		a.look(ctx, true)
	}
	for a.hasStores() && len(singles) < 2 && err == nil && t.Stall == nil {
		single := &footprint.Single{Looks: []footprint.Snapshot{a.now}}
		if feeder.seeded = func() { single.Seeded = a.look(ctx, true) }; singles != nil {
			a.reader.following.Store(single)
		}
		err = cmp.Or(feeder.feed(ctx, t, 1, w), s.profiler.refused())
		feeder.seeded = nil
		a.reader.following.Store(nil)
		after := a.look(ctx, true)
		single.Number, single.Looks = t.Messages[len(t.Messages)-1].Number, append(single.Looks, after)
		singles = append(singles, *single)
		if after.Reveals(single.Looks[0]) { // the older rows would pass for this message's work
			singles = nil
		}
	}
	s.course.Stuck = t.Stall != nil
	return singles, err
}

// settle returns a bound for the period of the slowest timer that has still worked on the messages, or 0.
func (s *surveyor) settle(ctx context.Context, idle *footprint.Idle) (lag time.Duration, err error) {
	t, prober := s.profiler.trial, s.injector.prober
	program, ahead := s.injector.supervisor.program, s.course.Ahead
	var ages []time.Duration
	var results, unmarked []int
	look := func() {
		prober.look(ctx)
		idle.Add(s.auditor.look(ctx, false))
		shown, events := 0, 0
		s.ledger.With(func(*ledger.Records) {
			for _, m := range t.Messages {
				shown += len(m.Published) + prober.shown[m.Number]
			}
			for _, n := range t.Unmarked {
				events += n
			}
		})
		ages, results, unmarked = append(ages, s.since(program.Started)+s.course.Ahead-ahead), append(results, shown), append(unmarked, events)
	}
	look()
	rested := s.clock.Now()
	horizon, err := s.injector.waiter.settle(ctx, ahead, look, t)
	s.auditor.retention.lasted = horizon.Skipped
	s.profile.Process.Queries = s.profile.Jobs.Server == "" && program.Process.Queried().After(rested) // a worker always polls
	last := len(ages) - 1
	late := max(idle.Late(s.auditor.exempt), slices.Index(results, results[last]))
	if stopped := slices.Index(unmarked, unmarked[last]); stopped < last && program == s.injector.supervisor.program { // heartbeats stop only with their instance
		late = max(late, stopped)
	}
	if late > 0 {
		lag = ages[late]
	}
	return lag, err
}

// afterLateWork measures the program again, now that each wait includes its slow timer.
func (s *surveyor) afterLateWork(ctx context.Context, lag time.Duration) ([]footprint.Single, error) {
	s.profile.Lag = max(s.profile.Lag, lag)
	s.injector.waiter.skipper.eager = true
	if err := s.profiler.observeOne(ctx, timing.Armed(s.profile)); err != nil {
		return nil, err
	}
	s.profiler.idler.attribute()
	return s.singles(ctx)
}

var amount = regexp.MustCompile(`^-?\d+(\.\d+)?$`)

func (s *surveyor) ties() footprint.Ties {
	sc, ties := s.injector.feeder.scenario, footprint.Ties{Queue: s.profile.Jobs.Server}
	separates := func(r rune) bool { return unicode.IsSpace(r) || strings.ContainsRune(`"'\,:;=&()[]{}<>`, r) }
	for text := range strings.FieldsFuncSeq(cmp.Or(sc.Message, sc.Send, sc.Request()), separates) {
		if n, err := strconv.ParseFloat(text, 64); err == nil && amount.MatchString(text) {
			ties.Values = append(ties.Values, n)
		}
	}
	named := func(p footprint.Place) bool { return names(sc.Test.Probes(), p) }
	// A probe that names no table, such as a URL or a view, may read any.
	namesOne := slices.ContainsFunc(s.auditor.now.Places(s.profiler.trial.Messages[len(s.profiler.trial.Messages)-1].Number), named)
	ties.Probed = func(p footprint.Place) bool { return (named(p) || !namesOne) && !s.auditor.inQueue(p) }
	return ties
}

// requireFinishedAttempt keeps the remains of a failed attempt, such as a marker, from becoming the only measure of the work.
func (s *surveyor) requireFinishedAttempt() error {
	finished := ledger.Read(s.ledger, func(*ledger.Records) bool {
		return slices.ContainsFunc(s.profiler.trial.Messages, func(m *ledger.Message) bool { return !m.Aborted() })
	})
	if probed := !s.auditor.counts || len(s.auditor.test.MoreProbes) > 0; probed || finished {
		return nil
	}
	return obstacle("every message was rejected or redelivered after the program had begun to write, so its work may be unfinished; " +
		"check --message and the program's errors, or add a --probe that lists the finished work")
}

// requireWork makes sure that a test without a probe has something to judge. If the stores show nothing, the
// program's events are its work.
func (s *surveyor) requireWork(ctx context.Context) error {
	a, prober, setup := s.auditor, s.injector.prober, &s.injector.recorder.setup
	defer prober.look(ctx)
	probed := !a.counts || len(a.test.MoreProbes) > 0
	if probed || a.hasRows() || s.injector.books.totals != nil {
		return nil
	}
	why := "mqlab has found no work of the program in a database, in a file or among its events"
	if gaps := slices.Concat(a.state().Gaps, s.injector.books.uneven); len(gaps) > 0 {
		return obstacle("mqlab cannot compare %s: %s; add a --probe that lists the finished work", gaps[0].Place, gaps[0].Why)
	}
	switch events := ledger.Read(s.ledger, func(*ledger.Records) []history.Publication { return s.profiler.trial.Messages[0].Published }); {
	case !s.profile.Traced():
		why = "mqlab does not see where the program keeps its work: " + s.profile.Process.Untraced
	case slices.ContainsFunc(events, func(p history.Publication) bool { return !p.Contains }):
		i := slices.IndexFunc(setup.Probes, func(p history.Probe) bool { return p.Kind == labs.ProbeState })
		prober.results[i].probe.Kind, setup.Probes[i].Kind = labs.ProbeSent, labs.ProbeSent
		return nil
	case len(events) > 0: // so does a program that dead-letters them all
		return obstacle("the program only passes its messages on to %s; if that is its work, add --probe sent", events[0].To)
	}
	return obstacle("%s; check --message and --ignore, or add a --probe that lists the finished work", why)
}

// startAgain prepares the program for the first fault.
func (s *surveyor) startAgain(ctx context.Context) error {
	if err := s.replace(ctx); err != nil {
		return err
	}
	defer s.injector.end(s.profiler.trial)
	return s.injector.waiter.nudger.calibrate(ctx, s.profiler)
}

// replace replaces the instance that has settled. A program with uncommitted messages is left to the first
// fault, which must get the blame for their duplicates.
func (s *surveyor) replace(ctx context.Context) error {
	if s.profile.Rhythm.Lags || s.profile.Rhythm.Silent {
		s.ledger.With(func(r *ledger.Records) { r.Latest().Ahead = false })
		return nil
	}
	if s.first == nil && s.course.Ahead == 0 {
		return nil
	}
	t, wr := s.profiler.trial, s.injector.waiter
	err := wr.retire(ctx)
	if err == nil {
		t.Stall, err = wr.await(ctx, timing.Window{Hasty: true}, t)
	}
	if err == nil && t.Stall == nil {
		err = s.confirm(ctx)
	}
	if s.course.Stuck = t.Stall != nil; t.Stall != nil {
		t.Stall.LastLook = true // the set-up has worked before
	}
	return err
}

// due reports whether a second instance runs that has yet to confirm the footprint.
func (s *surveyor) due() bool {
	return s.first != nil && s.first != s.injector.supervisor.program && !s.course.Stuck && !s.injector.filtered
}

// confirm gives a second instance a message without a fault.
func (s *surveyor) confirm(ctx context.Context) error {
	t, guard := s.profiler.trial, s.injector.supervisor.safeguard
	err := s.profiler.warmUp(ctx, timing.Armed(s.profile))
	// The first instance may have left a lease that begins in the future.
	if err == nil && guard.setback > 0 && !s.injector.prober.done(t) {
		guard.staysAhead, guard.setback = true, 0
		_, err = s.injector.waiter.settle(ctx, s.course.Ahead, func() {}, t)
	}
	if usual := s.auditor.usual; usual != nil && err == nil {
		if usual.Confirm(s.auditor.look(ctx, false), t.Messages[len(t.Messages)-1].Number); usual.Confirmed {
			s.first = nil
		}
	}
	return err
}

// checkDrift sends a last message without a fault if the latest message differs, because a value may have changed for good.
func (s *surveyor) checkDrift(ctx context.Context) error {
	all := ledger.MessagesOf(s.trials())
	if latest := s.auditor.results[all[len(all)-1].Number]; s.course.Stuck || s.injector.filtered || !latest.Begun || latest.Differences == nil {
		return nil
	}
	if err := s.injector.prepare(ctx, plan.Fault{}); err != nil {
		return err
	}
	return s.profiler.warmUp(ctx, timing.Armed(s.profile))
}

// Package plan chooses the faults that suit a program. Its functions are pure: a profile goes
// in, and faults come out.
//
// # Blind spots
//
//   - A request that a timer makes less often than every 6 s may be taken for rare work. Its fault is then not reached.
//   - A child process is killed separately only if it writes to a file or a server.
//   - SQLite shows pages and not statements, so a transaction gets an error only at its first write and at its commit.
//   - The crashes in the fetch of a job leave out a request that an idle worker makes too.
//   - The reading of a file is no moment, so only the first write of a message, and the first to each file, count as
//     following such a check.
package plan

import (
	"cmp"
	"slices"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Fault is a planned fault. Its name is released: --only and the files of --accept hold it.
type Fault struct {
	scenario.Injection
	// Fallbacks are tried in turn, with further messages, if the program does not come to the place.
	Fallbacks []scenario.Strike
	// WarmUp is set if a message without a fault must come first. A new instance connects and
	// prepares statements, which would shift the count of moments.
	WarmUp bool
	Point  int      // see history.Trial
	Covers []string // as above
	// Spare is set if another fault leads to the same state, or tries the same code.
	Spare bool
	// Follows names the fault whose result shows whether this one is needed.
	Follows string

	basic   bool          // comes from First
	opens   bool          // see Opening
	variant bool          // of the fault that it follows, so it is needed whenever that has passed
	step    moment.Moment // of rare work
}

// Wanted reports whether a fault belongs to a test. --only may name a spare fault.
func (f Fault) Wanted(p *history.Profile, c history.Choice) bool {
	if c.Meeting {
		return f.joinsLastTwo(p)
	}
	return !f.Spare || wantsSpares(c)
}

// NeedsFreshWorld reports whether a fault must not follow another in the same world. Further faults are planned from a crash
// of the search, and a start has more steps when there is more data.
func (f Fault) NeedsFreshWorld() bool {
	dependsOnStart := f.Halt.Starting || f.First || f.Point > 0
	return f.NeedsOwnWorld() || dependsOnStart
}

// NeedsOwnWorld reports whether no other fault may follow a fault either.
func (f Fault) NeedsOwnWorld() bool { return f.Halt.Kind().OwnWorld || f.NewGroup }

func wantsSpares(c history.Choice) bool { return c.All || len(c.Only) > 0 }

// selected reports whether --only asks for a fault by one of its names. A fault in a recovery is planned from the
// result of a crash, so its name selects that crash too.
func selected(c history.Choice, names []string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		derived := func(only string) bool { return DerivesFrom(only, name) }
		return c.Selects(name) || slices.ContainsFunc(c.Only, derived)
	})
}

// Of returns the faults of a lab as a plan.
func Of(faults []scenario.Injection) (all []Fault) {
	for _, f := range faults {
		all = append(all, Fault{Injection: f})
	}
	return all
}

// The faults that stand at both ends of a message's path.
const (
	nameOnDelivery = "on delivery"
	nameAfterAck   = "after the ack"
)

const nameCut = "connection cut"

// row is a fault and the condition under which the fault makes sense.
type row struct {
	when                bool
	name                string
	kind                *fault.Kind // nil: a kill
	at                  scenario.Strike
	messages, meanwhile int
	every               source.Duration
	fresh, newGroup     bool
	together, spare     bool
}

func applicable(rows []row) (faults []Fault) {
	for _, r := range rows {
		if !r.when {
			continue
		}
		if r.kind != nil {
			r.at.How = string(r.kind.ID)
		}
		faults = append(faults, Fault{Spare: r.spare, Injection: scenario.Injection{
			Name: r.name, Halt: r.at, Messages: r.messages, Meanwhile: r.meanwhile, Every: r.every,
			Fresh: r.fresh, NewGroup: r.newGroup, Together: r.together,
		}})
	}
	return faults
}

// First returns the basic faults, which need only the lines of the baseline run. The faults that find the most come first.
func First(p *history.Profile) []Fault {
	crashAmid := applicable([]row{{when: true, name: "amid six messages", at: amid(p), messages: timing.Several}})
	faults := slices.Concat(aroundFirstAck(p), stopSignals(p), crashAmid, basicCuts(p))
	for i, f := range faults {
		faults[i].Fallbacks, faults[i].basic = rougher(p, f.Halt), true
	}
	faults[slices.IndexFunc(faults, ofHazard(fault.Crash))].opens = true
	return faults
}

func aroundFirstAck(p *history.Profile) []Fault {
	if !p.Acks() {
		return nil
	}
	const six = timing.Several
	afterOwnAck := scenario.Strike{Moment: atFirstStep.Moment, Acked: true, Slow: true}
	return applicable([]row{
		{when: true, name: "six messages, before the first ack", at: beforeAck, messages: six, meanwhile: timing.Latecomers},
		{when: true, name: "six messages, after the first ack", at: afterAck, messages: six},
		{when: true, name: "six messages, at a write after its ack", at: afterOwnAck, messages: six},
	})
}

func stopSignals(p *history.Profile) []Fault {
	const six = timing.Several
	signal, pause, amid := p.StopSignal(), inLongestPause(p), amid(p)
	handles := p.One.Steps().Works() && p.Process.Graceful
	return applicable([]row{
		{when: true, name: signal + " in the longest pause", kind: fault.Term, at: pause},
		{when: handles, name: signal + " in the handler", kind: fault.Term, at: inHandler(p)},
		{when: p.Process.Forks, name: signal + " to all processes", kind: fault.TermGroup, at: pause},
		{when: true, name: signal + " amid six messages", kind: fault.Term, at: amid, messages: six},
		// The middle of six messages may be the end of a partition's batch.
		{when: handles && p.Subscription.Partitions > 1, name: signal + " amid six messages of a partition",
			kind: fault.Term, at: amid, messages: six, together: true},
	})
}

func basicCuts(p *history.Profile) []Fault {
	if !p.Acks() {
		return applicable([]row{{when: p.Source.Subscribes(), name: nameCut, kind: fault.Cut, at: onDelivery, meanwhile: 1}})
	}
	return applicable([]row{
		{when: true, name: nameCut, kind: fault.Cut, at: beforeAck, messages: forAnAck(p), meanwhile: 1},
		{when: true, name: "connection cut after the ack", kind: fault.Cut, at: afterAck, messages: forAnAck(p), meanwhile: 1},
	})
}

// Last returns the further faults that need only the lines of the baseline run.
func Last(p *history.Profile, s *history.Setup) (faults []Fault) {
	if s.Choice.All {
		faults = rare(p)
	}
	crashOnDelivery := applicable([]row{{
		when: !p.Source.OnlyRequests, name: nameOnDelivery,
		at: onDelivery, meanwhile: 1, fresh: p.Source.Declared && !p.Subscription.Vanishes,
	}})
	return slices.Concat(faults, modeOf(p).crashes(), afterAcks(p), crashOnDelivery, inNewGroup(p, s.Choice))
}

// afterAcks returns the crashes that find an ack which does not wait for the work.
func afterAcks(p *history.Profile) []Fault {
	if !p.Acks() {
		return nil
	}
	slowWrites := scenario.Strike{After: moment.Ack, Slow: true}
	faults := applicable([]row{{when: true, name: nameAfterAck, at: slowWrites, messages: forAnAck(p)}})
	if !p.Source.DetachedAcks {
		return faults
	}
	publishes := p.Many.Index(moment.Publish) >= 0
	slowPublish := scenario.Strike{After: moment.Ack, SlowPublish: true}
	// A timer in the polling thread cannot fire while a write is held. The timer must find a
	// message in the program's buffer. The buffer may just have been flushed, so mqlab tries twice.
	buffers := p.Source.Commits
	steady, interval := timing.Steady(p)
	steady = max(steady, forAnAck(p))
	every := source.Duration(interval)
	return append(faults, applicable([]row{
		// The first message of an instance is often slow.
		{when: true, name: "a new instance, six messages, after the first ack",
			at: afterAck, messages: timing.Several, fresh: true},
		{when: publishes, name: "a slow publish, after the ack", at: slowPublish, messages: forAnAck(p), spare: relays(p)},
		{when: buffers, name: "steady traffic, after the ack", at: afterAck, messages: steady, every: every},
		{when: buffers, name: "steady traffic, after the ack (no. 2)", at: afterAck, messages: steady, every: every},
	})...)
}

// LateRestart returns the crash after which finished work comes again much later. It follows the same crash with a quick
// restart, so that its failure can only be due to the time.
func LateRestart(p *history.Profile) []Fault {
	place := Fault{Injection: scenario.Injection{Name: "before the ack", Halt: beforeAck}}
	if later := unseenAck(p); later != nil {
		place = later[0].crash
	} else if !p.Acks() {
		return nil
	}
	f := place.as(fault.LateRestart)
	f.Name, f.Follows, f.variant = "a late restart", place.Name, true
	return []Fault{f}
}

func inNewGroup(p *history.Profile, c history.Choice) []Fault {
	if !p.Source.NewGroups {
		return nil
	}
	failable, _ := Writes(p, fault.FailWrite)
	return applicable([]row{
		{when: c.FailWrites && failable != nil, name: "a new group, error at its first write",
			kind: fault.FailWrite, at: atFirstStep, newGroup: true},
		{when: true, name: "a new group, before its first commit", at: onDelivery, meanwhile: 1, newGroup: true},
	})
}

// rare returns the faults that take long or seldom find more.
func rare(p *history.Profile) []Fault {
	const five = timing.Few
	acks, forAck := p.Acks(), forAnAck(p)
	oneByOne := acks && (moment.Place{Pattern: moment.Ack}).Count(p.Many, len(p.Many)-1).Nth >= timing.Several
	nthAck := func(n int) scenario.Strike { return before(moment.Place{Pattern: moment.Ack, Nth: n}) }
	return applicable([]row{
		{when: acks, name: p.StopSignal() + " before the ack", kind: fault.Term, at: beforeAck, messages: forAck},
		{when: acks, name: "at the first of 5", at: beforeAck, messages: five},
		{when: oneByOne, name: "at the middle of 5", at: nthAck(five/2 + 1), messages: five},
		{when: oneByOne, name: "at the last of 5", at: nthAck(five), messages: five},
		{when: acks, name: "frozen, taken for dead", kind: fault.Freeze, at: onDelivery},
		{when: acks, name: "broker restarted",
			kind: fault.RestartBroker, at: beforeAck, messages: forAck, meanwhile: 1},
		{when: p.Source.Retains, name: "all of it once more",
			kind: fault.Rewind, at: onDelivery, messages: five},
	})
}

// AtStartUp returns crashes for a program that writes its stored data again at each start.
// rewrites holds such writes for each instance so far.
func AtStartUp(rewrites []moment.Line) (faults []Fault) {
	recent := rewrites[max(0, len(rewrites)-timing.RecentStarts):]
	steps := slices.MinFunc(recent, func(a, b moment.Line) int { return len(a) - len(b) })
	for i, m := range steps {
		halt := before(moment.Place{Pattern: m.Pattern()}.Count(steps, i))
		halt.Starting = true
		f := scenario.Injection{Fresh: true, Halt: halt}
		AppendStep(&f, "at start-up, before ", steps, i)
		faults = append(faults, Fault{Injection: f})
	}
	return faults
}

// relays reports whether all events come from an outbox, so that no ack and no answer has to wait for them.
func relays(p *history.Profile) bool {
	for _, m := range p.One {
		if units.Publishes(m) && !m.Relayed {
			return false
		}
	}
	return p.One.Index(moment.Publish) >= 0
}

// forAnAck returns how many messages a fault needs to meet an ack. 0 means a single message.
func forAnAck(p *history.Profile) int {
	if p.Rhythm.Lags && !p.Rhythm.TooLow {
		return timing.Several + 1
	}
	return 0
}

// Situation is the state of a test in which a fault is due.
type Situation struct {
	Profile *history.Profile
	Choice  history.Choice
	Broker  brokers.Origin
	Stuck   bool // the program has not recovered from an earlier fault
	// Filtered is set if the group misses messages by itself. Every further fault would get the blame.
	Filtered bool
	// FixedTimers is set if mqlab cannot make the program's timers fire early.
	FixedTimers bool
	// Stalled lists the hazards under which the program was stuck until a restart.
	Stalled []fault.Hazard
}

// Impossible returns why a fault cannot be tried, or "".
func (s Situation) Impossible(f scenario.Injection) string {
	return cmp.Or(s.leftOut(f), s.noNewGroup(f), s.obstacle(f))
}

func (s Situation) leftOut(f scenario.Injection) string {
	switch describes := func(only string) bool { return s.Profile.Describes(only, f) }; {
	case s.Choice.Skips(f.Halt.Kind().Hazard):
		return history.LeftOutBySkip
	case !selected(s.Choice, f.Names()) && !slices.ContainsFunc(s.Choice.Only, describes):
		return history.LeftOutByOnly
	}
	return ""
}

func (s Situation) noNewGroup(f scenario.Injection) string {
	switch {
	case !f.NewGroup:
		return ""
	case !s.Profile.Source.NewGroups:
		return "mqlab cannot make a group look new on this broker"
	case s.Profile.Guesses.OwnOffsets:
		return history.OwnOffsets
	}
	return ""
}

// obstacle returns what the program, the broker or an earlier fault has put in the way of a fault.
func (s Situation) obstacle(f scenario.Injection) string {
	switch kind := f.Halt.Kind(); {
	case kind.Trouble == fault.Dismissal && kind != dismissalOf(s.Profile):
		return history.NoDismissal
	case f.Halt.Stall && s.FixedTimers:
		return "the program's timers run in real time"
	case s.Filtered:
		return history.Filtered
	case s.Stuck:
		return history.Unrecovered
	case slices.Contains(s.Stalled, kind.Hazard):
		return history.AlreadyStuck
	case kind.Impossible != nil:
		return kind.Impossible(s.Broker)
	}
	return ""
}

// dismissalOf returns the way in which the broker can end the program's subscription, or nil.
func dismissalOf(p *history.Profile) *fault.Kind {
	switch {
	case !p.Subscription.Revocable:
		return nil
	case p.Source.Commits:
		return fault.RefuseCommit
	}
	return fault.Cancel
}

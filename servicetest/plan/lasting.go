package plan

import (
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/timing"
)

// Deadlocks returns a deadlock at the last change of each distinct transaction. A handler that repeats only the
// failed statement then loses the most.
func Deadlocks(p *history.Profile, c history.Choice) (faults []Fault, skipped int) {
	steps := Counted(OwnWork(p), fault.Deadlock)
	points, skipped := limit(c, LastStatements(steps), timing.MostUnits)
	for _, i := range points {
		faults = append(faults, likeAnError(at(failing(fault.Deadlock, 0), steps, i), steps, i))
	}
	return faults, skipped
}

// likeAnError lets the line of an accept file that excuses an error at a step excuse a newer fault there too.
func likeAnError(f Fault, steps moment.Line, i int) Fault {
	f.Covers = Equivalents(failing(fault.FailWrite, 0), steps, i)
	return f
}

// LongOutages returns three outages for each server of the work, and for the source: a minute while the program is
// idle, a minute during the work, and one that lasts while the program retries. It adds the broker's orderly shutdown.
func LongOutages(p *history.Profile) (faults []Fault) {
	steps := p.One.Steps()
	add := func(server string, place Fault) {
		idle, long, extended := place.as(fault.IdleOutage), place.as(fault.LongOutage), place.as(fault.ExtendedOutage)
		idle.Name = server + " is away while the program is idle"
		long.Name = server + awayDuringWork
		extended.Follows = long.Name
		extended.Name, extended.Covers = server+" is away while the program retries", append(long.Names(), long.Covers...)
		faults = append(faults, idle, long, extended)
	}
	if place, uses := atTheBroker(p, steps); uses { // first, because it leaves the pools intact
		add(theBroker, place)
		if p.Source.Announces {
			faults = append(faults, place.as(fault.BrokerShutdown))
			faults[len(faults)-1].Name = "the broker shuts down in order"
		}
	}
	points, names := namedServers(p, steps)
	for n, i := range points {
		add(names[n], likeAnError(at(scenario.Injection{}, steps, i), steps, i))
	}
	if p.Source.Jobs && !slices.Contains(names, theQueue) {
		add(theQueue, Fault{Injection: scenario.Injection{Halt: onDelivery}})
	}
	return faults
}

// namedServers returns the first request to each server, and a name for that server.
func namedServers(p *history.Profile, steps moment.Line) (points []int, names []string) {
	points, uses := FirstRequests(p, steps), map[string]int{}
	for _, i := range points {
		name := serverName(p, steps[i])
		uses[name]++
		names = append(names, name+Ordinal(uses[name]))
	}
	return points, names
}

// firstOutages names the outages of LongOutages that begin at a step of the work, by its position in Profile.One.
func firstOutages(p *history.Profile) map[int]string {
	steps, outages := p.One.Steps(), map[int]string{}
	points, names := namedServers(p, steps)
	for n, position := range pick(positionsIn(p.One, steps), points) {
		outages[position] = names[n] + awayDuringWork
	}
	if publish := slices.IndexFunc(p.One, units.Publishes); publish >= 0 {
		outages[publish] = theBroker + awayDuringWork
	}
	return outages
}

// as returns a fault of another kind at the same place, without a name.
func (f Fault) as(kind *fault.Kind) Fault {
	f.Name, f.Formerly, f.Halt.How, f.Fallbacks = "", "", string(kind.ID), slices.Clone(f.Fallbacks)
	for i := range f.Fallbacks {
		f.Fallbacks[i].How = f.Halt.How
	}
	return f
}

const theQueue, theBroker, awayDuringWork = "the queue's server", "the broker", " is away during the work"

// serverName names the server of a request without its port, which may differ from test to test.
func serverName(p *history.Profile, m moment.Moment) string {
	switch {
	case m.Target == p.Jobs.Server:
		return theQueue
	case m.SQL:
		return "the database"
	case m.Encrypted > 0, m.Text == "":
		return Server(m.Target)
	}
	return "the server of " + Label(moment.Line{m}, 0)
}

// atTheBroker returns the first moment at which the work needs the broker.
func atTheBroker(p *history.Profile, steps moment.Line) (_ Fault, uses bool) {
	if i := slices.IndexFunc(steps, units.Publishes); i >= 0 {
		f := at(scenario.Injection{Name: "connection cut before "}, steps, i)
		f.Covers = f.Names()
		return f, true
	}
	f := Fault{Injection: scenario.Injection{Halt: onDelivery}, Covers: []string{nameCut}}
	if p.Acks() {
		f.Halt, f.Messages = beforeAck, forAnAck(p)
	}
	return f, p.Source.Subscribes()
}

// Hangs returns a fault for each distinct call to an HTTP server or a mail server.
func Hangs(p *history.Profile, c history.Choice) (faults []Fault, skipped int) {
	steps := Counted(OwnWork(p), fault.NeverAnswer)
	calls := func(m moment.Moment) bool {
		if units.Incidental(m) {
			return false
		}
		return m.HTTP() || m.Operation == operation.Mail
	}
	points, skipped := limit(c, Distinct(steps, calls), timing.MostOfAKind)
	return atEach(c, of(fault.NeverAnswer, fault.NeverAnswer.AtWrites.Prefix), steps, points), skipped
}

// Refusable returns the writes of the work that name their message, and that mqlab can make a server refuse.
func Refusable(p *history.Profile) moment.Line {
	work := slices.DeleteFunc(slices.Concat(p.One, p.Many), p.Bookkeeping)
	return slices.DeleteFunc(work, func(m moment.Moment) bool { return !refusable(p.Source, m) })
}

func refusable(source history.Traits, m moment.Moment) bool {
	switch {
	case !units.ChangesMessage(m):
		return false
	case !source.Requests:
		return m.SQL || units.InHTTP(m)
	case source.OnlyRequests: // a request that fails blocks no other request, so only the calls after the answer count
		return m.Late && units.InHTTP(m)
	}
	return false
}

// Poisoned returns the fault with a message that always fails.
func Poisoned(p *history.Profile) []Fault {
	return applicable([]row{{
		when: len(Refusable(p)) > 0, name: "a message that always fails, amid six",
		kind: fault.AlwaysFail, at: modeOf(p).arrival(), messages: timing.Several + 1,
	}})
}

// Dismissals returns the fault by which the broker ends the subscription while the connection stays.
func Dismissals(p *history.Profile) []Fault {
	if !dismissible(p) {
		return nil
	}
	ack := beforeAck
	if slices.ContainsFunc(p.One, func(m moment.Moment) bool { return m.Verb == moment.Ack && !p.Source.Is(m.Within) }) {
		ack.Within = p.Source.Name
	}
	faults := applicable([]row{
		{when: p.Source.Commits, name: "commit refused after a rebalance", kind: fault.RefuseCommit, at: beforeAck, messages: forAnAck(p)},
		{when: !p.Source.Commits, name: "the broker cancels the consumer", kind: fault.Cancel, at: ack},
	})
	for i := range faults {
		faults[i].Covers = []string{"before the ack"}
	}
	return faults
}

// dismissible reports whether the broker can end the subscription before a plain ack, and keeps the messages.
func dismissible(p *history.Profile) bool {
	if !p.Subscription.Revocable || p.Subscription.Vanishes {
		return false
	}
	transacts := slices.ContainsFunc(p.One, func(m moment.Moment) bool { return m.With != nil })
	return p.Acks() && !transacts
}

// Flood returns the start under a backlog. sending is the time that a message takes to send.
func Flood(p *history.Profile, sending time.Duration) []Fault {
	return applicable([]row{{
		when: !p.Source.Requests, name: "a start under a large backlog", spare: true,
		kind: fault.Backlog, at: onDelivery, meanwhile: timing.Flood(p, sending),
	}})
}

package plan

import (
	"regexp"
	"slices"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// Connection returns the faults of the broker's connection that go beyond a cut at the ack.
func Connection(p *history.Profile, s *history.Setup) (faults []Fault) {
	faults = modeOf(p).cuts()
	steps, seen := p.One.Steps(), map[string]bool{}
	for i, m := range steps {
		if m.Verb != moment.Publish || seen[m.Name()] || m.Background || m.Part > steps[0].Part || len(seen) == timing.MostPoints {
			continue
		}
		seen[m.Name()] = true
		cut, refused := of(fault.Cut, "connection cut before "), of(fault.Refuse, "refusal of ")
		cut.Meanwhile, refused.Meanwhile = 1, 1
		faults = append(faults, at(cut, steps, i), at(refused, steps, i))
		if !m.Unconfirmed {
			faults = append(faults, at(of(fault.DropConfirm, "confirm lost at "), steps, i))
		}
	}
	return append(faults, applicable([]row{
		{when: s.ByCommand, name: "the producer's confirm is lost", kind: fault.LoseConfirm, at: onDelivery},
	})...)
}

// DuringPublishes returns the crashes that find a write which does not wait for the confirm of a publish.
// A cut misses that write if the client retries from memory. For a publish without confirms, the cut is enough.
func DuringPublishes(p *history.Profile) (faults []Fault) {
	if !p.Traced() {
		return nil
	}
	steps, relayed := p.One.Steps(), map[string]bool{}
	for _, i := range confirmedPublishes(steps) {
		f := atPublish(labs.Injection{Name: "during ", Halt: labs.Strike{SlowPublish: true}}, steps, i)
		for j := range f.Fallbacks {
			f.Fallbacks[j].SlowPublish = true
		}
		f.Spare, relayed[steps[i].Target] = steps[i].Relayed && relayed[steps[i].Target], steps[i].Relayed
		f.WarmUp = true // the hold is measured on an instance that has published before
		faults = append(faults, f)
	}
	return faults
}

// Stalls returns the crashes that find a handler which stops waiting for its own write after a timeout.
// Only another thread can notice that the write takes long.
func Stalls(p *history.Profile) (faults []Fault) {
	if !p.Process.Threads || p.Subscription.AutoAck {
		return nil
	}
	steps := p.One.Steps()
	crashes, _ := Crashes(p, history.Choice{})
	for _, crash := range crashes {
		i := crash.Point - 1
		if m := steps[i]; !m.Changes() || !m.TakesEffect() || m.Relayed || steps[i:].Settlement() < 0 {
			continue
		}
		f := at(labs.Injection{Name: "stall and crash at ", Halt: labs.Strike{Stall: true}}, steps, i)
		for j := range f.Fallbacks {
			f.Fallbacks[j].Stall = true
		}
		if p.Source.Commits && !p.Source.Requests { // the next message's commit covers a message that was skipped
			f.Messages, f.Together = 2, true
		}
		f.Covers = crash.Covers
		faults = append(faults, f)
	}
	return faults
}

// AfterOutages returns the crashes that find a program which stops waiting for a confirm after a timeout.
func AfterOutages(p *history.Profile) (faults []Fault) {
	steps, relayed := p.One.Steps(), false
	for _, i := range confirmedPublishes(steps) {
		if modeOf(p).overtakes(steps[i:]) {
			f := atPublish(of(fault.OutageKill, "outage and crash at "), steps, i)
			f.Spare, relayed = steps[i].Relayed && relayed, relayed || steps[i].Relayed
			faults = append(faults, f)
		}
	}
	return faults
}

// confirmedPublishes returns the last of each run of publishes to a destination, because the last publish
// is the most likely to be overtaken.
func confirmedPublishes(steps moment.Line) (points []int) {
	for i, m := range steps {
		last := i == len(steps)-1 || steps[i+1].Name() != m.Name()
		if m.Verb == moment.Publish && !m.Unconfirmed && !m.Background && last {
			points = append(points, i)
		}
	}
	return points
}

// atPublish is at for a publish that the client may join with earlier publishes into a batch.
func atPublish(in labs.Injection, steps moment.Line, i int) Fault {
	f := at(in, steps, i)
	if f.Halt.Nth > 1 {
		f.Fallbacks = append(f.Fallbacks, labs.Strike{Moment: labs.Moment{Before: steps[i].Pattern()}, How: f.Halt.How})
	}
	return f
}

// plainWrite matches a request that is no check.
var plainWrite = regexp.MustCompile(`(?i)^(INSERT|UPDATE|DELETE|PUT|POST|PATCH)\b`)

// afterChecks returns the writes before the ack, and those after the delivery that may follow a
// duplicate check.
func afterChecks(p *history.Profile) (steps moment.Line, points []int) {
	line := ownWork(p)
	delivery := line.Index(moment.Delivery)
	if p.Subscription.AutoAck || delivery < 0 {
		return nil, nil
	}
	if ack := line.Index(moment.Ack); ack > delivery {
		line = line[:ack]
	}
	earlier := len(counted(line[:delivery], fault.Pause)) // the writes for a request
	_, own := mayFollowChecks(line[delivery:])
	for _, i := range own {
		points = append(points, earlier+i)
	}
	return counted(line, fault.Pause), points
}

// mayFollowChecks returns the writes of a line, and those that may follow a duplicate check: the first
// change, and each change after a request that may be a query. Under TLS that is every request.
func mayFollowChecks(line moment.Line) (steps moment.Line, points []int) {
	steps = counted(line, fault.Pause)
	checked := true // by a read of a file, which mqlab does not see
	for i, m := range steps {
		if m.Rest || m.Commits() || m.Log || m.Upkeep || m.Background {
			continue
		}
		if m.Changes() && checked {
			points = append(points, i)
		}
		// A write inside a transaction holds its locks, so the next statement offers no new race.
		locks := m.InTransaction && plainWrite.MatchString(m.Operation)
		checked = m.Verb == moment.Send && !locks && !plainWrite.MatchString(m.Text)
	}
	return steps, points
}

// Instances returns the faults with a second instance. mended holds the crashes after which the
// next instance has made unusual writes.
func Instances(p *history.Profile, c history.Choice, mended []Fault) (faults []Fault, skipped int) {
	// Without tracing the proxy cannot tell two instances apart.
	two := !p.Subscription.Alone && p.Traced()
	backlog, _ := timing.Backlog(p)
	// A group takes seconds for each join, so a single second instance serves two purposes.
	scales, first := two && p.Source.Subscribes(), modeOf(p).arrival()
	joins := applicable([]row{
		{when: two && !scales || c.All && !p.Subscription.Alone, name: "two at once",
			kind: fault.Twin, at: first, meanwhile: timing.TwinMessages},
		{when: scales, name: "another instance, during steady traffic",
			kind: fault.Scale, at: first, meanwhile: timing.TwinMessages},
		{when: scales, name: "another instance, during a backlog", kind: fault.Scale, at: first, messages: backlog},
	})
	if two && p.Source.Retries {
		faults = append(faults, copies(p, c, fault.Pause, "a copy for a second instance, before ")...)
	}
	frozen, skipped := modeOf(p).freezes(c)
	faults = append(faults, frozen...)
	if steps := p.One.Steps(); mended == nil && p.Process.Queries && lastCommit(steps) >= 0 {
		mended = []Fault{at(labs.Injection{Name: "before "}, steps, lastCommit(steps))}
	}
	for _, f := range mended[:min(len(mended), timing.MostOfAKind/2)] {
		if two {
			rename(&f.Injection, twoRecover, "", "")
			f.Halt.How, f.Fallbacks = string(fault.KillTwin.ID), nil
			faults = append(faults, f)
		}
	}
	// The joins come last, because the next fault would have to wait until the group has settled.
	return append(faults, joins...), skipped
}

// Resends returns the faults that send a message twice. numberInBody is false if only the ID or a
// header tells two messages apart.
func Resends(p *history.Profile, s *history.Setup, numberInBody bool) []Fault {
	ownID := numberInBody && !s.ByCommand && !p.Source.Requests && !slices.ContainsFunc(p.Next, func(n history.Next) bool { return n.Request })
	return append(applicable([]row{
		{when: true, name: "sent twice", kind: fault.SendAgain, at: modeOf(p).arrival()},
		{when: ownID, name: "sent twice, with a new ID", kind: fault.SendAsNew, at: onDelivery},
	}), copies(p, s.Choice, fault.Copy, "two copies at once, before ")...)
}

// Malformed returns the fault that may leave the program stuck for good.
func Malformed(p *history.Profile) []Fault { return modeOf(p).malformed() }

// Servers lists the servers to which the program sends its work, and that of a job queue.
func Servers(p *history.Profile) (servers []string) {
	if p.Jobs.Server != "" {
		servers = append(servers, p.Jobs.Server)
	}
	for _, m := range slices.Concat(p.One, p.Many) {
		if m.Verb == moment.Send && !slices.Contains(servers, m.Target) {
			servers = append(servers, m.Target)
		}
	}
	return servers
}

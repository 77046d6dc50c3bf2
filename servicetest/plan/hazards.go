package plan

import (
	"slices"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// Connection returns the faults of the broker's connection that go beyond a cut at the ack.
func Connection(p *history.Profile, s *history.Setup) (faults []Fault) {
	faults = modeOf(p).cuts()
	steps := p.One.Steps()
	for _, i := range FirstPublishes(steps) {
		cut, refused := of(fault.Cut, "connection cut before "), of(fault.Refuse, "refusal of ")
		cut.Meanwhile, refused.Meanwhile = 1, 1
		faults = append(faults, at(cut, steps, i), at(refused, steps, i))
		if !steps[i].Unconfirmed {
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
	steps, relayed := p.One.Steps(), map[string]bool{}
	for _, i := range ConfirmedPublishes(steps) {
		f := atPublish(scenario.Injection{Name: "during ", Halt: scenario.Strike{SlowPublish: true}}, steps, i)
		for j := range f.Fallbacks {
			f.Fallbacks[j].SlowPublish = true
		}
		m := steps[i]
		f.Spare = m.Relayed && relayed[m.Target]
		relayed[m.Target] = m.Relayed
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
		if !units.HandlerChanges(steps[i]) {
			continue
		}
		if steps[i:].Settlement() < 0 { // no ack or answer is left to overtake the write
			continue
		}
		f := at(scenario.Injection{Name: "stall and crash at ", Halt: scenario.Strike{Stall: true}}, steps, i)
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
	for _, i := range ConfirmedPublishes(steps) {
		if modeOf(p).overtakes(steps[i:]) {
			f := atPublish(of(fault.OutageKill, "outage and crash at "), steps, i)
			if steps[i].Relayed { // all events of an outbox take the same code
				f.Spare, relayed = relayed, true
			}
			faults = append(faults, f)
		}
	}
	return faults
}

// atPublish is at for a publish that the client may join with earlier publishes into a batch.
func atPublish(in scenario.Injection, steps moment.Line, i int) Fault {
	f := at(in, steps, i)
	if f.Halt.Nth > 1 {
		f.Fallbacks = append(f.Fallbacks, scenario.Strike{Moment: scenario.Moment{Before: steps[i].Pattern()}, How: f.Halt.How})
	}
	return f
}

// Resends returns the faults that send a message twice. numberInBody is false if only the ID or a
// header tells two messages apart.
func Resends(p *history.Profile, s *history.Setup, numberInBody bool) []Fault {
	ownID := numberInBody && sentByMqlab(p, s)
	return append(applicable([]row{
		{when: true, name: "sent twice", kind: fault.SendAgain, at: modeOf(p).arrival()},
		{when: ownID, name: "sent twice, with a new ID", kind: fault.SendAsNew, at: onDelivery},
	}), copies(p, s.Choice, fault.Copy, "two copies at once, before ")...)
}

// sentByMqlab reports whether mqlab's own producer sends all messages, and so chooses their IDs.
func sentByMqlab(p *history.Profile, s *history.Setup) bool {
	if s.ByCommand || p.Source.Requests {
		return false
	}
	return !slices.ContainsFunc(p.Next, func(n history.Next) bool { return n.Request })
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

package records

import (
	"slices"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// trouble is the state of a fault in which a server or the broker misbehaves.
type trouble struct {
	now      fault.Trouble   // 0 before the trouble and after it
	server   string          // that is absent, or a file; empty for the broker
	usual    map[string]bool // the kinds of writes that a message gets without a fault
	poisoned *Message
}

func (t trouble) keepsAway(server string) bool { return t.now == fault.Absence && t.server == server }

// TakeAway is the Absence of the kinds that need no relay.
func (t *target) TakeAway() { t.cause(fault.Absence) }

// cause begins a trouble at the moment of the strike.
func (t *target) cause(kind fault.Trouble) {
	r, trial := t.records, t.records.Current
	trial.trouble.now = kind
	switch kind {
	case fault.Absence:
		t.absent()
	case fault.Dismissal:
		r.Contact.Subscribed = trial.FaultKind() != fault.Cancel // a member of a group may keep fetching while it joins again
	case fault.Silence:
		if !t.instance.substitute(t.at, operation.Substitute{}) {
			trial.Missed = "mqlab cannot relay the connection to " + t.at.Target
		}
	case fault.Conflict:
		if !t.instance.refuse(t.at, operation.Deadlock) {
			trial.Missed = "mqlab cannot make " + t.at.Target + " fail this statement alone"
		}
	}
}

// announcer is a Proxy that can end connections in the way of a broker that shuts down.
type announcer interface{ AnnounceShutdown() }

// absent takes away the server of the struck request, or else the source.
func (t *target) absent() {
	r := t.records
	switch {
	case r.Current.FaultKind() == fault.FileOutage:
		r.Current.trouble.server = t.at.Database()
		t.instance.Process.Fail(t.at.Thread)
	case t.at.Verb == moment.Send:
		if t.at.Thread != 0 {
			t.instance.fail(t.at)
		}
		t.disconnect(t.at.Target)
	case t.at.Verb == moment.Publish || r.Queue.Server == "":
		if p, announces := r.Proxy.(announcer); announces && r.Current.FaultKind() == fault.BrokerShutdown {
			p.AnnounceShutdown()
		}
		r.Proxy.Away(true)
		t.Sever()
	default:
		t.disconnect(r.Queue.Server)
	}
}

func (t *target) disconnect(server string) {
	t.records.Current.trouble.server = server
	if p, relayed := t.instance.Process.(launch.Disturber); relayed {
		t.instance.Stale = p.Disconnect(server) > 1
	}
}

// Disturb begins the trouble of a fault that has waited for an idle program.
func (r *Records) Disturb() {
	t := r.Current
	idle := &target{records: r, instance: r.Latest(), at: t.lastMoment()}
	idle.at.Thread = 0 // that call is over
	idle.cause(t.FaultKind().Trouble)
	r.Note(r.Latest(), "disturbed", "fault", string(t.Kind))
}

// Away reports whether a connection to a server is to fail.
func (r Recorder) Away(server string) bool { return r.Current.turnsAway(server) }

func (t *Trial) turnsAway(server string) bool {
	away := t.trouble.keepsAway(server)
	if away {
		t.Refusals++
	}
	return away
}

// BrokerAway reports whether the trial keeps the broker away. It needs the lock.
func (t *Trial) BrokerAway() bool { return t.trouble.keepsAway("") }

// Poison marks the message whose writes are to fail. Other writes than those of the usual line succeed, because
// that is how a program sets a message aside.
func (m *Message) Poison(usual moment.Line) {
	m.Malformed, m.trial.trouble = true, trouble{poisoned: m, usual: map[string]bool{}}
	for _, write := range usual {
		m.trial.trouble.usual[endpoint(write)] = true
	}
}

func endpoint(m moment.Moment) string {
	if m.Rest { // the text is a part of the body
		return m.Target + moment.General(m.Title)
	}
	return units.Kind(m)
}

// troubles makes a request fail if the trial's trouble applies to it.
func (t *Trial) troubles(m moment.Moment, by *Instance) bool {
	if m.Verb != moment.Send {
		return t.failsFile(m, by)
	}
	if t.turnsAway(m.Target) {
		by.fail(m)
		return true
	}
	if !t.poisons(m, by) {
		return false
	}
	if !by.refuse(m, operation.BadData) {
		return false
	}
	t.Refusals++
	t.note(history.Moment{Instance: by.ID, Status: "disturbed"}, "fault", "refused "+m.Label())
	return true
}

// failsFile makes a write fail if the trial keeps its file away.
func (t *Trial) failsFile(m moment.Moment, by *Instance) bool {
	isWrite := m.Thread != 0 && m.Target != ""
	if !isWrite || !t.turnsAway(m.Database()) {
		return false
	}
	by.Process.Fail(m.Thread)
	return true
}

// poisons reports whether a request is a usual write for the message that always fails.
func (t *Trial) poisons(m moment.Moment, by *Instance) bool {
	bad := t.trouble.poisoned
	if t.trouble.now != fault.Rejection || bad == nil {
		return false
	}
	if !slices.Contains(m.Numbers, bad.Number) || !t.trouble.usual[endpoint(m)] {
		return false
	}
	recordsFailure := t.Refusals > 0 && by.decoder.HasNewWord(m)
	return !recordsFailure
}

// fail breaks the connection of a request, to which no answer will then come.
func (i *Instance) fail(m moment.Moment) {
	i.Process.Fail(m.Thread)
	i.decoder.Abandon(m)
}

// refuse makes the server answer the first change of a request with an error.
func (i *Instance) refuse(m moment.Moment, f operation.Failure) bool {
	s, possible := i.decoder.Failing(m, f)
	if !possible {
		return false
	}
	return i.substitute(m, s)
}

func (i *Instance) substitute(m moment.Moment, s operation.Substitute) bool {
	if s.Request == nil {
		i.decoder.Abandon(m)
	}
	p, relayed := i.Process.(launch.Disturber)
	return relayed && p.Substitute(m.Thread, s)
}

// Ignored reports whether the instance still waits for an answer that will never come.
func (i *Instance) Ignored() bool {
	p, relayed := i.Process.(launch.Disturber)
	if !relayed || i.Ended() {
		return false
	}
	return p.Ignored()
}

// KillInOutage kills the running instance. The outage may already have ended that instance.
func (r *Records) KillInOutage() {
	if hit := (&target{records: r, instance: r.Latest()}); !hit.instance.Ended() {
		hit.Kill()
		r.Current.Outlasted = false // the kill ends every request
		r.Note(hit.instance, hit.status, "fault", "kill during the outage")
	}
}

// Restore ends a trouble.
func (r *Records) Restore() {
	r.Current.trouble.now = 0
	r.Proxy.Away(false)
	r.Touch()
	r.Note(r.Latest(), "restored", "after", r.Current.Outage.Round(time.Second/10).String())
}

package ledger

import (
	"slices"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/operation"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// trouble is the state of a fault in which a server or the broker misbehaves.
type trouble struct {
	now      fault.Trouble   // 0 before the trouble and after it
	server   string          // that is absent; empty for the broker
	usual    map[string]bool // the kinds of writes that a message gets without a fault
	poisoned *Message
}

// TakeAway is the Absence of the kinds that need no relay.
func (t *target) TakeAway() { t.cause(fault.Absence) }

// cause begins a trouble at the moment of the strike.
func (t *target) cause(kind fault.Trouble) {
	r, trial := t.records, t.records.Current
	switch trial.trouble.now = kind; kind {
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

func (t *target) absent() {
	r, server := t.records, t.at.Target
	if t.at.Verb == moment.Publish || t.at.Verb != moment.Send && r.Queue.Server == "" {
		r.Proxy.Away(true)
		t.Sever()
		return
	}
	if t.at.Verb != moment.Send {
		server = r.Queue.Server
	} else if t.at.Thread != 0 {
		t.instance.fail(t.at)
	}
	r.Current.trouble.server = server
	if p, relayed := t.instance.Process.(launch.Disturber); relayed {
		t.instance.Stale = p.Disconnect(server) > 1
	}
}

// Disturb begins the trouble of a fault that has waited for an idle program.
func (r *Records) Disturb() {
	t := r.Current
	idle := &target{records: r, instance: r.Latest(), at: t.Line[len(t.Line)-1]}
	idle.at.Thread = 0 // that call is over
	idle.cause(t.FaultKind().Trouble)
	r.Note(r.Latest(), "disturbed", "fault", string(t.Kind))
}

// Away is asked when the program connects to a server; see launch.Options.
func (w Watcher) Away(server string) bool {
	return Read(w.ledger, func(r *Records) bool { return r.Current.turnsAway(server) })
}

func (t *Trial) turnsAway(server string) bool {
	away := t.trouble.now == fault.Absence && t.trouble.server == server
	if away {
		t.Refusals++
	}
	return away
}

// BrokerAway reports whether the trial keeps the broker away. It needs the lock.
func (t *Trial) BrokerAway() bool { return t.trouble.now == fault.Absence && t.trouble.server == "" }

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
	switch bad := t.trouble.poisoned; {
	case m.Verb != moment.Send:
	case t.turnsAway(m.Target):
		by.fail(m)
		return true
	case t.trouble.now != fault.Rejection, bad == nil, !slices.Contains(m.Numbers, bad.Number):
	case t.Refusals > 0 && by.decoder.records.vocabularies[m.Aim()].lacks(wordsOf(by.decoder.exchangeOf(m).ops)):
	case t.trouble.usual[endpoint(m)] && by.refuse(m, operation.BadData):
		t.Refusals++
		t.note(history.Moment{Instance: by.ID, Status: "disturbed"}, "fault", "refused "+m.Label())
		return true
	}
	return false
}

// fail breaks the connection of a request, to which no answer will then come.
func (i *Instance) fail(m moment.Moment) {
	i.Process.Fail(m.Thread)
	i.decoder.exchangeOf(m).abandon()
}

// abandon notes that no answer will come.
func (e *exchange) abandon() { e.open, e.connects = time.Time{}, false }

// refuse makes the server answer the first change of a request with an error.
func (i *Instance) refuse(m moment.Moment, f operation.Failure) bool {
	e := i.decoder.exchangeOf(m)
	s, possible := i.decoder.namer.Connection(m).Fail(e.data, e.ops, slices.IndexFunc(e.ops, operation.Operation.Writes), f)
	return possible && i.substitute(m, s)
}

func (i *Instance) substitute(m moment.Moment, s operation.Substitute) bool {
	if s.Request == nil {
		i.decoder.exchangeOf(m).abandon()
	}
	p, relayed := i.Process.(launch.Disturber)
	return relayed && p.Substitute(m.Thread, s)
}

// Ignored reports whether the instance still waits for an answer that will never come.
func (i *Instance) Ignored() bool {
	p, relayed := i.Process.(launch.Disturber)
	return relayed && !i.Ended() && p.Ignored()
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

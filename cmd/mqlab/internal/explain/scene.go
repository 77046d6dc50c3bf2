package explain

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/steps"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// beat is a moment of the path with its part in a story. A beat at none is the fault.
type beat struct {
	at        int
	state     string
	statement bool // the moment stands for itself, and not for its whole unit
}

// scene is the part of the path that explains a finding.
type scene struct {
	beats  []beat
	blamed []beat // where the code must change, the most likely first
	where  string // completes the event in the title
}

const ranAgain = "ran again"

// present returns the beats that the path has.
func present(beats ...beat) []beat {
	return slices.DeleteFunc(beats, func(b beat) bool { return b.at == none })
}

// sceneAt returns the scene of a single step that is to blame, wherever the fault has struck.
func sceneAt(b beat) scene { return scene{beats: present(b), blamed: present(b)} }

// with adds a beat, unless the scene has its step.
func (sc scene) with(b beat) scene {
	if !slices.ContainsFunc(sc.beats, func(o beat) bool { return o.at == b.at }) {
		sc.beats = append(sc.beats, b)
	}
	return sc
}

// around returns the scene of a fault between two beats, of which one may be missing.
func (t *teller) around(before beat, event string, after beat) scene {
	sc := scene{
		beats:  slices.Concat(present(before), []beat{{at: none, state: event}}, present(after)),
		blamed: present(before, after),
	}
	switch first, second := t.noun(before), t.noun(after); {
	case first == "" && second == "":
	case first == "":
		sc.where = " before the " + second
	case second == "":
		sc.where = " after the " + first
	case first == second:
		sc.where = " between two " + first + "s"
	default:
		sc.where = " between the " + first + " and the " + second
	}
	sc.where = strings.Replace(sc.where, "publishs", "publishes", 1)
	return sc
}

func (t *teller) noun(b beat) string {
	if b.at == none {
		return ""
	}
	return steps.Noun(t.one[t.head(b.at)])
}

// outsideThePath reports whether the cause is a setting, or code that only a fault makes run. The step at which the
// fault happened to strike would then be a wrong line.
func (t *teller) outsideThePath() bool {
	settings := []string{
		"auto-ack", "queue-deleted", "dropped", "delivery-limit", "unsubscribed", "starts-at-latest", "passed-over",
		"offset-too-high", "offset-too-low", "mixed-filters", "child-stopped", "never-returned", "parked", "not-consuming",
		"overflowed",
	}
	recovery := []string{"rejected", "misrouted", "given-up", "hangs", "broker-objects"}
	cause := t.finding.Cause
	return slices.Contains(settings, cause) || slices.Contains(recovery, cause) && t.kind.Error == ""
}

func (t *teller) scene() scene {
	if t.disordered() { // the step at the fault would be a wrong line
		return t.disorder()
	}
	if b := t.named(); b.at != none {
		return sceneAt(b)
	}
	if t.outsideThePath() {
		return scene{}
	}
	if sc, found := t.race(); found {
		return sc
	}
	if sc, found := t.erasure(); found {
		return sc
	}
	if at := t.batch(); at != none {
		return sceneAt(beat{at, "did not store it", true})
	}
	sc := t.strike()
	if ack := t.only(moment.Moment.Settles); ack != none && t.finding.Cause == "acked-at-stop" {
		anyway := beat{at: ack, state: "done anyway"}
		sc.blamed = append([]beat{anyway}, sc.blamed...)
		return sc.with(anyway)
	}
	if at := t.repeated(); at != none {
		again := beat{at, ranAgain, !t.one[at].Commits()}
		sc.blamed, sc.beats = []beat{again}, append(sc.beats, again)
	} else if t.repeatedElsewhere() {
		sc.blamed = nil
	} else if at, toBlame := t.unpublished(); at != none {
		missing := beat{at: at, state: "missing"}
		sc = sc.with(missing)
		if toBlame || sc.blamed == nil {
			sc.blamed = []beat{missing}
		}
	}
	return sc
}

// strike returns the scene at the place of the fault.
func (t *teller) strike() scene {
	at := t.head(t.struck())
	switch erred := t.kind.Error != ""; {
	case at == none && t.trial.Again != "": // the second crash has struck code that only recovers
		return scene{}
	case at == none, t.amidOthers():
		return t.interruption()
	case erred && t.kind.Survivable:
		return t.around(t.done(at), t.kind.Error, beat{at: none})
	case erred:
		return t.failure(at)
	}
	before, after := t.done(t.previous(at)), beat{at: at, state: "next"}
	if !lasts(t.one[at]) {
		after.at = t.neighbour(at, 1)
	}
	if t.kind.Hazard == fault.Crash {
		after.state = "not reached"
	}
	if before.at == none && (after.at == none || t.finding.Outcome == evidence.Duplicated) {
		return scene{}
	}
	sc := t.around(before, strings.TrimPrefix(t.event(), "a "), after)
	switch {
	case t.trial.Stalled > 0: // the code that has given up on the write is to blame, and not the usual ack after it
		slices.Reverse(sc.blamed)
	case before.at == none: // nothing had happened yet that could be at fault
		sc.blamed = nil
	}
	return sc
}

func (t *teller) done(at int) beat {
	switch {
	case at != none && t.one[at].Commits():
		return beat{at: at, state: "committed"}
	case at != none && !lasts(t.one[at]):
		return beat{at, "sent", true}
	}
	return beat{at: at, state: "done"}
}

// failure is strike for a step that has failed in a program that lives on.
func (t *teller) failure(at int) scene {
	before, failed := t.done(t.previous(at)), beat{at, "failed", !t.one[at].Commits()}
	onward, lost := t.onward(at), t.finding.Outcome == evidence.Lost
	mishandled := t.finding.Outcome == evidence.Stuck || t.family() == "error-swallowed" || lost && onward != none
	if mishandled {
		before.at = none
	}
	sc := t.around(before, t.kind.Error, failed)
	sc.where = " at the " + t.noun(failed)
	if t.kind.Hazard == fault.Hang { // the event names the call
		sc.where = ""
	}
	if lost {
		sc.beats = append(sc.beats, present(beat{at: onward, state: "done anyway"})...)
	}
	return sc
}

// onward returns the later step of the path with which the program has gone on after an error.
func (t *teller) onward(failed int) int {
	for _, s := range t.steps.Own {
		switch {
		case !s.AfterFault, s.Struck, s.Result != steps.Done:
		case s.Arrives(), s.At <= slices.Max(t.unit[failed]):
			return none
		default:
			return t.head(s.At)
		}
	}
	return none
}

// amidOthers reports whether the fault has struck at the work for another message than the subject.
func (t *teller) amidOthers() bool {
	several := t.trial.Fault.Messages > 1 || t.kind.Doubles
	return several && !t.struckAtSubject()
}

// struckAtSubject reports whether the moment that the fault has preceded belongs to the subject.
func (t *teller) struckAtSubject() bool {
	next, _ := t.trial.Next()
	named := slices.Concat(next.Numbers, next.About)
	inFile := next.Verb != moment.Send && next.Verb != moment.Publish && next.Works() && len(named) > 1 // with earlier messages
	hit := slices.ContainsFunc(t.steps.Own, func(s steps.Step) bool { return s.Struck })
	return hit || slices.Contains(named, t.subject.Number) && !inFile
}

// interruption is strike for a message that has met the fault of another message. The gap follows its own last step.
func (t *teller) interruption() scene {
	done := slices.DeleteFunc(t.steps.Finished(), func(s steps.Step) bool { return s.At == none })
	next := slices.IndexFunc(t.steps.Path, func(p steps.Step) bool {
		return !p.Arrives() && !slices.ContainsFunc(done, func(s steps.Step) bool { return s.At == p.At })
	})
	if len(done) == 0 || next < 0 {
		return scene{}
	}
	last := done[len(done)-1]
	if ack := slices.IndexFunc(done, func(s steps.Step) bool { return s.Last().Settles() }); ack >= 0 {
		last = done[ack]
	}
	return t.around(t.done(t.head(last.At)), strings.TrimPrefix(t.event(), "a "), beat{at: t.head(t.steps.Path[next].At), state: "not reached"})
}

// struck returns the position of the moment that the fault has preceded.
func (t *teller) struck() int {
	next, exact := t.trial.Next()
	if !t.trial.Struck() || t.trial.Fault.Halt.Starting || t.kind.Spoils() || t.kind.WhenIdle || exact && next.Arrives() {
		return none
	}
	like := func(m moment.Moment) bool { return t.resembles(m, next) }
	if at := t.planned(); at != none && (!exact || like(t.one[at])) {
		return at
	}
	// All transactions of SQLite look alike, including those that the path lacks.
	if nameless := next.Provisional || next.Commits() && !next.SQL; nameless && (t.trial.Fault.Halt.Nth > 1 || t.trial.Again != "") {
		if i := slices.IndexFunc(t.steps.Own, func(s steps.Step) bool { return s.Struck }); i >= 0 {
			return t.steps.Own[i].At
		}
		return none
	}
	return t.only(like)
}

// resembles reports whether a moment of the path can be the struck one. In a life cycle, it must belong to the fault's message.
func (t *teller) resembles(m, struck moment.Moment) bool {
	part := t.trial.Fault.Part
	return units.Kind(m) == units.Kind(struck) && m.Within == struck.Within && (part == 0 || m.Part == part-1)
}

// planned follows the path as the fault has followed its message.
func (t *teller) planned() int {
	f := t.trial.Fault
	if f.Messages > 1 || t.trial.Again != "" {
		return none
	}
	reached := f.Halt.Place().Finder()
	at := slices.IndexFunc(t.one, func(m moment.Moment) bool {
		m, possible := t.kind.Counts(m)
		return possible && m.Part >= f.Part-1 && reached(m)
	})
	if at != none && f.Halt.After != "" {
		return t.neighbour(at, 1)
	}
	return at
}

// previous returns the step that had taken effect when the fault came. A held step may have been overtaken.
func (t *teller) previous(at int) int {
	switch after := t.trial.After; {
	case t.family() == "acked-early", t.trial.Overtook && (after == history.TheAck || after == history.TheAnswer):
		if ack := t.only(func(m moment.Moment) bool { return m.Settles() && m.Part == t.one[at].Part }); ack != at {
			return ack
		}
		return none
	case t.trial.Overtook, t.finding.Cause == "abandoned" && t.trial.Fault.Messages <= 1: // otherwise it may be that of another message
		return t.lastBeforeFault()
	}
	before := t.neighbour(at, -1)
	if before == none && t.one[at].Verb == moment.Publish { // a client's own thread may send later than on the path
		return t.ifFinished(t.lastBeforeFault())
	}
	return before
}

// lastBeforeFault returns the position of the step after which the fault has struck.
func (t *teller) lastBeforeFault() int {
	return t.only(func(m moment.Moment) bool { return moment.General(m.Label()) == moment.General(t.trial.After) })
}

// ifFinished returns a position if the subject had finished that step before the fault, and otherwise none.
func (t *teller) ifFinished(at int) int {
	if slices.ContainsFunc(t.steps.Finished(), func(s steps.Step) bool { return s.At == at }) {
		return at
	}
	return none
}

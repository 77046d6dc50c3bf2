package explain

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/steps"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/fault"
	"github.com/mqlab/mqlab/labs/history"
)

// The place of a fault does not explain a race or a duplicate. The data that has gone wrong does.

// damaged returns a text that names the tables or files in which the finding shows.
func (t *teller) damaged() string {
	f := t.finding
	if t.losesSharedUpdate() {
		var places []string
		for _, d := range t.trial.Totals {
			places = append(places, d.Place)
		}
		return strings.Join(places, " ")
	}
	for _, d := range slices.Concat(t.victim.Differences, t.trial.Totals) {
		if strings.Contains(f.Reason, d.Text) {
			return d.Place
		}
	}
	switch {
	case f.Probe != "":
		return f.Probe
	case t.victim.ID == "", f.ExposedBy != "", len(t.setup.Probes) != 1:
		return f.Reason
	}
	return t.setup.Probes[0].Text
}

// losesSharedUpdate reports whether a race has damaged a value that all messages change, such as a balance. The rows of
// later messages may copy that value, and so differ although those messages have met no rival.
func (t *teller) losesSharedUpdate() bool {
	return t.finding.Cause == "overwritten" && len(t.trial.Totals) > 0
}

// names reports whether a text has a name as a whole word.
func names(text, name string) bool {
	word, err := regexp.Compile(`(?i)(^|\W)` + regexp.QuoteMeta(name) + `($|\W)`)
	return name != "" && err == nil && word.MatchString(text)
}

// overlaps reports whether the harm comes from two handlers that have worked at once.
func (t *teller) overlaps() bool {
	switch t.finding.Cause {
	case "overwritten", "raced", "overran", "copied":
		return true
	case "invariant":
		return t.trial.Overlapped
	}
	return t.trial.SideBySide() && slices.Contains([]string{"total-repeated", "left-over"}, t.finding.Cause)
}

// race returns the scene of a query and a change between which another handler has changed the same table.
func (t *teller) race() (_ scene, found bool) {
	if !t.overlaps() {
		return scene{}, false
	}
	pairs := slices.DeleteFunc(units.Pairs(t.one, "SELECT", "UPDATE", "INSERT", "DELETE"), func(p units.Pair) bool {
		return t.one[p.First].Locks() || t.handler(p.First) != t.handler(p.Second)
	})
	// An update is lost in the table that was read, while a check may guard any other work.
	if len(pairs) > 1 || t.finding.Outcome != evidence.Duplicated {
		pairs = slices.DeleteFunc(pairs, func(p units.Pair) bool { return !names(t.damaged(), p.Table) })
	}
	if len(pairs) > 1 && t.finding.Cause == "overwritten" { // the other tables differ as a consequence
		pairs = slices.DeleteFunc(pairs, func(p units.Pair) bool { return !updates(t.one[p.Second]) })
	}
	proven := t.rivals != nil || t.finding.Cause == "copied"                   // two copies meet within one instance
	if check := t.only(t.checks); len(pairs) == 0 && check != none && proven { // a function may hide the write
		return sceneAt(beat{check, "read", true}), true
	}
	if len(pairs) != 1 || !names(t.damaged(), pairs[0].Table) && !proven {
		return scene{}, false
	}
	p := pairs[0]
	return t.around(beat{p.First, "read", true}, "another handler can change "+p.Table, beat{p.Second, "wrote", true}), true
}

func updates(m moment.Moment) bool {
	verb, _ := units.Table(m)
	return verb == "UPDATE"
}

// checks reports whether a moment reads a table in which the finding shows, without a lock.
func (t *teller) checks(m moment.Moment) bool {
	_, table := units.Table(m)
	return m.Reads && !m.Upkeep && names(t.damaged(), table) && !m.Locks()
}

// erasure returns the scene of a duplicate marker that a later message deletes.
func (t *teller) erasure() (_ scene, found bool) {
	for _, p := range units.Pairs(t.one, "INSERT", "DELETE") {
		if t.finding.Cause == "marker-deleted" && names(t.finding.Reason, p.Table) {
			sc := t.around(beat{p.Second, "removed", true}, "the message comes again", beat{p.First, ranAgain, true})
			sc.where = ""
			return sc, true
		}
	}
	return scene{}, false
}

// batch returns the position of the write for several messages that should have stored a lost message after the fault.
func (t *teller) batch() int {
	for _, s := range t.steps.Own {
		skips := t.finding.Cause == "skipped" || t.finding.Cause == "not-shown"
		batchAfterFault := s.AfterFault && s.Works() && len(s.Messages) > 1
		if skips && batchAfterFault && t.steps.Missing() == nil {
			return t.head(s.At)
		}
	}
	return none
}

// repeated returns the position of the write that has happened too often.
func (t *teller) repeated() int {
	f, published := t.finding, t.victim.Published
	altered := slices.IndexFunc(published, func(p history.Publication) bool { return p.Altered && p.Read })
	switch {
	case f.Outcome != evidence.Duplicated:
		return none
	case f.Cause == "new-id" && altered >= 0:
		return t.only(func(m moment.Moment) bool { return m.Verb == moment.Publish && m.Target == published[altered].To })
	case f.Cause == "multiplied": // the second write may come from code outside the path
		return none
	case f.Cause == "post-repeated", t.family() == racedCall:
		return t.only(t.posts)
	}
	if at := t.only(t.damages); at != none {
		return at
	}
	stores := slices.DeleteFunc(t.steps.Repeated(), func(s steps.Step) bool { return s.Store() == steps.Broker })
	if len(stores) == 1 {
		return t.head(stores[0].At)
	}
	return none
}

// repeatedElsewhere reports whether a duplicate comes from code that the path lacks, such as a sweeper.
func (t *teller) repeatedElsewhere() bool {
	known := t.steps.Own != nil && !t.comesLater()
	return t.finding.Outcome == evidence.Duplicated && known && !t.steps.MayRepeat()
}

// damages reports whether a moment changes a table or a file in which the finding shows.
func (t *teller) damages(m moment.Moment) bool {
	if _, table := units.Table(m); m.Verb == moment.Send {
		return m.Changes() && names(t.damaged(), table)
	}
	return m.Changes() && lasts(m) && names(t.damaged(), m.Target)
}

// disorder returns the scene of an early message that has changed nothing, or of a late one that has overwritten the end
// of its life cycle. Otherwise either handler may be at fault, and the scene is empty.
func (t *teller) disorder() scene {
	if work, found := t.steps.PassedOver(); found && t.finding.Cause == "out-of-order" {
		return sceneAt(t.beginning(work))
	}
	writeOf := func(message int) int {
		return t.only(func(m moment.Moment) bool { return m.Part == message-1 && t.damages(m) })
	}
	sequence := t.victim.Sequence
	late := sequence[len(sequence)-1]
	undo := beat{writeOf(late), "undid it", true}
	end := beat{writeOf(slices.Max(sequence)), "wrote", true}
	if undo.at == none || t.finding.Cause != "erased" && !t.overwrites(end.at) {
		return scene{}
	}
	sc := t.around(end, fmt.Sprintf("message %d comes late", late), undo)
	sc.blamed, sc.where = []beat{undo}, ""
	return sc
}

// overwrites reports whether the subject has changed the damaged data again after the write that should have been the last.
func (t *teller) overwrites(lastWrite int) bool {
	writes := slices.DeleteFunc(slices.Clone(t.steps.Own), func(s steps.Step) bool {
		return s.Result != steps.Done || !slices.ContainsFunc(s.Moments, t.damages)
	})
	i := slices.IndexFunc(writes, func(s steps.Step) bool { return s.At != steps.None && slices.Contains(t.unit[s.At], lastWrite) })
	return i >= 0 && i < len(writes)-1
}

// disordered reports whether the order of the messages has done the damage.
func (t *teller) disordered() bool {
	return slices.Contains([]string{"erased", "out-of-order"}, t.finding.Cause) && !slices.IsSorted(t.victim.Sequence)
}

// named returns the step that the cause itself points to, wherever the fault has struck.
func (t *teller) named() beat {
	f, missing := t.finding, t.steps.Missing()
	switch stall := t.trial.Stall; {
	case stall != nil && (t.kind == fault.RefuseCommit || stall.StaleTag()):
		return beat{at: t.only(moment.Moment.Settles), state: "failed"}
	case f.Cause == "never-returned" && t.victim.Work.Concluded:
		return beat{t.choreBeforeWork(), "done", true}
	case f.Cause == "transient-event":
		return beat{at: t.publish(), state: "done"}
	case missing != nil && (f.Cause == "loop-ended" || f.Cause == "lost-with-poison"):
		return t.beginning(missing[0])
	}
	return beat{at: none}
}

// publish returns the position of the publish whose destination the finding names.
func (t *teller) publish() int {
	return t.only(func(m moment.Moment) bool {
		to := moment.General(m.Target)
		return m.Verb == moment.Publish && (names(t.finding.Reason, "to "+to) || names(t.finding.Reason, "for "+to))
	})
}

// unpublished returns the position of the publish that the finding misses. That publish is to blame if it asks for no confirm.
func (t *teller) unpublished() (at int, toBlame bool) {
	if t.finding.Cause != "event-lost" {
		return none, false
	}
	return t.publish(), slices.ContainsFunc(t.victim.Unsent, func(p history.Publication) bool { return p.Unconfirmed })
}

// posts reports whether a moment is the request or the mail that the finding names.
func (t *teller) posts(m moment.Moment) bool {
	return lasts(m) && slices.ContainsFunc(t.victim.Work.Posts, func(p history.Post) bool {
		named := strings.Contains(t.finding.Reason, p.Line+" was sent") || t.finding.Fault == "repeated: "+p.Line
		return named && p.Server == m.Target && (p.Line == m.Operation || p.Line == moment.General(m.Text))
	})
}

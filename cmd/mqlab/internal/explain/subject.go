package explain

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/internal/units"
	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/history"
)

// The place of a fault does not explain a race or a duplicate. The data that has gone wrong does.

// damaged returns a text that names the tables or files in which the finding shows.
func (t *teller) damaged() string {
	f := t.finding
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

// names reports whether a text has a name as a whole word.
func names(text, name string) bool {
	word, err := regexp.Compile(`(?i)(^|\W)` + regexp.QuoteMeta(name) + `($|\W)`)
	return name != "" && err == nil && word.MatchString(text)
}

// race returns the scene of a query and a change between which another handler has changed the same table.
func (t *teller) race() (_ scene, found bool) {
	overlaps := slices.Contains([]string{"overwritten", "raced", "overran", "copied"}, t.finding.Cause)
	if !overlaps && (t.finding.Cause != "invariant" || !t.trial.Overlapped) {
		return scene{}, false
	}
	pairs := slices.DeleteFunc(units.Pairs(t.one, "SELECT", "UPDATE", "INSERT"), func(p units.Pair) bool {
		locks := names(t.one[p.First].Text, "FOR UPDATE")
		return locks || !names(t.damaged(), p.Table) || t.handler(p.First) != t.handler(p.Second)
	})
	if len(pairs) != 1 {
		return scene{}, false
	}
	p := pairs[0]
	return around(beat{p.First, "read", true}, "another handler can change "+p.Table, beat{p.Second, "wrote", true}), true
}

// erasure returns the scene of a duplicate marker that a later message deletes.
func (t *teller) erasure() (_ scene, found bool) {
	for _, p := range units.Pairs(t.one, "INSERT", "DELETE") {
		if t.finding.Cause == "marker-deleted" && names(t.finding.Reason, p.Table) {
			sc := around(beat{p.Second, "removed", true}, "the message comes again", beat{p.First, "ran again", true})
			sc.gap, sc.where = slices.Max(t.unit[p.Second])+1, ""
			return sc, true
		}
	}
	return scene{}, false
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
	case f.Cause == "post-repeated":
		return t.only(t.posts)
	}
	return t.only(t.damages)
}

// damages reports whether a moment changes a table or a file in which the finding shows.
func (t *teller) damages(m moment.Moment) bool {
	if _, table := units.Table(m); m.Verb == moment.Send {
		return m.Changes() && names(t.damaged(), table)
	}
	return m.Changes() && lasts(m) && names(t.damaged(), m.Target)
}

// undoing returns the scene of a late message that has overwritten the end of its life cycle. After any other disorder,
// either handler may be at fault, and the scene is empty.
func (t *teller) undoing() scene {
	writeOf := func(message int) int {
		return t.only(func(m moment.Moment) bool { return m.Part == message-1 && t.damages(m) })
	}
	sequence := t.victim.Sequence
	late := sequence[len(sequence)-1]
	undo := beat{writeOf(late), "undid it", true}
	if t.finding.Cause != "erased" || undo.at == none {
		return scene{}
	}
	sc := around(beat{writeOf(slices.Max(sequence)), "wrote", true}, fmt.Sprintf("message %d comes late", late), undo)
	sc.blamed, sc.where = []beat{undo}, ""
	return sc
}

// unpublished returns the position of the publish that the finding misses. That publish is to blame if it asks for no confirm.
func (t *teller) unpublished() (at int, toBlame bool) {
	if t.finding.Cause != "event-lost" {
		return none, false
	}
	at = t.only(func(m moment.Moment) bool {
		to := moment.General(m.Target)
		return m.Verb == moment.Publish && (names(t.finding.Reason, "to "+to) || names(t.finding.Reason, "for "+to))
	})
	return at, slices.ContainsFunc(t.victim.Unsent, func(p history.Publication) bool { return p.Unconfirmed })
}

// posts reports whether a moment is the request or the mail that the finding names.
func (t *teller) posts(m moment.Moment) bool {
	return lasts(m) && slices.ContainsFunc(t.victim.Work.Posts, func(p history.Post) bool {
		named := strings.HasPrefix(t.finding.Reason, p.Line+" ") || t.finding.Fault == "repeated: "+p.Line
		return named && p.Server == m.Target && (p.Line == m.Operation || p.Line == moment.General(m.Text))
	})
}

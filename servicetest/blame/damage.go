package blame

import (
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/steps"
	"github.com/mqlab/mqlab/observe/units"
	"github.com/mqlab/mqlab/servicetest/history"
)

// The place of a fault does not explain a race or a duplicate. The data that has gone wrong does.

// damagedPlaces returns a text that names the tables or files in which the finding shows. It may be the query of a probe.
func (q *inquiry) damagedPlaces() string {
	if q.losesSharedUpdate() {
		var places []string
		for _, d := range q.trial.Totals {
			places = append(places, d.Place)
		}
		return strings.Join(places, " ")
	}
	if stated := q.statedDifferences(); len(stated) > 0 {
		return stated[0].Place
	}
	hasNoVictim := q.victim.ID == "" || q.finding.ExposedBy != ""
	if q.finding.Probe == "" && (hasNoVictim || len(q.history.Setup.Probes) > 0) {
		return q.mentioned()
	}
	return q.finding.Probe
}

// statedDifferences returns those of the victim and of the trial that the finding is about.
func (q *inquiry) statedDifferences() []history.Difference {
	all := slices.Concat(q.victim.Differences, q.trial.Totals)
	return slices.DeleteFunc(all, func(d history.Difference) bool { return !d.StatedBy(q.finding) })
}

// mentioned joins all names that the finding is about.
func (q *inquiry) mentioned() string {
	all := append([]string{q.about.Marker, q.about.Event, q.about.Call}, q.about.Quotes...)
	for _, d := range q.about.Differences {
		all = append(all, strings.TrimPrefix(d.Place, history.EventsTo))
	}
	return strings.Join(all, "\n")
}

// losesSharedUpdate reports whether a race has damaged a value that all messages change, such as a balance. The rows of
// later messages may copy that value, and so differ although those messages have met no rival.
func (q *inquiry) losesSharedUpdate() bool {
	return q.causeIs("overwritten") && len(q.trial.Totals) > 0
}

func (q *inquiry) isDamaged(place string) bool { return names(q.damaged, place) }

// damages reports whether a moment changes a table or a file in which the finding shows.
func (q *inquiry) damages(m moment.Moment) bool {
	if !m.Changes() {
		return false
	}
	if _, table := units.Table(m); m.Verb == moment.Send {
		return q.isDamaged(table)
	}
	return steps.Lasts(m) && q.isDamaged(m.Target)
}

// mayDamage reports whether a step may have changed the data in which the finding shows.
func (q *inquiry) mayDamage(s steps.Action) bool {
	if slices.ContainsFunc(q.One, q.damages) {
		return slices.ContainsFunc(s.Moments, q.damages)
	}
	// The commits of SQLite do not show their tables, so any write may have. A publish counts only if there is no write.
	return !s.AtBroker() || !slices.ContainsFunc(q.One, moment.Moment.Changes)
}

// names reports whether a text has a name as a whole word.
func names(text, name string) bool {
	if name == "" { // the moment has no table
		return false
	}
	return matches(`(^|\W)`+regexp.QuoteMeta(name), text)
}

// beginsWith reports whether the first whole words of a text are a name.
func beginsWith(text, name string) bool {
	return text != "" && matches(`^`+regexp.QuoteMeta(name), text)
}

// matches looks for a pattern that ends with a word, in either case.
func matches(pattern, text string) bool {
	found, _ := regexp.MatchString(`(?i)`+pattern+`($|\W)`, text) // a name that is not UTF-8 matches nothing
	return found
}

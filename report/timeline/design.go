package timeline

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/scenario"
)

// storeSuffix ends the name of each party that keeps data. The name of a step has no space.
const storeSuffix = " store"

// IsStore reports whether a party is a database.
func IsStore(party string) bool { return strings.HasSuffix(party, storeSuffix) }

// storeOf returns the database that a step writes or reads, or "".
func storeOf(sc *scenario.Scenario, s scenario.Step) string {
	switch p := sc.ProducerOf(s); s.RoleName() {
	case scenario.RoleConsumer:
		return sc.ConsumerOf(s).Store
	case scenario.RoleInspectDB, scenario.RoleArchive:
		return sc.StoreOf(s)
	case scenario.RoleProducer:
		if scenario.Producers()[p.Design].Stores {
			return p.Store
		}
	}
	return ""
}

// nameStore gives the database of a step its own lane, if the lab has another database too.
func nameStore(e *Event, sc *scenario.Scenario, s scenario.Step, rows string) {
	own := storeOf(sc, s)
	usesAnother := func(o scenario.Step) bool { return !slices.Contains([]string{"", own}, storeOf(sc, o)) }
	if e.To != Database || own == "" || !slices.ContainsFunc(sc.Steps, usesAnother) {
		return
	}
	e.To = own + storeSuffix
	if e.From == Database {
		e.From = e.To
	}
	if e.Kind == "snapshot" {
		e.Text = "rows in the " + e.To + ": " + rows
	}
}

// nameWork rewords an event with what the role and the design of its step say about it.
func nameWork(e *Event, sc *scenario.Scenario, s scenario.Step) {
	switch s.RoleName() {
	case scenario.RoleConsumer:
		nameMarker(e, scenario.Designs()[sc.ConsumerOf(s).Design])
	case scenario.RoleProducer:
		if e.Kind == "business_committed" && sc.ProducerOf(s).Design == scenario.OutboxProducer {
			e.Text = "row and outbox entry committed"
		}
	case scenario.RoleReconcile:
		if e.Kind == "confirmed" || e.Kind == "produced" {
			e.Text, e.Tone = "found MISSING: sent again", Odd
		}
	}
}

func nameMarker(e *Event, d scenario.Design) {
	claimsInTwoPhases := d.MarksAlone() && d.Affects()
	switch {
	case e.Kind == "business_committed" && d.MarksWithRow():
		e.Text = "row and marker committed"
	case e.Kind == "business_committed" && claimsInTwoPhases:
		e.Text = "row committed, marker finished"
	case e.Kind == "marker_committed" && claimsInTwoPhases:
		e.Text = "marker committed as begun"
	case e.Kind == "marker_committed" && d.Markers == scenario.Redis:
		e.Text, e.To = "marker set in Redis", "Redis"+storeSuffix
	}
}

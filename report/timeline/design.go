package timeline

import "github.com/mqlab/mqlab/scenario"

// design rewords an event with what the step's design says about it.
func (p *process) design(e *Event, sc *scenario.Scenario) {
	if p.step.RoleName() != scenario.RoleConsumer {
		return
	}
	d := scenario.Designs()[sc.ConsumerOf(p.step).Design]
	claimsInTwoPhases := d.MarksAlone() && d.Affects()
	switch {
	case e.Kind == "business_committed" && d.MarksWithRow():
		e.Text = "row and marker committed"
	case e.Kind == "business_committed" && claimsInTwoPhases:
		e.Text = "row committed, marker finished"
	case e.Kind == "marker_committed" && claimsInTwoPhases:
		e.Text = "marker committed as begun"
	case e.Kind == "marker_committed" && d.Markers == scenario.Redis:
		e.Text = "marker set in Redis"
	}
}

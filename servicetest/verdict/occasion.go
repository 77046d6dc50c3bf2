package verdict

import (
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
)

// occasion describes the fault of a trial at the end of a sentence. It is empty if nothing can be said for sure.
type occasion struct {
	text string
	gap  string // the steps around the fault, if the text names them
}

func occasionOf(t *history.Trial) occasion {
	switch gap := gapOf(t); {
	case t.Overlapped:
		return occasion{text: " after two instances have run at once"}
	case t.FaultKind().Error != "":
		return occasion{text: " after " + t.FaultKind().Error}
	case gap == "", t.Fault.Messages > 1: // amid several messages, the gap may be that of another one
		return occasion{}
	default:
		return occasion{text: " after a fault " + gap, gap: gap}
	}
}

// during returns the diagnosis for a reason whose detail ends with the occasion of a trial.
func (c *cause) during(t *history.Trial, detail string) *diagnosis {
	o := occasionOf(t)
	return c.detailed(detail + o.text).quotes(o.gap)
}

// gapOf returns the two moments between which the last strike of a trial came, or "".
func gapOf(t *history.Trial) string {
	switch next, exact := t.Next(); {
	case !exact, t.After == "", next.Arrives():
		return ""
	case next.Settles():
		return "between " + t.After + " and the " + next.Verb
	case next.Verb == moment.Send, next.Commits():
		return "between " + t.After + " and " + next.Label()
	default:
		return "between " + t.After + " and " + next.String()
	}
}

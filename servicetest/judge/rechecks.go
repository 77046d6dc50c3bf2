package judge

import (
	"github.com/mqlab/mqlab/servicetest/run"
	"github.com/mqlab/mqlab/servicetest/run/wait"
)

// Rechecks takes an experiment that has passed. For each look that has shown something amiss before a later message, it
// returns the script that ends without that message. Only such a run can tell damage from work that was still to come.
func (j *Judge) Rechecks(s run.Script, got run.Recording, reference Reference) (scripts []run.Script, _ error) {
	if got.End() == nil || s.NoFollowUp {
		return nil, nil
	}
	s.NoFollowUp = true
	amiss, err := j.wasAmissEarly(got, reference)
	if err != nil {
		return nil, err
	}
	if amiss {
		scripts = append(scripts, s)
	}
	if amiss, err = j.wasAmissInInterim(got, reference); amiss {
		scripts = append(scripts, s.Edit(dropFurtherMessage))
	}
	return scripts, err
}

func dropFurtherMessage(e *run.Episode) {
	if e.Fault != nil {
		e.Fault = new(*e.Fault)
		e.Fault.Meanwhile = 0
	}
}

func (j *Judge) wasAmissEarly(got run.Recording, reference Reference) (bool, error) {
	if got.Early == nil {
		return false, nil
	}
	if got.Early.BreaksInvariant {
		return true, nil
	}
	return j.Differs(got.EndingAt(got.Early.Look), reference)
}

// wasAmissInInterim counts only the tables that a message overwrites. The program was still at work during that look, so
// the others may lack late work.
func (j *Judge) wasAmissInInterim(got run.Recording, reference Reference) (bool, error) {
	if got.Interim == nil || j.overwritten == nil {
		return false, nil
	}
	if got.Interim.Failed {
		return true, nil
	}
	e, err := j.examine(got.EndingAt(got.Interim.Look), reference)
	if err != nil {
		return false, err
	}
	c, err := e.closestOfAll(wait.Long, false)
	return j.overwritten.HasAny(c.differences), err
}

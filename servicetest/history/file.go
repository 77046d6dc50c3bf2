package history

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/scenario/fault"
)

const (
	// File is the name of the history in a test's folder.
	File = "history.json"
	// Schema is the version of the file. Package migrate reads the earlier ones.
	Schema = 6
)

// JSON writes the history.
func (h *History) JSON(w io.Writer) error {
	out := json.NewEncoder(w)
	out.SetIndent("", " ")
	return out.Encode(h)
}

// Check reports whether the parts of a history that has been read fit together.
func (h *History) Check() error {
	return errors.Join(h.checkCourse(), h.checkTrials(), h.checkMessages())
}

func within(index, length int) bool { return index >= 0 && index < length }

func (h *History) checkCourse() error {
	switch c := h.Course; {
	case len(h.Trials) == 0:
		return errors.New(`"trials" is missing`)
	case !slices.Contains([]Stage{Baseline, Faults, Complete}, c.Stage):
		return fmt.Errorf("the stage %q is unknown", c.Stage)
	case c.Stage == Faults && c.Obstacle == "" && !h.Course.Interrupted:
		return errors.New("the test has neither a last look nor an obstacle")
	case slices.ContainsFunc(h.Path, func(p Point) bool { return !within(p.Trial, len(h.Trials)) }):
		return errors.New(`"path" refers to a trial that does not exist`)
	}
	return nil
}

func (h *History) checkTrials() error {
	sent := map[int]bool{}
	for _, m := range h.Messages {
		sent[m.Trial] = true
	}
	for i, t := range h.Trials {
		_, known := fault.Lookup(t.Kind)
		switch ran := t.NotTried == ""; {
		case i > 0 && ran && !known:
			return fmt.Errorf("trials[%d]: the kind %q is unknown", i, t.Kind)
		case len(t.Shown) > len(h.Setup.Probes), len(t.Order) > len(h.Setup.Probes):
			return fmt.Errorf("trials[%d] refers to a probe that does not exist", i)
		case slices.ContainsFunc(t.Shown, Counts.hasNegative):
			return fmt.Errorf("trials[%d]: a count must not be negative", i)
		case ran && !sent[i] && h.Course.Obstacle == "" && !h.Course.Interrupted && t.Stall == nil:
			return fmt.Errorf("trials[%d] has no messages", i)
		}
	}
	return nil
}

func (h *History) checkMessages() error {
	endings := []Ending{Unsettled, Acked, AckedStopping, AutoAcked, Rejected, Dropped, Unsubscribed, PassedOver}
	for i, m := range h.Messages {
		switch {
		case !within(m.Trial, len(h.Trials)):
			return fmt.Errorf("messages[%d] refers to a trial that does not exist", i)
		case !slices.Contains(endings, m.Ending):
			return fmt.Errorf("messages[%d]: the ending %q is unknown", i, m.Ending)
		case m.Guessed < 0 || m.Guessed > max(0, m.Deliveries):
			return fmt.Errorf(`messages[%d]: "guessed" must lie between 0 and "deliveries"`, i)
		}
	}
	return nil
}

func (c Counts) hasNegative() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(c)), func(times int) bool { return times < 0 })
}

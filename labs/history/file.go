package history

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/mqlab/mqlab/internal/textfile"
	"github.com/mqlab/mqlab/labs/fault"
)

const (
	// File is the name of the history in a test's folder.
	File = "history.json"
	// Schema is the version of the file.
	Schema = 2
	// mostBytes bounds a file that is read.
	mostBytes = 256 << 20
)

// JSON writes the history.
func (h *History) JSON(w io.Writer) error {
	out := json.NewEncoder(w)
	out.SetIndent("", " ")
	return out.Encode(h)
}

// Load reads a history, and checks that its parts fit together.
func Load(path string) (*History, error) {
	f, err := textfile.Read(path, mostBytes)
	if err != nil {
		return nil, fmt.Errorf("read the history: %w", err)
	}
	h, err := Parse(f.Data)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return h, nil
}

// Parse is Load for a text in UTF-8.
func Parse(b []byte) (*History, error) {
	var version struct{ Schema int }
	if err := json.Unmarshal(b, &version); err != nil {
		return nil, located(b, err)
	}
	if version.Schema < 1 || version.Schema > Schema {
		return nil, fmt.Errorf("schema %d, this mqlab reads 1 to %d", version.Schema, Schema)
	}
	// A key that this version does not know may hold evidence, so the judge must not ignore it.
	h, in := &History{}, json.NewDecoder(bytes.NewReader(b))
	in.DisallowUnknownFields()
	if err := in.Decode(h); err != nil {
		return nil, located(b, err)
	}
	if err := errors.Join(h.checkCourse(), h.checkTrials(), h.checkMessages(), h.checkLooks()); err != nil {
		return nil, err
	}
	h.Upgrade()
	return h, nil
}

// located adds the line to an error of the JSON decoder.
func located(b []byte, err error) error {
	var offset int64
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		offset = syntax.Offset
	} else if wrongType, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		offset = wrongType.Offset
	} else {
		return err
	}
	return fmt.Errorf("line %d: %w", 1+bytes.Count(b[:min(int(offset), len(b))], []byte("\n")), err)
}

func within(index, length int) bool { return index >= 0 && index < length }

func (h *History) checkCourse() error {
	switch c := h.Course; {
	case len(h.Trials) == 0, len(h.Setup.Probes) == 0:
		return errors.New(`"trials" or "probes" is missing`)
	case !slices.Contains([]Stage{Baseline, Faults, Complete}, c.Stage):
		return fmt.Errorf("the stage %q is unknown", c.Stage)
	case c.Stage == Faults && c.Obstacle == "" && !h.Course.Interrupted:
		return errors.New("the test has neither a last look nor an obstacle")
	case h.Reproduction != nil && !within(h.Reproduction.Trial, len(h.Trials)):
		return errors.New(`"reproduction" refers to a trial that does not exist`)
	case len(h.Order) > len(h.Setup.Probes):
		return errors.New(`"order" refers to a probe that does not exist`)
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
		if err := t.Experiment.check(len(h.Setup.Probes)); err != nil {
			return fmt.Errorf("trials[%d]: %w", i, err)
		}
		_, known := fault.Lookup(t.Kind)
		switch ran := t.NotTried == ""; {
		case i > 0 && ran && !known:
			return fmt.Errorf("trials[%d]: the kind %q is unknown", i, t.Kind)
		case !within(t.Span.LooksBefore, len(h.Looks)+1), !within(t.Span.LooksAfter, len(h.Looks)+1):
			return fmt.Errorf("trials[%d] refers to a look that does not exist", i)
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

func (h *History) checkLooks() error {
	for i, look := range h.Looks {
		if !within(look.Probe, len(h.Setup.Probes)) {
			return fmt.Errorf("looks[%d] refers to a probe that does not exist", i)
		}
		for _, times := range look.Changed {
			if times < 0 {
				return fmt.Errorf("looks[%d]: a count must not be negative", i)
			}
		}
	}
	return nil
}

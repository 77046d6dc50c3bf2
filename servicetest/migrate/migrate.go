// Package migrate reads what users have stored, and brings the files and the fault names of earlier releases into their
// present form.
package migrate

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/internal/textfile"
	"github.com/mqlab/mqlab/scenario/fault"
	"github.com/mqlab/mqlab/servicetest/history"
)

// mostBytes bounds a history that is read.
const mostBytes = 256 << 20

// LoadHistory reads the history of any release, and checks that its parts fit together.
func LoadHistory(path string) (*history.History, error) {
	f, err := textfile.Read(path, mostBytes)
	if err != nil {
		return nil, fmt.Errorf("read the history: %w", err)
	}
	h, err := ParseHistory(f.Data)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return h, nil
}

// ParseHistory is LoadHistory for a text in UTF-8.
func ParseHistory(text []byte) (*history.History, error) {
	h, err := decode(text)
	if err != nil {
		return nil, err
	}
	return h, h.Check()
}

// Outline reads the history without trials that a part of a split test has in its report. findings are those of the part.
func Outline(text string, findings []evidence.Finding) (*history.History, error) {
	h, err := decode([]byte(text))
	if err != nil {
		return nil, err
	}
	for _, f := range findings {
		// A test in place has reported a difference outside its probes as a finding, which ruled out SAFE.
		kind, place, _ := strings.Cut(f.Fault, ": ")
		if f.Hazard == string(fault.Effects) && (kind == "differs" || kind == "missing") {
			addDiffering(h, place, f.Reason)
		}
	}
	return h, nil
}

// NeedsItsReport reports whether the history in a file is that of a test in place. Its saved report says more than
// LoadHistory can keep.
func NeedsItsReport(path string) bool {
	var old oldHistory
	f, err := textfile.Read(path, mostBytes)
	return err == nil && json.Unmarshal(f.Data, &old) == nil && old.Schema <= 2 && old.ranInPlace()
}

func decode(text []byte) (*history.History, error) {
	var version struct{ Schema int }
	if err := json.Unmarshal(text, &version); err != nil {
		return nil, located(text, err)
	}
	switch version.Schema {
	case 4, 5, history.Schema: // the later ones only add keys
		h := new(history.History)
		err := decodeStrictly(text, h)
		h.Schema = history.Schema
		return h, err
	case 3:
		var old historyOfSchema3
		err := decodeStrictly(text, &old)
		return old.upgrade(), err
	case 1, 2:
		var old oldHistory
		if err := decodeStrictly(text, &old); err != nil {
			return nil, err
		}
		return old.upgrade()
	}
	return nil, fmt.Errorf("schema %d, this mqlab reads 1 to %d", version.Schema, history.Schema)
}

// decodeStrictly refuses a key that it does not know, because that may hold evidence which the judge must not ignore.
func decodeStrictly(text []byte, into any) error {
	in := json.NewDecoder(bytes.NewReader(text))
	in.DisallowUnknownFields()
	return located(text, in.Decode(into))
}

// located adds the line to an error of the JSON decoder.
func located(text []byte, err error) error {
	var offset int64
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		offset = syntax.Offset
	} else if wrongType, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		offset = wrongType.Offset
	} else {
		return err
	}
	return fmt.Errorf("line %d: %w", 1+bytes.Count(text[:min(int(offset), len(text))], []byte("\n")), err)
}

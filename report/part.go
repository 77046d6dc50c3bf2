package report

import (
	"fmt"
	"slices"
)

// Part describes a part of a split test.
type Part struct {
	Index    int    `json:"index" jsonschema:"from 1"`
	Count    int    `json:"count"`
	Findings int    `json:"findings,omitempty" jsonschema:"how many runs the part has"`
	Trials   int    `json:"trials,omitempty" jsonschema:"how many of the first runs are the baseline run and faults"`
	Outline  string `json:"outline,omitempty" jsonschema:"the history without its trials, for mqlab merge"`
}

// Split reports whether the document has a part of a test.
func (d *Document) Split() bool {
	return slices.ContainsFunc(d.tests(), func(t Test) bool { return t.Part != nil })
}

// Parts returns for each test a document of each of its parts, in order. A missing part is nil.
func Parts(documents []*Document) (tests [][]*Document, err error) {
	byName := map[string][]*Document{}
	for _, d := range documents {
		if d.tests() == nil && len(d.Runs) > 0 {
			return nil, fmt.Errorf("%s was not written with --split", d.File)
		}
		for _, t := range d.tests() {
			if t.Part == nil || !(&Shard{Index: t.Part.Index, Count: t.Part.Count}).valid() {
				return nil, fmt.Errorf("%s: the test %q has not run with --split", d.File, t.Name)
			}
			name := t.Name
			if d.Test != nil { // a test on the command line is named after its queue
				name = ""
			}
			if byName[name] == nil {
				byName[name] = make([]*Document, t.Part.Count)
				tests = append(tests, byName[name])
			}
			if err := d.placePart(t, byName[name]); err != nil {
				return nil, err
			}
		}
	}
	return tests, nil
}

func (d *Document) placePart(t Test, parts []*Document) error {
	switch index, count := t.Part.Index, t.Part.Count; {
	case count != len(parts):
		return fmt.Errorf("%s has part %d/%d, and an earlier report has one of %d parts", d.File, index, count, len(parts))
	case parts[index-1] != nil:
		return fmt.Errorf("%s is a second report of part %d/%d", d.File, index, count)
	}
	runs := slices.DeleteFunc(slices.Clone(d.Runs), func(r Run) bool { return r.Test != t.Name })
	parts[t.Part.Index-1] = &Document{Test: &t, Runs: runs, File: d.File}
	return nil
}

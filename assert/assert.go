// Package assert reads expected files and judges runs against them.
//
// An assertion holds, is violated, or is inconclusive. The result is inconclusive, regardless of
// the measured value, if the evidence is unreliable: a fault never struck, a step wrote no log, or
// the broker did not answer. The package never contacts a broker, so any run folder can be judged
// again later, even if another program wrote the folder.
package assert

import (
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// Expected holds the assertions of an expected file, in file order.
type Expected struct {
	Assertions []Assertion

	lab *scenario.Lab
}

// Assertion is a named claim about a run. The table of measures defines which of the fields from
// In to Of apply.
type Assertion struct {
	Name    string
	Line    int    // line in the expected file; 0 for the implicit delivery check
	Measure string // the key of the measure: exit, count, ...
	Subject string // a step, a log key or a broker figure
	Where   Pairs  // the pairs that a line must contain
	Span    Span   // of a duration

	In   []string
	Per  string
	From string
	At   At
	Of   string
	Want Want
	Why  string
}

// Pairs are keys of log lines with the text of their values.
type Pairs map[string]string

// At says when the broker was asked for its state. An empty Step is the end.
type At struct{ Step, Checkpoint, Message string }

// Span is the time from the first line that matches From to the next line that matches To.
type Span struct{ From, To Mark }

// Mark selects a line by step, status word and optional fixture.
type Mark struct{ Step, Status, Message string }

// Read decodes a lab's expected file strictly, against the vocabulary says. The error joins a
// *source.FileError for each mistake. A lab without an expected file gets only the delivery check.
func Read(l *scenario.Lab, says *scenario.Vocabulary) (*Expected, error) {
	if l.Expected == (source.File{}) {
		return &Expected{Assertions: []Assertion{exactlyOnce()}, lab: l}, nil
	}
	root, err := l.Expected.Parse()
	if err != nil {
		return nil, err
	}
	d := &decoder{Mistakes: source.Mistakes{File: l.Expected}, lab: l, sc: &l.Scenario, says: says, keys: keys()}
	e := &Expected{Assertions: d.assertions(root), lab: l}
	return e, d.Err()
}

// id returns the messageId of a fixture.
func (e *Expected) id(fixture string) string { return e.lab.Fixtures[fixture].Envelope.MessageID }

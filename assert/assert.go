// Package assert reads expected files and judges runs against them.
//
// A judgement has three outcomes. A value that is not the wanted one violates
// its assertion; a value that nobody can vouch for (the fault never struck, the
// step never wrote, the broker did not answer) is inconclusive, whatever it is.
// Nothing here touches a broker: a run folder can be judged again at any time,
// also one that another program wrote.
package assert

import (
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/source"
)

// Expected is an expected file: what a lab must show, in the file's order.
type Expected struct {
	Assertions []Assertion

	lab *labs.Lab
}

// Assertion is one named claim. Which of the keys from In to Of it can have is
// said by its measure's row in the table of measures.
type Assertion struct {
	Name    string
	Line    int    // of the file; 0: it stands in none
	Measure string // the key of the measure: exit, count, ...
	Subject string // what is measured: a step, a key of the lines, one of the broker's numbers
	Where   Pairs  // what a line has to have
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

// Span is the time between two lines: the first line that is From, and the
// first line that is To and not earlier.
type Span struct{ From, To Mark }

// Mark names a line by its step, its status word and perhaps a fixture.
type Mark struct{ Step, Status, Message string }

// Read decodes a lab's expected file strictly; says is the vocabulary of its
// broker. The error joins every mistake as a *source.FileError. Of a lab without such
// a file every message is expected to end once.
func Read(l *labs.Lab, says *labs.Vocabulary) (*Expected, error) {
	if l.Expected == (source.File{}) {
		return &Expected{Assertions: []Assertion{evenly()}, lab: l}, nil
	}
	root, err := l.Expected.Parse()
	if err != nil {
		return nil, err
	}
	d := &decoder{Mistakes: source.Mistakes{File: l.Expected}, lab: l, sc: &l.Scenario, says: says, keys: keys()}
	e := &Expected{Assertions: d.assertions(root), lab: l}
	return e, d.Err()
}

// id is the messageId of a fixture.
func (e *Expected) id(fixture string) string { return e.lab.Fixtures[fixture].Envelope.MessageID }

package evidence

import (
	"fmt"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/labs"
)

// Recorded rebuilds the lab from a run's record, so that later edits to the lab's files cannot
// change the verdict.
func Recorded(r *Record, registry *brokers.Registry) (*labs.Lab, error) {
	l := &labs.Lab{
		ID:            r.Product + "/" + r.Lab,
		Product:       r.Product,
		Name:          r.Lab,
		File:          r.Scenario,
		Expected:      r.Expected,
		ExpectedLines: r.ExpectedLines,
		Fixtures:      map[string]labs.Fixture{},
	}
	if l.File.Text == "" {
		return nil, fmt.Errorf("%s holds no scenario", RecordFile)
	}
	if err := l.Decode(); err != nil {
		return nil, err
	}
	l.Translate(registry)
	l.Make(r.First)
	for name, body := range r.Fixtures {
		if _, generated := l.Fixtures[name]; generated {
			continue
		}
		e, err := labs.ReadEnvelope([]byte(body))
		if err != nil {
			return nil, fmt.Errorf("the fixture %s in %s: %w", name, RecordFile, err)
		}
		l.Fixtures[name] = labs.Fixture{Name: name, Body: []byte(body), Envelope: e}
	}
	if err := l.Apply(r.Changed); err != nil {
		return nil, fmt.Errorf("the change in %s: %w", RecordFile, err)
	}
	return l, nil
}

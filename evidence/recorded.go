package evidence

import (
	"fmt"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/scenario"
)

// Recorded rebuilds the lab from a run's record, so that later edits to the lab's files cannot
// change the verdict.
func Recorded(r *Record, registry *brokers.Registry) (*scenario.Lab, error) {
	l := &scenario.Lab{
		ID:            r.Product + "/" + r.Lab,
		Product:       r.Product,
		Name:          r.Lab,
		File:          r.Scenario,
		Expected:      r.Expected,
		ExpectedLines: r.ExpectedLines,
		Fixtures:      map[string]scenario.Fixture{},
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
		e, err := scenario.ReadEnvelope([]byte(body))
		if err != nil {
			return nil, fmt.Errorf("the fixture %s in %s: %w", name, RecordFile, err)
		}
		l.Fixtures[name] = scenario.Fixture{Name: name, Body: []byte(body), Envelope: e}
	}
	if err := l.Apply(r.Changed); err != nil {
		return nil, fmt.Errorf("the change in %s: %w", RecordFile, err)
	}
	return l, nil
}

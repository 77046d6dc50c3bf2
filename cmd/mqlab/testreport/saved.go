package testreport

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/mqlab/mqlab/cmd/mqlab/secret"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/history"
	"github.com/mqlab/mqlab/labs/source"
)

// Hidden returns the history for a file that gets passed around: without secrets, and with the test's lab.
func (t *Test) Hidden(filter *secret.Filter) *history.History {
	known := map[string]string{} // a history repeats its texts, and the filter is slow
	hide := func(text string) string {
		if _, ok := known[text]; !ok {
			known[text] = filter.Hide(text)
		}
		return known[text]
	}
	h, sc, test := *t.History, t.Lab.Scenario, *t.Lab.Scenario.Test
	test.Command = filter.HideArguments(test.Command)
	sc.Summary, sc.Messages, sc.Test = "", nil, &test
	secret.Rewrite(&sc, hide)
	secret.Rewrite(&h, hide)
	h.Setup.Lab, h.Setup.Broker = history.LabText(source.Encode(sc)), t.History.Setup.Broker
	for i, m := range t.History.Profile.One { // the judge compares the verbs, which are mqlab's own words
		h.Profile.One[i].Verb = m.Verb
	}
	return &h
}

// Load reads and judges a saved history.
func Load(path string) (*Test, error) {
	h, err := history.Load(path)
	if err != nil {
		return nil, err
	}
	t, err := Open(h, filepath.Dir(path))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return t, nil
}

// Open judges the result of Hidden.
func Open(h *history.History, dir string) (*Test, error) {
	l := &labs.Lab{Name: "test-" + h.Setup.Name, File: source.File{Path: "setup.lab", Text: string(h.Setup.Lab)}}
	if err := l.Decode(); err != nil {
		return nil, err
	}
	if l.Scenario.Test == nil {
		return nil, errors.New("setup.lab has no test")
	}
	l.Product = l.Scenario.Product
	l.ID = l.Product + "/" + l.Name
	return Judge(h, l, dir), nil
}

package testreport

import (
	"errors"
	"fmt"
	"path/filepath"

	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/migrate"
)

// Load reads and judges a saved history.
func Load(path string) (*Test, error) {
	h, err := migrate.LoadHistory(path)
	if err != nil {
		return nil, err
	}
	t, err := Open(h, filepath.Dir(path))
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return t, nil
}

// Open judges a history that Hide has completed.
func Open(h *history.History, dir string) (*Test, error) {
	l, err := labOf(h)
	if err != nil {
		return nil, err
	}
	return Judge(h, l, dir), nil
}

func labOf(h *history.History) (*scenario.Lab, error) {
	l := &scenario.Lab{Name: "test-" + h.Setup.Name, File: source.File{Path: "setup.lab", Text: string(h.Setup.Lab)}}
	if err := l.Decode(); err != nil {
		return nil, err
	}
	if l.Scenario.Test == nil {
		return nil, errors.New("setup.lab has no test")
	}
	l.Product = l.Scenario.Product
	l.ID = l.Product + "/" + l.Name
	return l, nil
}

package scenario

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/scenario/source"
)

// Load reads a lab's files and decodes the scenario strictly. Use Check to validate the scenario
// against a broker.
func (c *Catalogue) Load(id string) (*Lab, error) {
	product, name, _ := strings.Cut(id, "/")
	if product == Any || !kebab.MatchString(name) {
		return nil, fmt.Errorf("lab %q: want BROKER/NAME, the name in kebab-case", id)
	}
	l := &Lab{ID: id, Product: product, Name: name, Fixtures: map[string]Fixture{}}
	var err error
	l.File, err = c.scenarioFile(l)
	if errors.Is(err, fs.ErrNotExist) && c.others.has(id) {
		if !c.overrides(id) {
			return c.others.Load(id)
		}
		l.File, err = c.others.scenarioFile(l)
		l.BuiltIn.Scenario = c.others.isBuiltIn()
	} else {
		l.BuiltIn = Origin{Scenario: c.isBuiltIn(), Expected: c.isBuiltIn()}
	}
	if err != nil {
		return nil, readError("the scenario of "+id, err)
	}
	l.Expected, err = c.expectedFile(l)
	return c.complete(l, err)
}

// LoadAll returns the labs that can be loaded, and joins the errors of the other labs.
func (c *Catalogue) LoadAll(ids []string) ([]*Lab, error) {
	var found []*Lab
	var errs []error
	for _, id := range ids {
		l, err := c.Load(id)
		if l != nil { // a lab with a missing fixture can still be checked
			found = append(found, l)
		}
		errs = append(errs, err)
	}
	return found, source.Join(errs...)
}

// scenarioFile returns the scenario for the lab's broker.
func (c *Catalogue) scenarioFile(l *Lab) (source.File, error) {
	f, d, err := c.ownOrShared(c.labs, c.labsDir, l)
	if err != nil || d == nil {
		return f, err
	}
	s, err := parseSharedScenario(f, c.registry.Names())
	if err != nil {
		return f, err
	}
	if !slices.Contains(s.served, l.Product) {
		return f, fmt.Errorf("%w: %s is only for %s", fs.ErrNotExist, f.Path, strings.Join(s.served, ", "))
	}
	part, err := s.part(d)
	if err == nil && part.Text == "" {
		return f, f.ErrorAt(s.root.Place, "no entry applies to "+l.Product+": list the lab's brokers in `brokers`")
	}
	return part, err
}

// expectedFile returns the expected file for the lab's broker.
func (c *Catalogue) expectedFile(l *Lab) (source.File, error) {
	f, d, err := c.ownOrShared(c.expected, c.expectedDir, l)
	if err != nil || d == nil {
		return f, err
	}
	s, err := parseShared(f, c.registry.Names())
	if err != nil {
		return f, err
	}
	s.served = append(c.served(l.Name), c.owners(l.Name)...)
	return s.part(d)
}

// ownOrShared reads the file in the broker's folder, or else the shared file. The driver is set
// only for a shared file.
func (c *Catalogue) ownOrShared(from fs.FS, dir string, l *Lab) (source.File, brokers.Driver, error) {
	own, ownErr := read(from, dir, l.ID)
	d, err := c.registry.Driver(l.Product)
	if err != nil || !errors.Is(ownErr, fs.ErrNotExist) {
		return own, nil, ownErr
	}
	shared, err := read(from, dir, Any+"/"+l.Name)
	if errors.Is(err, fs.ErrNotExist) {
		return own, nil, ownErr
	}
	return shared, d, err
}

// readError names the file that cannot be read. A mistake within a file already has its position.
func readError(file string, err error) error {
	var mistake *source.FileError
	if errors.As(err, &mistake) {
		return err
	}
	return fmt.Errorf("read %s: %w", file, err)
}

// complete decodes a lab and loads its fixtures. err is the result of reading the expected file,
// which is optional.
func (c *Catalogue) complete(l *Lab, err error) (*Lab, error) {
	if errors.Is(err, fs.ErrNotExist) {
		l.Expected = source.File{}
	} else if err != nil {
		return nil, readError("the expected file of "+l.ID, err)
	}
	if err := l.Decode(); err != nil {
		return nil, err
	}
	l.Translate(c.registry)
	l.Make(FreshNumber())
	return l, c.fixtures(l)
}

func read(from fs.FS, dir, id string) (source.File, error) {
	f := source.File{Path: path.Join(filepath.ToSlash(dir), id+".yaml")}
	b, err := source.Read(from, id+".yaml")
	if err != nil {
		return f, fmt.Errorf("in %s: %w", dir, err)
	}
	f.Text = string(b)
	return f, nil
}

func (c *Catalogue) isBuiltIn() bool { return c.others == nil }

package scenario

import (
	"cmp"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/scenario/source"
)

// LoadFile reads a scenario from any path. A file in DIR/labs/any gives a lab for each of its
// brokers, and any other file gives a single lab. For a scenario in DIR/labs the expected file is
// in DIR/expected; otherwise the expected file is NAME.expected.yaml, next to the scenario.
func (c *Catalogue) LoadFile(file string) ([]*Lab, error) {
	file = filepath.ToSlash(file)
	name := strings.TrimSuffix(path.Base(file), path.Ext(file))
	if !kebab.MatchString(name) {
		return nil, fmt.Errorf("lab %s: the file name must be in kebab-case", file)
	}
	abs, err := filepath.Abs(file)
	if err != nil {
		return nil, fmt.Errorf("read the lab %s: %w", file, err)
	}
	folder := filepath.Dir(abs)
	b, err := source.Read(os.DirFS(folder), filepath.Base(abs))
	if err != nil {
		return nil, fmt.Errorf("read the lab %s: %w", file, err)
	}
	if strings.HasSuffix(filepath.ToSlash(abs), path.Join("/labs", Any, name+".yaml")) {
		home, err := c.In(filepath.Join(file, "../../.."))
		if err != nil {
			return nil, err
		}
		return home.loadShared(file, name)
	}
	l, err := c.loadSingle(source.File{Path: file, Text: string(b)}, folder, name)
	if l == nil {
		return nil, err
	}
	return []*Lab{l}, err
}

// loadShared loads a shared scenario for each broker that has no scenario of its own.
func (c *Catalogue) loadShared(file, name string) ([]*Lab, error) {
	var ids []string
	served, owners := c.served(name), c.owners(name)
	for _, product := range c.registry.Names() {
		if slices.Contains(served, product) && !slices.Contains(owners, product) {
			ids = append(ids, product+"/"+name)
		}
	}
	if ids == nil {
		return nil, fmt.Errorf("%s is unused: each of its brokers has its own %s.yaml", file, name)
	}
	return c.LoadAll(ids)
}

// loadSingle loads the scenario of a single broker. The broker comes from the product key, or else
// from the folder's name.
func (c *Catalogue) loadSingle(f source.File, folder, name string) (*Lab, error) {
	l := &Lab{Name: name, File: f, Fixtures: map[string]Fixture{}}
	err := l.Decode()
	if err != nil {
		return nil, err
	}
	l.Product = cmp.Or(l.Scenario.Product, filepath.Base(folder))
	l.ID = l.Product + "/" + name
	if up := filepath.Dir(folder); filepath.Base(up) == "labs" {
		home := c.in(filepath.Dir(up))
		if err := home.checkExpected(l.ID); err != nil {
			return nil, err
		}
		l.Expected, err = home.expectedFile(l)
		return home.complete(l, err)
	}
	if err := checkBeside(folder, path.Base(f.Path)); err != nil {
		return nil, err
	}
	l.Expected, err = read(os.DirFS(folder), folder, name+".expected")
	return c.in(folder).complete(l, err)
}

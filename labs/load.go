package labs

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"github.com/mqlab/mqlab/labs/source"
)

// Load reads a lab's files and decodes the scenario strictly. Use Check to validate the scenario
// against a broker.
func (c *Catalogue) Load(id string) (*Lab, error) {
	product, name, ok := strings.Cut(id, "/")
	if !ok || !kebab.MatchString(name) {
		return nil, fmt.Errorf("lab %q: want BROKER/NAME, the name in kebab-case", id)
	}
	l := &Lab{ID: id, Product: product, Name: name, Fixtures: map[string]Fixture{}}
	var err error
	l.File, err = read(c.labs, c.labsDir, id)
	if errors.Is(err, fs.ErrNotExist) && c.others.has(id) {
		return c.others.Load(id)
	}
	if err != nil {
		return nil, fmt.Errorf("read the scenario of %s: %w", id, err)
	}
	l.Expected, err = read(c.expected, c.expectedDir, id)
	return c.complete(l, err)
}

// complete decodes a lab and loads its fixtures. err is the result of reading the expected file,
// which is optional.
func (c *Catalogue) complete(l *Lab, err error) (*Lab, error) {
	if errors.Is(err, fs.ErrNotExist) {
		l.Expected = source.File{}
	} else if err != nil {
		return nil, fmt.Errorf("read the expected file of %s: %w", l.ID, err)
	}
	if err := l.Decode(); err != nil {
		return nil, err
	}
	l.Translate(c.registry)
	l.Make(FreshNumber())
	return l, c.fixtures(l)
}

// LoadFile reads a lab from any path. The broker comes from the product key, or else from the
// folder name. For a lab in DIR/labs the expected file is in DIR/expected; otherwise the expected
// file is NAME.expected.yaml, next to the lab.
func (c *Catalogue) LoadFile(file string) (*Lab, error) {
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
	l := &Lab{
		Name:     name,
		Product:  filepath.Base(folder),
		File:     source.File{Path: file},
		Fixtures: map[string]Fixture{},
	}
	b, err := source.Read(os.DirFS(folder), filepath.Base(abs))
	if err != nil {
		return nil, fmt.Errorf("read the lab %s: %w", file, err)
	}
	l.File.Text = string(b)
	if err := l.Decode(); err != nil {
		return nil, err
	}
	l.Product = cmp.Or(l.Scenario.Product, l.Product)
	l.ID = l.Product + "/" + name
	home, expected := folder, strings.TrimSuffix(abs, path.Ext(file))+".expected.yaml"
	if up := filepath.Dir(folder); filepath.Base(up) == "labs" {
		home = filepath.Dir(up)
		expected = filepath.Join(home, "expected", l.Product, name+".yaml")
	}
	b, err = source.Read(os.DirFS(filepath.Dir(expected)), filepath.Base(expected))
	l.Expected = source.File{Path: expected, Text: string(b)}
	own := *c
	own.messages = append([]fs.FS{os.DirFS(filepath.Join(home, "messages"))}, c.messages...)
	return own.complete(l, err)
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

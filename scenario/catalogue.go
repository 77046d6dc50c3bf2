package scenario

import (
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/scenario/source"
)

// Catalogue finds labs by BROKER/NAME. A lab is a scenario and its expected file.
type Catalogue struct {
	registry             *brokers.Registry
	labs, expected       fs.FS
	messages             []fs.FS    // searched in order
	labsDir, expectedDir string     // the folder names shown to the user
	others               *Catalogue // a fallback, searched by full name only; may be nil
}

// NewCatalogue returns the built-in labs. builtin holds their scenarios and messages, and expected their expected files.
func NewCatalogue(builtin, expected fs.FS, registry *brokers.Registry) *Catalogue {
	m, err := fs.Sub(builtin, "messages")
	if err != nil {
		panic(err) // the folder is compiled in
	}
	return &Catalogue{
		registry:    registry,
		labs:        builtin,
		expected:    expected,
		messages:    []fs.FS{m},
		labsDir:     "labs",
		expectedDir: "expected",
	}
}

// In returns the user's labs in dir/labs and dir/expected. Fixtures in dir/messages take
// precedence over built-in fixtures. A glob matches only the user's labs, and those of c for which dir has an
// expected file; a full name also finds the other labs of c.
func (c *Catalogue) In(dir string) (*Catalogue, error) {
	own := c.in(dir)
	if !isFolder(own.labs, ".") && !isFolder(own.expected, ".") {
		return nil, fmt.Errorf("read labs from %s: there is no folder labs", dir)
	}
	return own, own.checkExpected()
}

func (c *Catalogue) in(dir string) *Catalogue {
	n := &Catalogue{
		registry:    c.registry,
		others:      c,
		labs:        os.DirFS(filepath.Join(dir, "labs")),
		expected:    os.DirFS(filepath.Join(dir, "expected")),
		labsDir:     filepath.Join(dir, "labs"),
		expectedDir: filepath.Join(dir, "expected"),
	}
	n.messages = append([]fs.FS{os.DirFS(filepath.Join(dir, "messages"))}, c.messages...)
	return n
}

// Names lists every lab, sorted.
func (c *Catalogue) Names() ([]string, error) {
	names, err := c.scenarioNames()
	if err != nil || c.others == nil {
		return names, err
	}
	others, err := c.others.Names()
	for _, id := range others {
		if c.overrides(id) {
			names = append(names, id)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), err
}

// overrides reports whether c has an expected file for a lab.
func (c *Catalogue) overrides(id string) bool {
	return c.hasExpected(id+".yaml") || c.hasExpected(path.Join(Any, path.Base(id))+".yaml")
}

// scenarioNames lists the labs whose scenarios c has, sorted.
func (c *Catalogue) scenarioNames() ([]string, error) {
	files, err := fs.Glob(c.labs, "*/*.yaml")
	if err != nil {
		return nil, fmt.Errorf("list the labs in %s: %w", c.labsDir, err)
	}
	var names []string
	for _, id := range stems(files) {
		name, shared := strings.CutPrefix(id, Any+"/")
		if !shared {
			names = append(names, id)
			continue
		}
		for _, product := range c.served(name) {
			names = append(names, product+"/"+name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names), nil
}

// served returns the brokers of a shared scenario. An invalid file serves all brokers, so that
// Load reports the error.
func (c *Catalogue) served(name string) []string {
	all := c.registry.Names()
	f, err := read(c.labs, c.labsDir, Any+"/"+name)
	if err != nil || !strings.Contains(f.Text, brokersKey) { // most files need no parsing
		return all
	}
	s, err := parseSharedScenario(f, all)
	if err != nil {
		return all
	}
	return s.served
}

// owners returns the brokers that have a scenario of that name in their own folders.
func (c *Catalogue) owners(name string) []string {
	return slices.DeleteFunc(c.registry.Names(), func(product string) bool {
		_, err := fs.Lstat(c.labs, product+"/"+name+".yaml")
		return err != nil
	})
}

// stems returns the sorted, distinct file names without extensions.
func stems(files []string) []string {
	var names []string
	for _, f := range files {
		names = append(names, strings.TrimSuffix(f, path.Ext(f)))
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// Match returns the sorted, distinct names of the labs that match any glob. If a glob matches
// nothing, the error suggests similar names.
func (c *Catalogue) Match(globs ...string) ([]string, error) {
	names, err := c.Names()
	if err != nil {
		return nil, err
	}
	var found []string
	for _, as := range globs {
		g := strings.TrimSuffix(as, ".yaml")
		n := len(found)
		for _, name := range names {
			ok, err := path.Match(g, name)
			if err != nil {
				return nil, fmt.Errorf("lab pattern %q: %w", g, err)
			}
			if ok {
				found = append(found, name)
			}
		}
		if len(found) == n && c.others.has(g) {
			found = append(found, g)
		}
		if len(found) == n {
			if g != as {
				return nil, fmt.Errorf("there is no file %s, and no lab matches %q%s", as, g, nearestLab(g, names))
			}
			return nil, fmt.Errorf("no lab matches %q%s", g, nearestLab(g, names))
		}
	}
	slices.Sort(found)
	return slices.Compact(found), nil
}

// has reports whether there is a lab of exactly this name.
func (c *Catalogue) has(name string) bool {
	if c == nil {
		return false
	}
	names, err := c.Names()
	return err == nil && slices.Contains(names, name)
}

// nearestLab names the brokers that have a lab of this name, or suggests a similar name.
func nearestLab(g string, names []string) string {
	if len(names) == 0 {
		return "; there are none"
	}
	namesakes := slices.DeleteFunc(slices.Clone(names), func(n string) bool { return path.Base(n) != path.Base(g) })
	if len(namesakes) > 0 {
		return "; the lab exists as " + strings.Join(namesakes, ", ")
	}
	if similar := source.Similar(g, names); similar != nil {
		return source.Nearest(g, similar)
	}
	return "; `mqlab list` shows them all"
}

package labs

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/labs/source"
)

// builtin holds the built-in labs and fixtures: BROKER/NAME.yaml and messages/*.json.
//
//go:embed */*.yaml messages/*.json
var builtin embed.FS

// Catalogue finds labs by BROKER/NAME. A lab is a scenario and its expected file.
type Catalogue struct {
	labs, expected       fs.FS
	messages             []fs.FS    // searched in order
	labsDir, expectedDir string     // the folder names shown to the user
	others               *Catalogue // a fallback, searched by full name only; may be nil
}

// NewCatalogue returns the built-in labs. expected holds their expected files.
func NewCatalogue(expected fs.FS) *Catalogue {
	m, err := fs.Sub(builtin, "messages")
	if err != nil {
		panic(err) // the folder is compiled in
	}
	return &Catalogue{
		labs:        builtin,
		expected:    expected,
		messages:    []fs.FS{m},
		labsDir:     "labs",
		expectedDir: "expected",
	}
}

// In returns the user's labs in dir/labs and dir/expected. Fixtures in dir/messages take
// precedence over built-in fixtures. A glob matches only the user's labs; a full name also finds
// the labs of c.
func (c *Catalogue) In(dir string) (*Catalogue, error) {
	if st, err := os.Stat(filepath.Join(dir, "labs")); err != nil || !st.IsDir() {
		return nil, fmt.Errorf("read labs from %s: there is no folder labs", dir)
	}
	n := &Catalogue{
		others:      c,
		labs:        os.DirFS(filepath.Join(dir, "labs")),
		expected:    os.DirFS(filepath.Join(dir, "expected")),
		labsDir:     filepath.Join(dir, "labs"),
		expectedDir: filepath.Join(dir, "expected"),
	}
	n.messages = append([]fs.FS{os.DirFS(filepath.Join(dir, "messages"))}, c.messages...)
	return n, nil
}

// Names lists every lab, sorted.
func (c *Catalogue) Names() ([]string, error) {
	files, err := fs.Glob(c.labs, "*/*.yaml")
	if err != nil {
		return nil, fmt.Errorf("list the labs in %s: %w", c.labsDir, err)
	}
	return stems(files), nil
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

// nearestLab suggests a lab with a similar full name, or with the same name on another broker.
func nearestLab(g string, names []string) string {
	if len(names) == 0 {
		return "; there are none"
	}
	if hint := source.Nearest(g, names); strings.Contains(hint, "did you mean") {
		return hint
	}
	for _, n := range names {
		if path.Base(n) == path.Base(g) {
			return fmt.Sprintf("; did you mean %q?", n)
		}
	}
	return "; `mqlab list` shows them all"
}

// Lab is a decoded scenario with its expected file and fixtures.
type Lab struct {
	ID       string // rabbitmq/consumer-crash
	Product  string // rabbitmq
	Name     string // consumer-crash
	File     source.File
	Expected source.File // empty: every message must be handled exactly once
	Scenario Scenario
	Changed  Change
	First    int64              // the number of the first generated message
	Fixtures map[string]Fixture // the fixtures that the scenario names

	root source.Node // the scenario's file
}

// Decode parses the lab's file into Scenario.
func (l *Lab) Decode() (err error) {
	l.root, err = source.Decode(l.File, &l.Scenario)
	return err
}

// Needs returns the broker capabilities that the scenario requires, explicitly or through its
// broker actions and settings.
func (l *Lab) Needs(d brokers.Driver) []brokers.Capability {
	needs := slices.Clone(l.Scenario.Requires)
	for act, need := range map[string]brokers.Capability{string(brokers.Disconnect): brokers.Network, Set: brokers.Setup} {
		if slices.ContainsFunc(l.Scenario.Steps, func(s Step) bool { return s.Broker == act }) {
			needs = append(needs, need)
		}
	}
	for _, k := range d.Keys() {
		if need := k.Needs[l.root.Find("$."+k.Name).Text]; need != "" {
			needs = append(needs, need)
		}
	}
	return needs
}

// errorAt returns an error located at a path like $.messages[2].
func (l *Lab) errorAt(path, message string) error {
	return l.File.ErrorAt(l.root.Find(path).Place, message)
}

// Fixture is a message file.
type Fixture struct {
	Name     string
	Body     []byte // sent byte for byte
	Envelope Envelope

	Sequence int64 // position in the outbox; 0 if not from an outbox

	// Set for generated messages only.
	Number  string // unique
	Key     string // the partitioning key; empty: the envelope's aggregateId
	Headers map[string]string
	Seed    string // SQL or command to run before the send; may be empty
}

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

// fixtures reads the message files that the scenario names.
func (c *Catalogue) fixtures(l *Lab) error {
	lists := l.Scenario.messageLists()
	for _, where := range slices.Sorted(maps.Keys(lists)) {
		for i, name := range lists[where] {
			at := fmt.Sprintf("%s[%d]", where, i)
			if _, ok := l.Fixtures[name]; ok {
				continue
			}
			body, err := c.fixture(name)
			if errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrInvalid) {
				return l.errorAt(at, fmt.Sprintf("no fixture is named %q%s", name, source.Nearest(name, c.FixtureNames())))
			}
			if err != nil {
				return l.errorAt(at, fmt.Sprintf("read the fixture: %v", err))
			}
			e, err := ReadEnvelope(body)
			if err != nil {
				return l.errorAt(at, fmt.Sprintf("the fixture %s.json is not a message: %v", name, err))
			}
			if id := e.Payload.OrderID; id != nil && *id != e.AggregateID {
				return l.errorAt(at, fmt.Sprintf("the fixture %s.json has aggregateId %q and payload.orderId %q: they must be equal", name, e.AggregateID, *id))
			}
			l.Fixtures[name] = Fixture{Name: name, Body: body, Envelope: e}
		}
	}
	return nil
}

func (c *Catalogue) fixture(name string) ([]byte, error) {
	for _, m := range c.messages {
		b, err := source.Read(m, name+".json")
		if !errors.Is(err, fs.ErrNotExist) {
			return b, err
		}
	}
	return nil, fs.ErrNotExist
}

// FixtureNames lists the fixtures that a scenario can name.
func (c *Catalogue) FixtureNames() []string {
	var files []string
	for _, m := range c.messages {
		found, _ := fs.Glob(m, "*.json") // the pattern is valid
		files = append(files, found...)
	}
	return stems(files)
}

// messageLists returns the scenario's lists of fixture names, keyed by path.
func (sc *Scenario) messageLists() map[string][]string {
	lists := map[string][]string{"$.messages": sc.Messages, "$.producer.messages": sc.Producer.Messages}
	for i, s := range sc.Steps {
		lists[fmt.Sprintf("$.steps[%d].producer.messages", i)] = s.Producer.Messages
	}
	return lists
}

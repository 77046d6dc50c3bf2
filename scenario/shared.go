package scenario

import (
	"slices"
	"strings"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/scenario/source"
)

// Any is the folder of the shared files, which serve several brokers.
const Any = "any"

// brokersKey limits a shared scenario to some brokers.
const brokersKey = "brokers"

// In a shared file, an assertion's name may hold these placeholders for the broker's own terms.
const (
	leftLabel = "<left>"
	sentLabel = "<sent>"
)

// sharedFile is a scenario or an expected file in the folder Any.
type sharedFile struct {
	source.Mistakes
	root    source.Node
	entries []source.Entry // the common entries and the sections
	known   []string       // all brokers
	served  []string       // the brokers that may have a section
}

// parseShared parses a file that serves all known brokers.
func parseShared(f source.File, known []string) (*sharedFile, error) {
	f.Text = strings.TrimSuffix(f.Text, "\n") + "\n" // the last entry may move up
	root, err := f.Parse()
	if err != nil {
		return nil, err
	}
	if len(root.Entries) == 0 {
		return nil, f.ErrorAt(root.Place, "expected a mapping with at least one entry")
	}
	return &sharedFile{source.Mistakes{File: f}, root, slices.Clone(root.Entries), known, known}, nil
}

// parseSharedScenario is parseShared for a file that may have the key brokers.
func parseSharedScenario(f source.File, known []string) (*sharedFile, error) {
	s, err := parseShared(f, known)
	if err != nil || s.root.Get(brokersKey) == nil {
		return s, err
	}
	list := s.root.Get(brokersKey)
	if len(list.Items) == 0 {
		s.At(list.Place, "brokers must be a list such as [%s]", strings.Join(known, ", "))
	}
	s.entries = slices.DeleteFunc(s.entries, func(e source.Entry) bool { return e.Key == brokersKey })
	s.served = nil
	for _, item := range list.Items {
		s.OneOf(item.Place, "broker", item.Text, known)
		s.served = append(s.served, item.Text)
	}
	return s, s.Err()
}

// part returns the common entries, replaced or extended by the entries of the broker's sections.
// The file is empty if no entry applies to the broker.
func (s *sharedFile) part(d brokers.Driver) (source.File, error) {
	var common, own []source.Entry
	for _, e := range s.entries {
		if !s.isSection(e) {
			common = append(common, e)
		} else if slices.Contains(s.sectionBrokers(e), d.Name()) {
			own = append(own, e.Value.Entries...)
		}
	}
	entries := s.named(common, d)
	for _, e := range s.named(own, d) {
		if i := entryIndex(entries, e.Key); i >= 0 {
			entries[i] = e
		} else {
			entries = append(entries, e)
		}
	}
	if err := s.Err(); err != nil || len(entries) == 0 {
		return source.File{}, err
	}
	return s.File.Part(d.Name(), s.root, entries)
}

// isSection reports whether the entry is meant as a section, even if a broker's name is misspelled.
func (s *sharedFile) isSection(e source.Entry) bool {
	namesBrokers := strings.Contains(e.Key, ",") || source.Similar(e.Key, s.known) != nil
	isAssertion := e.Value.Get("want") != nil
	return namesBrokers && !isAssertion
}

// sectionBrokers checks a section and returns its brokers.
func (s *sharedFile) sectionBrokers(e source.Entry) []string {
	if e.Value.Kind != source.Map {
		s.At(e.Place, "a section must have indented entries, not %s", e.Value.Kind)
	}
	var names []string
	for name := range strings.SplitSeq(e.Key, ",") {
		name = strings.TrimSpace(name)
		s.OneOf(e.Place, "broker", name, s.known)
		if slices.Contains(s.known, name) && !slices.Contains(s.served, name) {
			s.At(e.Place, "the lab does not run on %s: add %[1]s to the scenario's brokers", name)
		}
		names = append(names, name)
	}
	return names
}

// named fills the placeholders in the entries' names, and rejects a repeated name.
func (s *sharedFile) named(entries []source.Entry, d brokers.Driver) []source.Entry {
	terms := strings.NewReplacer(leftLabel, d.LeftWord(), sentLabel, d.SentWord())
	var out []source.Entry
	for _, e := range entries {
		e.Key = terms.Replace(e.Key)
		if i := entryIndex(out, e.Key); i >= 0 {
			s.At(e.Place, "line %d already sets %q for %s", out[i].Line, e.Key, d.Name())
		}
		out = append(out, e)
	}
	return out
}

func entryIndex(entries []source.Entry, key string) int {
	return slices.IndexFunc(entries, func(e source.Entry) bool { return e.Key == key })
}

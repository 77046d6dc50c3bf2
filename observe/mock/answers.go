package mock

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/textfile"
)

// The limits of a service's mappings.
const (
	mostFile     = 16 << 20 // bytes
	mostBodies   = 16 * mostFile
	mostMappings = 10_000
)

// Mappings are the answers of a service, from WireMock's files. The first that matches a request counts.
type Mappings struct {
	all  []mapping
	size int // of all bodies
}

// Answers reads the service's file or folder, which has either the body of all answers or mappings.
func (s Service) Answers() (body []byte, _ *Mappings, err error) {
	if s.File == "" {
		return []byte("{}"), nil, nil
	}
	m := new(Mappings)
	if isFolder(s.File) {
		err = m.addFolder(s.File)
	} else if body, err = textfile.ReadBytes(s.File, mostFile); err != nil || !hasMappings(textfile.Of(s.File, body)) {
		return body, nil, err
	} else {
		err = m.addFile(s.File, filepath.Dir(s.File))
	}
	slices.Reverse(m.all) // as in WireMock, the latest wins among equals
	slices.SortStableFunc(m.all, func(a, b mapping) int { return cmp.Compare(a.priority, b.priority) })
	return nil, m, err
}

func isFolder(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

var mappingKey = lazy.Regexp(`\b(mappings["'”]?\s*:\s*\[|request["'”]?\s*:\s*\{)`)

// hasMappings also recognizes a damaged file, which must not pass for a body.
func hasMappings(f textfile.File) bool {
	values, err := f.WithoutComments().Values()
	if err != nil || len(values) == 0 {
		return mappingKey().Match(f.Data)
	}
	selects := func(v textfile.Value) bool { return v.Key == "method" || strings.HasPrefix(v.Key, "url") }
	return slices.ContainsFunc(itemsOf(values[0]), func(item textfile.Value) bool {
		return item.Get("response").Raw != nil && slices.ContainsFunc(item.Get("request").Children(), selects)
	})
}

func itemsOf(v textfile.Value) []textfile.Value {
	if list := v.Get("mappings"); list.Is('[') {
		return list.Children()
	}
	if v.Is('[') {
		return v.Children()
	}
	return []textfile.Value{v}
}

// addFolder takes WireMock's root folder, or the folder of the mappings.
func (m *Mappings) addFolder(folder string) error {
	if below := filepath.Join(folder, "mappings"); isFolder(below) {
		folder = below
	}
	return fs.WalkDir(os.DirFS(folder), ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return fmt.Errorf("read %s: %w", folder, err)
		case entry.Name() == bodiesFolder:
			return fs.SkipDir
		case entry.IsDir(), filepath.Ext(name) != ".json", strings.HasPrefix(entry.Name(), "."):
			return nil
		}
		return m.addFile(filepath.Join(folder, name), folder)
	})
}

// bodiesFolder lies in the folder of the mappings, or beside it.
const bodiesFolder = "__files"

func (m *Mappings) addFile(path, folder string) error {
	f, err := textfile.Read(path, mostFile)
	if err != nil {
		return err
	}
	bodies := filepath.Join(folder, bodiesFolder)
	if !isFolder(bodies) {
		bodies = filepath.Join(folder, "..", bodiesFolder)
	}
	return m.add(f, bodies)
}

func (m *Mappings) add(f textfile.File, bodies string) error {
	values, err := f.WithoutComments().Values()
	for _, v := range values {
		for _, item := range itemsOf(v) {
			if len(m.all) == mostMappings {
				return item.Errorf("a mock may have at most %d mappings", mostMappings)
			}
			parsed, err := parseMapping(item, bodies)
			if err != nil {
				return err
			}
			m.size += len(parsed.body)
			if m.size > mostBodies {
				return item.Errorf("the bodies of a mock may have at most %d bytes in all", mostBodies)
			}
			m.all = append(m.all, parsed)
		}
	}
	return err
}

// Miss is a request for which the user has given no answer.
type Miss struct {
	Service, Method, Path string
	File                  string // has the other mappings. If it is empty, the request got {} instead of a 404
	Unsupported           string // says why mqlab cannot serve the mapping that the file has for it
}

var idInPath = lazy.Regexp(`^\d+$|\d.*\d.*\d`)

// Mapping returns a mapping to fill in. It matches any ID in the path.
func (m Miss) Mapping() string {
	key, parts := "urlPath", strings.Split(m.Path, "/")
	for i, part := range parts {
		if idInPath().MatchString(part) {
			key, parts[i] = "urlPathTemplate", fmt.Sprintf("{id%d}", i)
		}
	}
	path, _ := json.Marshal(strings.Join(parts, "/")) // a string always encodes
	return fmt.Sprintf(`{"request": {"method": %q, %q: %s}, "response": {"status": 200, "jsonBody": {}}}`, m.Method, key, path)
}

// answer returns the response to a request without a fault, and the time that it takes.
func (s *Server) answer(req *http.Request) (*http.Response, time.Duration) {
	miss := Miss{Service: s.String(), Method: req.Method, Path: req.URL.EscapedPath(), File: s.File}
	if s.Mappings == nil {
		if s.File == "" {
			s.miss(miss)
		}
		return answerOf(req, http.StatusOK, s.Answer), 0
	}
	if i := slices.IndexFunc(s.Mappings.all, func(m mapping) bool { return m.matches(req) }); i >= 0 {
		m := &s.Mappings.all[i]
		if m.unsupported == nil {
			return m.response(req), m.delay
		}
		miss.Unsupported = m.unsupported.Error()
	}
	s.miss(miss)
	return answerOf(req, http.StatusNotFound, []byte(`{"error": "mqlab has no mapping for this request"}`)), 0
}

func (s *Server) miss(m Miss) {
	if s.Missed != nil {
		s.Missed(m)
	}
}

// Paths returns the absolute paths that Answers may read, beginning with the service's file, or nil if that is missing.
func (s Service) Paths() []string {
	file, err := filepath.Abs(s.File)
	if _, missing := os.Stat(s.File); err != nil || missing != nil {
		return nil
	}
	dir := filepath.Dir(file)
	paths := []string{file, filepath.Join(dir, bodiesFolder), filepath.Join(filepath.Dir(dir), bodiesFolder)}
	return slices.DeleteFunc(paths, func(path string) bool { return path != file && !isFolder(path) })
}

package store

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/textfile"
	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/sandbox/store/sqlitecopy"
	"github.com/mqlab/mqlab/scenario"
)

// largestFile bounds the bytes that are read of a file.
const largestFile = 8 << 20

var (
	sqliteSuffix = lazy.Regexp(`-(journal|wal|shm|mj\w+)$`)
	noData       = lazy.Regexp(`^/(dev|proc|sys)/|(^|/)(__pycache__|node_modules|hsperfdata_[^/]*)/`)
)

// files reads the files that the program has changed.
type files struct {
	view     confine.View
	mentions func(string) bool
	known    map[string]*file
	order    []*file
}

// file is a file as it was last read.
type file struct {
	path, family     string
	named, mentioned bool // its path, or a write to it, has the number of a message
	ignored, seen    bool
	stamp            sqlitecopy.Stamp
	rows             []Row
	lines            map[string]Row // so that a line is decoded only once
	err              error

	older int64  // the bytes at the beginning of a large file that are not read again
	seam  string // the last of those bytes
}

// note takes the changed files, and returns the SQLite databases among them.
func (s *files) note(written map[string]bool) (databases []string) {
	for _, path := range slices.Sorted(maps.Keys(written)) {
		if database := sqliteSuffix().ReplaceAllString(path, ""); sqlitecopy.IsSQLite(s.view.Path(database)) {
			databases = append(databases, database)
			s.order = slices.DeleteFunc(s.order, func(f *file) bool { return f.path == database || f.path == database+"-journal" }) // seen while empty
		} else if !noData().MatchString(path) {
			f := s.add(path)
			f.mentioned, f.stamp = f.mentioned || written[path], sqlitecopy.Stamp{}
		}
	}
	return databases
}

func (s *files) add(path string) *file {
	if s.known[path] == nil {
		s.known[path] = &file{path: path, family: general(path), named: s.mentions(path)}
		s.order = append(s.order, s.known[path])
	}
	return s.known[path]
}

func (s *files) read() (r result) {
	all, failed := families{}, map[string]bool{}
	for i := 0; i < len(s.order); i++ { // a folder adds files
		f := s.order[i]
		if stamp := sqlitecopy.StampOf(s.view.Path(f.path)); !f.stamp.Holds(stamp) {
			f.stamp, f.rows = stamp, nil
			f.err = s.refresh(f)
		}
		if f.err != nil && !failed[f.family] {
			failed[f.family] = true
			r.fail(f.family, fmt.Errorf("read the file: %w", f.err))
		} else if f.err == nil && !f.ignored {
			all.add(scenario.ProbeFile, f.family, f.older > 0, f.rows)
		}
	}
	r.tables = all.tables()
	return r
}

func (s *files) refresh(f *file) error {
	info := f.stamp.Info
	if info == nil {
		f.older = 0
		return nil
	}
	if f.ignored = !info.Mode().IsRegular(); !f.ignored {
		return f.read(s.view.Path(f.path), info.Size())
	}
	if info.IsDir() && f.named {
		f.ignored, f.rows = false, []Row{newRow(f.path, "path", f.path)}
		entries, err := os.ReadDir(s.view.Path(f.path)) // the program may have filled the folder under another name
		for _, e := range entries {
			s.add(filepath.Join(f.path, e.Name()))
		}
		return err
	}
	return nil
}

func (f *file) read(at string, size int64) error {
	from := max(0, size-largestFile)
	if f.older > 0 {
		from = f.older - int64(len(f.seam))
	}
	content, err := readPart(at, from, min(size-from, largestFile))
	content, appended := strings.CutPrefix(content, f.seam[:min(int64(len(f.seam)), f.older)])
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return err
	case f.named:
		f.rows = []Row{fileRow(f.path, content)}
	case isBinary(content):
		if f.ignored = true; f.mentioned {
			return errors.New("mqlab does not know its binary format")
		}
	case !appended:
		return errors.New("it is large, and its older lines have changed")
	case size-from > largestFile || f.seen && f.older == 0 && from > 0:
		return errTooMany
	default:
		f.parse(content, from)
	}
	return nil
}

// parse makes the rows. Of a file that has many lines at first, only the later lines count.
func (f *file) parse(content string, from int64) {
	const seam = 4096 // bytes
	text, value := content, any(content)
	if from == 0 {
		text = string(textfile.Of(f.path, []byte(content)).Data)
		value = decodeDocument(f.path, text)
	}
	if _, isText := value.(string); !isText {
		f.rows = documentRows(f.path, value)
	} else if !f.seen && (from > 0 || strings.Count(content, "\n") > largeTable) {
		end := strings.LastIndexByte(content, '\n') + 1
		f.older, f.seam = from+int64(end), strings.Clone(content[max(0, end-seam):end])
	} else {
		f.rows, f.lines = lineRows(text, f.lines)
	}
	f.seen = true
}

func readPart(path string, from, size int64) (string, error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close() //nolint:errcheck // read-only
	data, err := io.ReadAll(io.NewSectionReader(f, from, max(0, size)))
	return string(data), err
}

func isBinary(content string) bool { return strings.ContainsAny(content, "\x00\x01\x02\x03\x04\x05") }

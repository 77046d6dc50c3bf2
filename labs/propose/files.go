package propose

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/store/sqlitecopy"
)

// files searches the files that the program has written.
func (s *search) files(ctx context.Context) {
	seen := map[string]bool{}
	for _, l := range s.Leads {
		path := moment.Moment{Target: l.Target}.Database()
		if slices.Contains([]string{moment.Send, moment.Publish, moment.Push}, l.Verb) || seen[path] {
			continue
		}
		if seen[path] = true; sqlitecopy.IsSQLite(path) {
			s.tables(ctx, store{kind: labs.ProbeSQLite, address: path, name: path})
			continue
		}
		for _, p := range s.probesOf(ctx, l.Target) {
			if !seen[p[0]+":"+p[1]] {
				seen[p[0]+":"+p[1]] = true
				about := map[string]string{"dir": "the names of the files in ", "file": "the lines of "}[p[0]] + p[1]
				c := candidate{Proposal: Proposal{About: about}, name: p[1]}
				_ = s.try(ctx, store{address: p[0]}, p[1], c) // a guessed path may be a folder, or gone
			}
		}
	}
}

// probesOf returns the kinds and the paths of the probes that may show a written file.
func (s *search) probesOf(ctx context.Context, path string) (probes [][2]string) {
	dir, pattern := filepath.Dir(path), filepath.Join(filepath.Dir(path), "*"+filepath.Ext(path))
	info, err := os.Stat(path)
	switch named := s.matcher.Find([]byte(path)) != nil; {
	case named && err != nil: // the final name is another lead
		return nil
	case named:
		return [][2]string{{"dir", s.patternOf(path, "/")}}
	case err == nil && !info.Mode().IsRegular():
		return nil
	case err == nil:
		rows, _ := read(ctx, "file: "+path, "") // without rows, the neighbours are tried
		if len(s.matcher.Count(rows)) == len(s.Numbers) {
			return [][2]string{{"file", path}}
		}
		return [][2]string{{"file", pattern}}
	}
	// The program has renamed the file. The new name mentions no message, or is another lead.
	entries, _ := os.ReadDir(dir) // a folder that is gone has no files
	kinds := map[string][]string{}
	for _, e := range entries[:min(len(entries), mostPlaces)] {
		if name := filepath.Join(dir, e.Name()); e.Type().IsRegular() && s.matcher.Find([]byte(name)) == nil {
			kinds[filepath.Ext(name)] = append(kinds[filepath.Ext(name)], name)
		}
	}
	for ext, names := range kinds {
		if len(names) >= len(s.Numbers) {
			names = []string{filepath.Join(dir, "*"+ext)}
		}
		for _, name := range names {
			probes = append(probes, [2]string{"file", name})
		}
	}
	slices.SortFunc(probes, func(a, b [2]string) int { return strings.Compare(a[1], b[1]) })
	return probes
}

// patternOf replaces the parts of a path or a key that differ from message to message with *.
func (s *search) patternOf(name, separator string) string {
	parts := strings.Split(name, separator)
	for i, part := range parts {
		if s.matcher.Find([]byte(part)) == nil {
			continue
		}
		general := strings.ReplaceAll(moment.General(part), "#", "*")
		parts[i] = general[:strings.Index(general, "*")] + general[strings.LastIndex(general, "*"):]
	}
	return strings.Join(parts, separator)
}

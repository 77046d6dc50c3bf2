package sourcelines

import (
	"context"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/labs/history"
)

const (
	around      = 3       // lines of code on each side
	longestLine = 240     // bytes
	largestFile = 4 << 20 // bytes
	mostFiles   = 200_000 // that a search visits
)

// Tree finds source files. A stack may name a file by its package, or by its path in a container or on a build server.
type Tree struct {
	Dir   string   // the working directory; the files below it get relative names
	Roots []string // further folders to search
	// Foreign is set if the stacks come from a container, whose paths mean nothing here.
	Foreign bool
	Hide    func(string) string // replaces secrets

	byName map[string][]string
}

// Quote gives each frame its file in the tree, and the code around its line.
func (t *Tree) Quote(ctx context.Context, sites []history.Site) {
	for _, site := range sites {
		for i, f := range site.Frames {
			if f.Line > 0 {
				site.Frames[i] = t.quote(f, t.find(ctx, f.File))
			}
		}
	}
}

func (t *Tree) quote(f moment.Frame, file string) moment.Frame {
	lines := readLines(file)
	if f.Line > len(lines) {
		return f
	}
	quoted := moment.Frame{File: file, Line: f.Line, Function: f.Function, First: max(1, f.Line-around)}
	quoted.Code = t.excerpt(lines[:min(len(lines), f.Line+around)], quoted.First-1)
	if f.Code != nil && f.Text() != quoted.Text() { // the container has another version
		return f
	}
	if relative, err := filepath.Rel(t.Dir, file); err == nil && filepath.IsLocal(relative) {
		quoted.File = relative
	}
	return quoted
}

// excerpt returns the lines from an index on, without their secrets and cut to a readable length.
func (t *Tree) excerpt(lines []string, from int) (code []string) {
	const longestCall = 20 // lines; a call that takes a password may begin above the excerpt
	start := max(0, from-longestCall)
	for _, line := range hideSecrets(lines[start:], t.Hide)[from-start:] {
		line = strings.TrimRight(strings.ReplaceAll(line, "\t", "    "), " \r")
		if len(line) > longestLine {
			line = line[:longestLine] + "…"
		}
		code = append(code, strings.ToValidUTF8(line, ""))
	}
	return code
}

func readLines(file string) []string {
	if info, err := os.Stat(file); err != nil || !info.Mode().IsRegular() || info.Size() > largestFile {
		return nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil
	}
	return strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")
}

// find returns the path of a file on this machine, or "".
func (t *Tree) find(ctx context.Context, file string) string {
	if _, err := os.Stat(file); err == nil && filepath.IsAbs(file) && !t.Foreign {
		return file
	}
	if t.byName == nil {
		t.byName = map[string][]string{}
		for _, root := range append([]string{t.Dir}, t.Roots...) {
			t.index(ctx, root)
		}
	}
	return closest(file, t.byName[filepath.Base(file)])
}

func (t *Tree) index(ctx context.Context, root string) {
	if !filepath.IsAbs(root) {
		root = filepath.Join(t.Dir, root)
	}
	visited, foreign := 0, []string{"node_modules", "site-packages", "vendor", "target"}
	_ = filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error { // the function returns no error
		visited++
		switch name := filepath.Base(path); {
		case visited > mostFiles, ctx.Err() != nil, root == "/":
			return fs.SkipAll
		case err != nil, path == root:
		case entry.IsDir() && (name[0] == '.' || slices.Contains(foreign, name)):
			return fs.SkipDir
		case entry.Type().IsRegular() && !slices.Contains(t.byName[name], path):
			t.byName[name] = append(t.byName[name], path)
		}
		return nil
	})
}

// closest returns the only candidate that shares the longest end with a path, or "". A relative path must match whole.
func closest(file string, candidates []string) string {
	for end := strings.TrimPrefix(file, "/"); end != ""; _, end, _ = strings.Cut(end, "/") {
		found := slices.DeleteFunc(slices.Clone(candidates), func(c string) bool { return !strings.HasSuffix(c, "/"+end) })
		if len(found) == 1 {
			return found[0]
		}
		if len(found) > 1 || !filepath.IsAbs(file) {
			break
		}
	}
	return ""
}

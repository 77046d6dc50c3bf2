package probe

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/textfile"
	"github.com/mqlab/mqlab/scenario"
)

// expand returns the path if it exists, and else the paths that match it as a pattern. Like a
// shell's pattern, the pattern leaves hidden files out.
func expand(ctx context.Context, pattern string) (paths []string, err error) {
	if _, err := os.Stat(viewOf(ctx).Path(pattern)); !errors.Is(err, fs.ErrNotExist) {
		return []string{pattern}, err
	}
	matches := viewOf(ctx).Glob(pattern) // a wrong pattern is the name of a missing file
	for _, path := range matches {
		if !hidden(path) || hidden(pattern) {
			paths = append(paths, path)
		}
	}
	if paths == nil {
		return nil, fmt.Errorf("%w: there is no %s", ErrNothingYet, pattern)
	}
	return paths, nil
}

func hidden(path string) bool { return strings.HasPrefix(filepath.Base(path), ".") }

// lastNumber splits a line such as `order-7: 2` before its total.
var lastNumber = lazy.Regexp(`^(.*[\s,;:=])"?(-?\d+(?:\.\d+)?)[\s",;}\]]*$`)

// readLines returns the lines of the files. With times, the last number of each line is its total.
func readLines(ctx context.Context, p scenario.Probe) (rows []string, err error) {
	paths, err := expand(ctx, p.Target)
	if err != nil {
		return nil, err
	}
	for _, path := range paths {
		text, err := contentOf(ctx, path)
		if err != nil {
			return nil, err
		}
		rows = append(rows, strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' })...)
	}
	_, amount := scenario.CutTimes(p.Query)
	if amount == "" {
		return rows, nil
	}
	var counted []string
	for _, line := range rows {
		if m := lastNumber().FindStringSubmatch(line); m != nil { // a heading has no total
			more, err := repeated(m[1], m[2], amount)
			if err != nil {
				return nil, err
			}
			counted = append(counted, more...)
		}
	}
	return counted, nil
}

// contentOf returns the text of a regular file. A file that the program has just removed is empty.
func contentOf(ctx context.Context, path string) (string, error) {
	if info, err := os.Stat(viewOf(ctx).Path(path)); err == nil && !info.Mode().IsRegular() {
		return "", fmt.Errorf("%s is no regular file; for a folder, write dir: %[1]s or file: %[1]s/*", path)
	}
	f, err := textfile.Read(viewOf(ctx).Path(path), textfile.Large)
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	return string(f.Data), err
}

// readNames returns the paths of the files below a folder, without hidden files. With times, the
// content of each file is its total.
func readNames(ctx context.Context, p scenario.Probe) (rows []string, err error) {
	roots, err := expand(ctx, p.Target)
	if err != nil {
		return nil, err
	}
	_, amount := scenario.CutTimes(p.Query)
	for _, root := range roots {
		paths, err := filesBelow(ctx, root)
		if err != nil {
			return nil, err
		}
		for _, path := range paths {
			more, err := countFile(ctx, path, amount)
			if err != nil {
				return nil, fmt.Errorf("read %s: %w", path, err)
			}
			rows = append(rows, more...)
		}
	}
	return rows, nil
}

func countFile(ctx context.Context, path, amount string) ([]string, error) {
	if amount == "" {
		return []string{path}, nil
	}
	total, err := contentOf(ctx, path)
	if err != nil || total == "" { // a crash may leave an empty file
		return nil, err
	}
	return repeated(path, total, amount)
}

func filesBelow(ctx context.Context, name string) (paths []string, err error) {
	root := viewOf(ctx).Path(name)
	if info, err := os.Stat(root); err == nil && info.IsDir() {
		root += string(filepath.Separator) // follows a symbolic link
	}
	err = filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
		switch {
		case errors.Is(err, fs.ErrNotExist): // the program has just removed the folder
		case err != nil:
			return err
		case path != root && hidden(path) && e.IsDir():
			return fs.SkipDir
		case e.IsDir():
		case path == root:
			paths = append(paths, name)
		case !hidden(path):
			below, _ := filepath.Rel(root, path) // the walk began there
			paths = append(paths, filepath.Join(name, below))
		}
		return ctx.Err()
	})
	return paths, err
}

package files

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/internal/tempdir"
	"github.com/mqlab/mqlab/sandbox/folder"
)

// largestCopy bounds the bytes of a working folder that is copied.
const largestCopy = 1 << 30

func (f *Files) temporary() string { return filepath.Join(f.dir, "tmp") }

func (f *Files) copyWorkingFolder(ctx context.Context) (folder.Pairs, error) {
	sizes, err := f.measure(ctx)
	f.ReadOnly = tooLarge(sizes)
	dir := f.View().Dir
	if err = cmp.Or(err, tempdir.Remove(f.temporary()), os.Mkdir(f.temporary(), 0o700), os.MkdirAll(dir, 0o700)); err != nil {
		return nil, err
	}
	if err := cmp.Or(f.account.Give(f.temporary()), f.account.Give(filepath.Dir(dir))); err != nil {
		return nil, err
	}
	return folder.Mirror(ctx, f.working, dir, f.pairs, f.linked)
}

// measure returns the bytes that a copy of each entry of the working folder would take, up to a little over largestCopy.
func (f *Files) measure(ctx context.Context) (map[string]int64, error) {
	entries, err := os.ReadDir(f.working)
	if err != nil {
		return nil, fmt.Errorf("copy the working folder: %w", err)
	}
	sizes := map[string]int64{}
	for _, entry := range entries {
		_ = filepath.WalkDir(filepath.Join(f.working, entry.Name()), func(path string, e fs.DirEntry, err error) error { // fails only with ctx
			if err != nil || e.IsDir() && f.onlyRead(path) {
				return fs.SkipDir
			}
			if info, err := e.Info(); err == nil {
				sizes[entry.Name()] += info.Size()
			}
			if sizes[entry.Name()] > largestCopy {
				return fs.SkipAll
			}
			return ctx.Err()
		})
	}
	return sizes, ctx.Err()
}

// caches are the folders in which tools keep their downloads and builds. CI jobs put them into the working folder.
var caches = []string{".cache", ".m2", ".gradle", ".npm", ".yarn", ".pnpm-store", ".cargo", ".go", ".nuget", ".tox"}

// tooLarge returns the entries that must stay out of a copy so that it fits: all caches, and then the largest.
func tooLarge(sizes map[string]int64) (names []string) {
	var total int64
	for _, size := range sizes {
		total += size
	}
	if total <= largestCopy {
		return nil
	}
	for _, name := range caches {
		if size, found := sizes[name]; found {
			names, total = append(names, name), total-size
		}
	}
	largestFirst := func(a, b string) int { return cmp.Or(cmp.Compare(sizes[b], sizes[a]), cmp.Compare(a, b)) }
	for _, name := range slices.SortedFunc(maps.Keys(sizes), largestFirst) {
		if total > largestCopy && !slices.Contains(names, name) {
			names, total = append(names, name), total-sizes[name]
		}
	}
	return names
}

// linked reports whether a path stays out of the copy, which then has a symbolic link to it.
func (f *Files) linked(path string) bool {
	return f.onlyRead(path) || filepath.Dir(path) == f.working && slices.Contains(f.ReadOnly, filepath.Base(path))
}

// onlyRead reports whether a path needs no copy: it is large and only read, or the user cannot read it.
func (f *Files) onlyRead(path string) bool {
	if path == f.working {
		return false
	}
	isLibrary := slices.Contains([]string{".git", "node_modules", ".venv", "venv"}, filepath.Base(path))
	return isLibrary || path == filepath.Dir(f.dir) || errors.Is(unix.Access(path, unix.R_OK), fs.ErrPermission)
}

// Adapt points the arguments and the variables of a command to the copy, if the files are one.
func (f *Files) Adapt(command, env []string) (_, _ []string) {
	if f.overlay != nil {
		return command, env
	}
	view := f.View()
	names := regexp.QuoteMeta(f.working)
	if typed, err := os.Getwd(); err == nil { // may lead through a symbolic link
		names += "|" + regexp.QuoteMeta(typed)
	}
	mention := regexp.MustCompile(`(^|[^\w.-])(?:` + names + `)($|[^\w.-])`)
	move := func(words []string) (moved []string) {
		for _, word := range words {
			moved = append(moved, mention.ReplaceAllString(word, "${1}"+strings.ReplaceAll(view.Dir, "$", "$$")+"${2}"))
		}
		return moved
	}
	env, java := move(env), "JAVA_TOOL_OPTIONS="
	if i := slices.IndexFunc(env, func(variable string) bool { return strings.HasPrefix(variable, java) }); i >= 0 {
		java = env[i]
	}
	env = append(env, "PWD="+view.Dir, "TMPDIR="+f.temporary(), java+" -Djava.io.tmpdir='"+f.temporary()+"'")
	return move(command), (&exec.Cmd{Env: env}).Environ()
}

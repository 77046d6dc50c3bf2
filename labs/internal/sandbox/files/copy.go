package files

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/internal/tempdir"
	"github.com/mqlab/mqlab/labs/internal/sandbox/folder"
)

// largestCopy bounds the bytes of a working folder that is copied.
const largestCopy = 1 << 30

func (f *Files) temporary() string { return filepath.Join(f.dir, "tmp") }

func (f *Files) copyWorkingFolder(ctx context.Context) (folder.Pairs, error) {
	var size int64
	err := filepath.WalkDir(f.working, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() && f.linked(path) {
			return fs.SkipDir
		}
		if info, err := e.Info(); err == nil {
			size += info.Size()
		}
		if size > largestCopy {
			return fmt.Errorf("%s has more than 1 GB, which is too much for a copy, and there is no overlay: %w", f.working, f.NoOverlay)
		}
		return ctx.Err()
	})
	dir := f.View().Dir
	if err = cmp.Or(err, tempdir.Remove(f.temporary()), os.Mkdir(f.temporary(), 0o700), os.MkdirAll(dir, 0o700)); err != nil {
		return nil, err
	}
	return folder.Mirror(ctx, f.working, dir, f.pairs, f.linked)
}

// linked reports whether a path stays out of the copy: it is large and only read, or the user cannot read it.
func (f *Files) linked(path string) bool {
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

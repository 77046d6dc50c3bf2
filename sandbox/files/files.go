// Package files gives a sandbox its own files. With an overlay, programs see the whole machine, and their writes go to
// a private folder. Without one, they run in a copy of the working folder, and may write nowhere else.
package files

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/internal/tempdir"
	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/sandbox/folder"
	"github.com/mqlab/mqlab/sandbox/project"
	"github.com/mqlab/mqlab/sandbox/store"
)

// EnvMode is the variable whose value "copy" rules out an overlay.
const EnvMode = "MQLAB_SANDBOX_FILES"

// Files is the file system of a sandbox, or a snapshot of it.
type Files struct {
	// NoOverlay is why the files are a copy, or nil.
	NoOverlay error
	// ReadOnly names the entries of the working folder for which a copy has no room. Programs see the originals.
	ReadOnly []string

	working string           // the user's folder
	account *confine.Account // of the program in a container, or nil
	dir     string
	remove  func() error
	overlay *overlay // nil for a copy
	mirrors store.Mirrors
	pairs   folder.Pairs // from the latest Restore
}

// Open returns the user's files as they are now. The caller must call Close.
func Open(ctx context.Context) (*Files, error) {
	f, err := tryOverlay(ctx)
	if err != nil || f.NoOverlay == nil {
		return f, err
	}
	if f.working == "/" {
		return nil, errors.Join(fmt.Errorf("there is no overlay (%w), and the working folder / cannot be copied; choose another", f.NoOverlay), f.Close())
	}
	if err := f.Restore(ctx, nil); err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return f, nil
}

// CheckOverlay returns why Open would make a copy, or nil.
func CheckOverlay(ctx context.Context) error {
	f, err := tryOverlay(ctx)
	if err != nil {
		return err
	}
	return errors.Join(f.NoOverlay, f.Close())
}

func tryOverlay(ctx context.Context) (f *Files, err error) {
	f = &Files{NoOverlay: errors.New(EnvMode + " is copy")}
	if f.working, err = syscall.Getwd(); err != nil {
		return nil, fmt.Errorf("find the working directory: %w", err)
	}
	if err := f.makeFolder(); err != nil {
		return nil, err
	}
	if in := project.InsideOf(ctx); in != nil {
		f.account = in.Account
	}
	switch {
	case os.Getenv(EnvMode) == "copy":
	case f.account != nil:
		f.overlay, f.NoOverlay = newRoot(ctx, f.dir)
	default:
		f.overlay, f.NoOverlay = newOverlay(ctx, f.dir, f.working)
	}
	return f, nil
}

func (f *Files) makeFolder() (err error) {
	if f.dir, f.remove, err = tempdir.New(); err != nil {
		return fmt.Errorf("create a folder for the sandbox's files: %w", err)
	}
	f.dir = confine.View{Dir: f.working}.Resolve(f.dir)
	return nil
}

// Clone returns independent files with the same content. No program may be writing.
func (f *Files) Clone(ctx context.Context) (*Files, error) {
	c := &Files{NoOverlay: f.NoOverlay, working: f.working, account: f.account}
	if f.overlay != nil {
		c.overlay = &overlay{layers: f.overlay.layers, newRoot: f.overlay.newRoot}
	}
	if err := c.makeFolder(); err != nil {
		return nil, err
	}
	if err := c.Restore(ctx, f); err != nil {
		return nil, errors.Join(err, c.Close())
	}
	return c, nil
}

// Restore gives the files the content of a clone, or for nil that of the user's files. The view stays the same.
func (f *Files) Restore(ctx context.Context, from *Files) (err error) {
	switch {
	case f.overlay != nil && from == nil:
		f.pairs, err = f.overlay.remount(ctx, f.dir, nil)
	case f.overlay != nil:
		f.pairs, err = f.overlay.remount(ctx, f.dir, from.overlay)
	case from == nil:
		f.pairs, err = f.copyWorkingFolder(ctx)
	default:
		f.pairs, err = folder.Mirror(ctx, from.dir, f.dir, f.pairs, nil)
	}
	return err
}

// View returns the files as programs see them.
func (f *Files) View() confine.View {
	if f.overlay != nil {
		return confine.View{Root: fmt.Sprintf("/proc/self/fd/%d", f.overlay.root.Fd()), Dir: f.working, Account: f.account}
	}
	return confine.View{Dir: filepath.Join(f.dir, "copy", filepath.Base(f.working)), Origin: f.working, Account: f.account}
}

// passing matches the devices and the files that keep nothing. The C library removes a semaphore's file at once.
var passing = lazy.Regexp(`^/dev/(null|zero|full|u?random|tty|ptmx|pts/\w+|shm/sem\.[^/]+)$|^/proc/(self|thread-self|\d+)/(task/\d+/)?\w+$`)

// Passing reports whether a write to a path leaves nothing behind.
func Passing(path string) bool { return passing().MatchString(path) }

// MayWrite reports whether a write to a path without symbolic links stays in the sandbox.
func (f *Files) MayWrite(path string) bool {
	if f.overlay != nil {
		return f.overlay.covers(path) || Passing(path)
	}
	return confine.Within(path, f.View().Dir) || confine.Within(path, f.temporary()) || Passing(path)
}

// Close removes the private files.
func (f *Files) Close() error {
	f.mirrors.Close()
	if f.overlay != nil {
		f.overlay.close()
	}
	return f.remove()
}

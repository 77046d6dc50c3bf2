// Package tempdir creates temporary folders that do not outlast a killed mqlab for long. Each folder has a lock
// file beside it, and a later mqlab removes the folders whose locks are free.
package tempdir

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/mqlab/mqlab/internal/process"
)

// Memory is a temporary directory that even a container with a read-only file system has.
const Memory = "/dev/shm"

const lockSuffix = ".lock"

// relocated is set in a service's container, where $TMPDIR belongs to the program.
var relocated struct {
	parent   string
	uid, gid int
}

// Relocate makes New use another directory, and give each folder to a user. Call it before any folder is created.
func Relocate(parent string, uid, gid int) {
	relocated.parent, relocated.uid, relocated.gid = parent, uid, gid
}

// Parent returns the directory that New uses.
func Parent() string { return cmp.Or(relocated.parent, os.TempDir()) }

// New creates a private folder in the temporary directory. Call remove when the folder is no longer needed: the
// garbage collector releases the lock of a function that was dropped.
func New() (dir string, remove func() error, err error) {
	if dir, remove, err = In(Parent()); err != nil || relocated.parent == "" {
		return dir, remove, err
	}
	if err := os.Chown(dir, relocated.uid, relocated.gid); err != nil {
		return "", nil, errors.Join(err, remove())
	}
	return dir, remove, nil
}

// In is New for another directory.
func In(parent string) (dir string, remove func() error, err error) {
	sweep(parent)
	dir, lock, err := reserve(parent)
	if err == nil {
		err = os.Mkdir(dir, 0o700)
	} else { // without a lock, the folder stays after a SIGKILL
		dir, err = os.MkdirTemp(parent, "mqlab-")
	}
	if err != nil {
		return "", nil, errors.Join(err, lock.Remove())
	}
	return dir, func() error { return errors.Join(Remove(dir), lock.Remove()) }, nil
}

// reserve locks a new name for a folder.
func reserve(parent string) (dir string, lock *process.Lock, err error) {
	home := homeIn(parent)
	_ = os.MkdirAll(home, 0o755) // isOwn notices a failure
	if !isOwn(home) {
		return "", nil, fs.ErrPermission
	}
	_ = os.Chmod(home, 0o755) // despite the umask, because a server or a program may run as another user
	dir = filepath.Join(home, strings.ToLower(rand.Text()[:10]))
	lock, err = process.NewLock(dir+lockSuffix, nil)
	return dir, lock, err
}

// homeIn returns the folder that holds all folders of the user. Older releases kept only servers there.
func homeIn(parent string) string {
	return filepath.Join(parent, fmt.Sprintf("mqlab-servers-%d", os.Getuid()))
}

// isOwn reports whether a folder belongs to the user. Any user can take a name in /tmp.
func isOwn(dir string) bool {
	info, err := os.Lstat(dir)
	return err == nil && info.IsDir() && int(info.Sys().(*syscall.Stat_t).Uid) == os.Geteuid()
}

// Sweep removes the folders whose owners have been killed.
func Sweep() {
	sweep(Parent())
	sweep(Memory)
}

func sweep(parent string) {
	if home := homeIn(parent); isOwn(home) {
		_ = process.Orphans(home, func(lock string) (bool, error) { // the next sweep tries again
			return Remove(strings.TrimSuffix(lock, lockSuffix)) == nil, nil
		})
	}
}

// Remove is os.RemoveAll for a private folder, in which some folders may be closed even to their owner.
func Remove(dir string) error {
	if os.RemoveAll(dir) == nil {
		return nil
	}
	_ = filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error { // the second attempt reports each error
		if err == nil && e.IsDir() {
			_ = os.Chmod(path, 0o700)
		}
		return nil
	})
	return os.RemoveAll(dir)
}

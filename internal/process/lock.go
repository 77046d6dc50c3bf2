// Package process provides operating-system helpers: checking that a file's owner is
// alive, checking that a process is stopped, starting children that die with their
// parent, and finding free ports for servers.
package process

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// Lock is a file that stays locked (flock(2)) until its owner exits, even by a crash.
// Unlike a pid, a lock also works across containers, across hosts that share the folder,
// and after a reboot. Only the lock holder may clean up the resource that the file
// describes. A nil Lock has no file.
type Lock struct {
	path   string
	f      *os.File
	shared bool // a child has inherited the lock
}

// unfinished is the name prefix of partly written files.
const unfinished = ".new-"

// ErrOwned means that a file's owner is still running.
var ErrOwned = errors.New("the owner is still running")

// NewLock creates and locks a file, which appears at path only when complete and locked.
// The path must never be reused.
func NewLock(path string, b []byte) (*Lock, error) {
	f, err := os.CreateTemp(filepath.Dir(path), unfinished+"*")
	if err != nil {
		return nil, err
	}
	l := &Lock{path: path, f: f}
	if err = l.take(); err == nil {
		_, err = f.Write(b)
	}
	if err == nil {
		err = os.Rename(f.Name(), path)
	}
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, ErrOwned) { // Orphans got to the file before it was locked, and removes it
		l.Close() //nolint:errcheck // the file is gone
		return NewLock(path, b)
	}
	if err != nil {
		return nil, errors.Join(err, os.Remove(f.Name()), l.Close())
	}
	return l, nil
}

// TakeLock locks the file of an owner that has exited. The error is ErrOwned if the owner
// is alive and fs.ErrNotExist if the file was removed.
func TakeLock(path string) (*Lock, error) {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	l := &Lock{path: path, f: f}
	if err = l.take(); err == nil {
		_, err = os.Stat(path) // the previous holder may have removed the file
	}
	if err != nil {
		return nil, errors.Join(err, l.Close())
	}
	return l, nil
}

// lockPoll is the pause between two attempts of AwaitLock. A blocking flock(2) could not be cancelled.
const lockPoll = 5 * time.Millisecond

// AwaitLock waits until it has locked the file at path, and creates the file and its folder if
// necessary. If the lock is taken, AwaitLock calls waiting once; waiting may be nil. The file keeps
// its content, and must never be removed. Close releases the lock.
func AwaitLock(ctx context.Context, path string, waiting func()) (*Lock, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, fmt.Errorf("create the folder of a lock: %w", err)
	}
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, fmt.Errorf("open a lock: %w", err)
	}
	l := &Lock{path: path, f: f}
	if err = l.take(); errors.Is(err, ErrOwned) && waiting != nil {
		waiting()
	}
	for errors.Is(err, ErrOwned) {
		select {
		case <-ctx.Done():
			err = fmt.Errorf("wait for the lock %s: %w", path, context.Cause(ctx))
		case <-time.After(lockPoll):
			err = l.take()
		}
	}
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	return l, nil
}

func (l *Lock) take() error {
	err := syscall.Flock(int(l.f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	switch {
	case errors.Is(err, syscall.EWOULDBLOCK):
		return ErrOwned
	case err != nil:
		return fmt.Errorf("lock %s: %w (set MQLAB_STATE to a folder on another file system)", l.path, err)
	}
	return nil
}

// Orphans locks and visits each file in dir whose owner has exited. Orphans removes
// partly written files and files for which visit returns true; the rest stay for the next
// call.
func Orphans(dir string, visit func(path string) (done bool, err error)) error {
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	errs := []error{err}
	for _, e := range entries {
		path := filepath.Join(dir, e.Name())
		if !e.Type().IsRegular() {
			continue
		}
		l, err := TakeLock(path)
		if errors.Is(err, ErrOwned) || errors.Is(err, fs.ErrNotExist) {
			continue
		}
		done := strings.HasPrefix(e.Name(), unfinished)
		if err == nil && !done {
			done, err = visit(path)
		}
		errs = append(errs, err)
		if done {
			errs = append(errs, l.Remove())
		} else {
			errs = append(errs, l.Close())
		}
	}
	return errors.Join(errs...)
}

// Owned reports whether the file's owner is still running.
func Owned(path string) bool {
	l, err := TakeLock(path)
	if err == nil {
		l.Close() //nolint:errcheck // nothing was written
	}
	return errors.Is(err, ErrOwned)
}

// Overwrite writes b at the start of the locked file. The file is never empty in between, so a
// killed owner leaves the old or the new content.
func (l *Lock) Overwrite(b []byte) error {
	_, err := l.f.WriteAt(b, 0)
	return err
}

// File returns the locked file, to pass to a child that must share the lock. Other
// children do not inherit the lock.
func (l *Lock) File() *os.File {
	l.shared = true
	return l.f
}

// Close releases this process's hold on the lock and keeps the file.
func (l *Lock) Close() error {
	if l == nil {
		return nil
	}
	var err error
	if !l.shared { // unlock explicitly: between fork and exec, any child holds the descriptor too
		err = syscall.Flock(int(l.f.Fd()), syscall.LOCK_UN)
	}
	return errors.Join(err, l.f.Close())
}

// Remove deletes the file, if still present, and releases the lock.
func (l *Lock) Remove() error {
	if l == nil {
		return nil
	}
	err := os.Remove(l.path)
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return errors.Join(err, l.Close())
}

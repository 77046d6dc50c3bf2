package process

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// TestLock must not run in parallel: between fork and exec, another test's child would
// hold the shared lock.
func TestLock(t *testing.T) {
	path := filepath.Join(t.TempDir(), "lock")
	l, err := NewLock(path, []byte("text"))
	if err != nil {
		t.Fatal(err)
	}
	if b, err := os.ReadFile(path); string(b) != "text" || err != nil {
		t.Errorf("the file contains %q, %v", b, err)
	}
	if _, err := TakeLock(path); !errors.Is(err, ErrOwned) || !Owned(path) {
		t.Errorf("TakeLock with a live owner: %v", err)
	}
	heir := exec.CommandContext(t.Context(), "cat")
	heir.ExtraFiles = []*os.File{l.File()}
	stranger := exec.CommandContext(t.Context(), "cat")
	for _, c := range []*exec.Cmd{heir, stranger} {
		in, err := c.StdinPipe()
		if err == nil {
			err = c.Start()
		}
		if err != nil {
			t.Fatal(err)
		}
		defer func() { in.Close(); c.Wait() }() //nolint:errcheck // the test kills a child below
	}
	if err := l.Close(); err != nil || !Owned(path) {
		t.Errorf("the child does not hold the lock: %v", err)
	}
	if err := heir.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	heir.Wait() //nolint:errcheck // the process was killed
	l, err = TakeLock(path)
	if err != nil {
		t.Fatalf("TakeLock after the child exited: %v", err)
	}
	if err := l.Remove(); err != nil {
		t.Error(err)
	}
	if _, err := TakeLock(path); !errors.Is(err, fs.ErrNotExist) || Owned(path) {
		t.Errorf("TakeLock of a missing file: %v", err)
	}
}

// Close releases the lock even while a starting child still holds the descriptor.
func TestClose(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "lock")
	l, err := NewLock(path, nil)
	if err != nil {
		t.Fatal(err)
	}
	childs, err := syscall.Dup(int(l.f.Fd()))
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Close(childs) //nolint:errcheck // nothing was written
	if err := l.Close(); err != nil || Owned(path) {
		t.Errorf("the file is still locked: %v", err)
	}
}

func TestOrphans(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := Orphans(filepath.Join(dir, "none"), nil); err != nil {
		t.Errorf("missing folder: %v", err)
	}
	for _, name := range []string{"served", "needed", "owned"} {
		l, err := NewLock(filepath.Join(dir, name), nil)
		if err != nil {
			t.Fatal(err)
		}
		if name == "owned" {
			defer l.Close() //nolint:errcheck // nothing was written
		} else if err := l.Close(); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Mkdir(filepath.Join(dir, "folder"), 0o700); err != nil {
		t.Fatal(err)
	}
	// The owner was killed before renaming the file.
	if err := os.WriteFile(filepath.Join(dir, unfinished+"1"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	no := errors.New("no")
	var seen []string
	err := Orphans(dir, func(path string) (bool, error) {
		seen = append(seen, filepath.Base(path))
		if !Owned(path) {
			t.Errorf("%s is visited without its lock", path)
		}
		return filepath.Base(path) == "served", no
	})
	if !errors.Is(err, no) || len(seen) != 2 || seen[0] != "needed" || seen[1] != "served" {
		t.Errorf("visited %v: %v", seen, err)
	}
	if left, err := os.ReadDir(dir); err != nil || len(left) != 3 {
		t.Errorf("left: %v %v", left, err)
	}
}

func TestAwaitLock(t *testing.T) {
	path := filepath.Join(t.TempDir(), "new", "lock")
	synctest.Test(t, func(t *testing.T) {
		first, err := AwaitLock(t.Context(), path, func() { t.Error("waiting was called for a free lock") })
		if err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte("text"), 0o600); err != nil {
			t.Fatal(err)
		}
		short, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := AwaitLock(short, path, nil); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("a taken lock: %v, want the context's error", err)
		}
		calls, start := 0, time.Now()
		time.AfterFunc(time.Second, func() { first.Close() }) //nolint:errcheck // the next lock shows the release
		second, err := AwaitLock(t.Context(), path, func() { calls++ })
		if waited := time.Since(start); err != nil || calls != 1 || waited < time.Second || !Owned(path) {
			t.Fatalf("after %v and %d calls of waiting: %v; want the lock after 1s and 1 call", waited, calls, err)
		}
		if err := second.Close(); err != nil || Owned(path) {
			t.Errorf("Close did not release the lock: %v", err)
		}
		if b, err := os.ReadFile(path); string(b) != "text" {
			t.Errorf("the file contains %q, want its old content: %v", b, err)
		}
	})
}

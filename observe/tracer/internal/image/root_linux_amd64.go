package image

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"

	"golang.org/x/sys/unix"
)

// incidental matches the JVM's counters for monitoring tools, and Python's bytecode.
var incidental = regexp.MustCompile(`/(hsperfdata_[^/]*|__pycache__)(/|$)`)

// Incidental reports whether a runtime keeps a file for itself, and works the same without it.
func Incidental(path string) bool { return incidental.MatchString(path) }

// Root is the root folder of a sandbox.
type Root struct{ *os.File }

// open follows symbolic links as a process in that root would.
func (r Root) open(path string, flags int) (int, error) {
	how := unix.OpenHow{Flags: uint64(flags | unix.O_CLOEXEC), Resolve: unix.RESOLVE_IN_ROOT}
	if flags&unix.O_CREAT != 0 {
		how.Mode = 0o666
	}
	for {
		own, err := unix.Openat2(int(r.Fd()), path, &how)
		if err == nil {
			return own, nil
		}
		if mountsHaveChanged := errors.Is(err, unix.EAGAIN); !mountsHaveChanged && !errors.Is(err, unix.EINTR) {
			return -1, &os.PathError{Op: "open", Path: path, Err: err}
		}
	}
}

func (r Root) reopen(path string, flags int, position int64) (int, error) {
	if flags&unix.O_APPEND != 0 {
		flags |= unix.O_CREAT
	}
	if flags&unix.O_PATH != 0 {
		flags = unix.O_PATH
	}
	own, err := r.open(path, flags)
	if err == nil {
		_, _ = unix.Seek(own, position, 0) // a device may have no position
	}
	return own, err
}

// Describe returns a text that changes with whatever a process can learn about an input.
func (r Root) Describe(in Input) string {
	flags := unix.O_PATH
	if in.Listed {
		flags = unix.O_DIRECTORY
	}
	own, err := r.open(in.Path, flags)
	if err != nil {
		return err.Error()
	}
	f := os.NewFile(uintptr(own), in.Path)
	defer f.Close()
	if in.Listed {
		names, err := f.Readdirnames(0)
		return fmt.Sprintf("%q %v", slices.Sorted(slices.Values(slices.DeleteFunc(names, isIncidental))), err)
	}
	var s unix.Stat_t
	if err := unix.Fstat(own, &s); err != nil || s.Mode&unix.S_IFMT != unix.S_IFREG {
		return fmt.Sprint(s.Mode, err)
	}
	return fmt.Sprint(s.Mode, s.Size, s.Mtim)
}

func isIncidental(name string) bool { return Incidental("/" + name) }

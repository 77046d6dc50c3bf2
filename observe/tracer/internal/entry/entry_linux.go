// Package entry turns the tracer's child process into the program.
//
// The child runs the tracer's own executable. Go initializes a package as soon as its imports allow, so
// this one imports very little: the other packages would add about 15 ms to every start of the program.
package entry

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Name is the child's first argument. The program's path and its command follow.
//
// The child's descriptor 3 is a connection to the tracer. The child writes the ID of its thread there, and waits for
// Admit. If it cannot become the program, it writes the step that has failed and the number of the error.
const Name = "mqlab-tracer"

func init() {
	if len(os.Args) > 0 && os.Args[0] == Name {
		enter(os.Args[1:])
		os.Exit(2)
	}
}

// Admit sends the child its role and its seccomp filter. The child then starts the program.
func Admit(child io.Writer, r Role, filter []unix.SockFilter) error {
	if err := r.write(child); err != nil {
		return err
	}
	if _, err := fmt.Fprintln(child, len(filter)); err != nil {
		return err
	}
	return binary.Write(child, binary.NativeEndian, filter)
}

func awaitFilter(parent io.Reader) ([]unix.SockFilter, error) {
	var length int
	if _, err := fmt.Fscanln(parent, &length); err != nil {
		return nil, err
	}
	filter := make([]unix.SockFilter, length)
	return filter, binary.Read(parent, binary.NativeEndian, filter)
}

// enter returns only if it fails.
func enter(args []string) {
	env, err := os.ReadFile("/proc/self/environ") // other packages may have changed os.Environ
	if err != nil || len(args) < 2 {
		return
	}
	runtime.LockOSThread() // the tracer and the filter belong to this thread
	unix.CloseOnExec(3)
	parent := os.NewFile(3, "parent")
	_, _ = fmt.Fprintln(parent, unix.Gettid())
	role, err := readRole(parent)
	if err != nil {
		return // the parent has ended or may not trace
	}
	filter, err := awaitFilter(parent)
	if err != nil {
		return
	}
	step, err := "filter", install(filter)
	if err == nil {
		step, err = "role", role.assume()
	}
	if err == nil {
		step, err = "exec", syscall.Exec(args[0], args[1:], strings.FieldsFunc(string(env), func(r rune) bool { return r == 0 }))
	}
	var number syscall.Errno
	errors.As(err, &number)
	_, _ = fmt.Fprintln(parent, step, uint(number))
}

// install puts the filter on the calling thread. Root installs it without no_new_privs, so
// that sudo and su keep working.
func install(f []unix.SockFilter) error {
	program := unix.SockFprog{Len: uint16(len(f)), Filter: &f[0]}
	set := func() error {
		return unix.Prctl(unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER, uintptr(unsafe.Pointer(&program)), 0, 0)
	}
	defer runtime.KeepAlive(f)
	if set() == nil {
		return nil
	}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		return err
	}
	return set()
}

//go:build linux && (amd64 || arm64)

package tracer

import (
	"os"
	"sync"
	"unsafe"

	"golang.org/x/sys/unix"
)

// bell ends the loop's wait for a stop. The Go runtime catches this signal and ignores it.
const bell = unix.Signal(61)

func (l *loop) ring() { _ = unix.Tgkill(os.Getpid(), l.tracer, bell) }

// prepareSignals keeps the kernel from restarting a call that the bell has interrupted, and from sending a SIGCHLD for
// each stop. Those signals would cost more than the stops themselves.
var prepareSignals = sync.OnceFunc(func() {
	const restart, noStops = 0x10000000, 1 // SA_RESTART, SA_NOCLDSTOP
	changeFlags(bell, func(flags uint64) uint64 { return flags &^ restart })
	changeFlags(unix.SIGCHLD, func(flags uint64) uint64 { return flags | noStops })
})

// changeFlags keeps the handler that the Go runtime has installed.
func changeFlags(sig unix.Signal, change func(uint64) uint64) {
	const sizeofMask = 8
	var action struct{ handler, flags, restorer, mask uint64 }
	_, _, _ = unix.RawSyscall6(unix.SYS_RT_SIGACTION, uintptr(sig), 0, uintptr(unsafe.Pointer(&action)), sizeofMask, 0, 0)
	action.flags = change(action.flags)
	_, _, _ = unix.RawSyscall6(unix.SYS_RT_SIGACTION, uintptr(sig), uintptr(unsafe.Pointer(&action)), 0, sizeofMask, 0, 0)
}

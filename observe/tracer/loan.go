//go:build linux && (amd64 || arm64)

package tracer

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

// loan is the state of a thread that runs functions for a Caller.
type loan struct {
	top     uint64 // of the free stack
	signals uint64 // the thread's own mask
	floats  [1024]byte
	results chan uint64
	notes   []byte
}

const (
	redZone = 128 // bytes below the stack pointer that a function may be using
	// trapAddress is where the functions return. Nothing is mapped there, so the thread stops with SIGSEGV.
	trapAddress = 0x20
	noCall      = -1
)

// borrow runs f on the loop's thread, unless the visited thread has ended.
func (v *visit) borrow(f func(*loan)) {
	v.loop.errand(func() {
		if !v.current() {
			return
		}
		if c := v.write; v.loan == nil {
			v.loan = &loan{top: aligned(stackPointer(&c.regs) - redZone), results: make(chan uint64, 1)}
			c.floatRegisters(unix.PTRACE_GETREGSET, v.loan.floats[:])
			c.signalMask(unix.PTRACE_GETSIGMASK, &v.loan.signals)
			c.signalMask(unix.PTRACE_SETSIGMASK, new(^uint64(1<<(unix.SIGSEGV-1))))
		}
		f(v.loan)
	})
}

func aligned(address uint64) uint64 { return address &^ 15 }

func (v *visit) Text(text string) (address uint64) {
	v.borrow(func(n *loan) {
		n.top = aligned(n.top - uint64(len(text)) - 1)
		address = n.top
		v.write.write(address, append([]byte(text), 0))
	})
	return address
}

func (v *visit) Call(function uint64, args ...uint64) uint64 {
	var results chan uint64
	v.borrow(func(n *loan) {
		c := *v.write
		for i, value := range args {
			*argument(&c.regs, i) = value
		}
		c.regs.SetPC(function)
		c.prepareReturn(n.top, trapAddress)
		c.become(noCall)
		v.loop.resume(c.thread, 0)
		results = n.results
	})
	if results == nil {
		return 0
	}
	select {
	case value := <-results:
		return value
	case <-v.loop.done:
		return 0
	}
}

func (v *visit) Notes() (notes []byte) {
	v.borrow(func(n *loan) { notes = n.notes })
	return notes
}

// trapped reports whether a SIGSEGV is the return from a Caller's function. The thread then stays stopped.
func (l *loop) trapped(thread int) bool {
	v, c := l.visited[thread], &call{thread: thread}
	if v == nil || v.loan == nil || !c.alive() || c.regs.PC() != trapAddress {
		return false
	}
	v.loan.results <- *result(&c.regs)
	return true
}

// giveBack restores the thread, and lets it begin its write again.
func (v *visit) giveBack() {
	c := *v.write
	c.floatRegisters(unix.PTRACE_SETREGSET, v.loan.floats[:])
	c.signalMask(unix.PTRACE_SETSIGMASK, &v.loan.signals)
	c.rewind()
	c.become(noCall)
	v.loan, v.rewound = nil, true
	v.loop.resume(c.thread, 0)
}

// signalMask and floatRegisters fail only if the thread was killed.
func (c *call) signalMask(request uintptr, mask *uint64) {
	_, _, _ = unix.Syscall6(unix.SYS_PTRACE, request, uintptr(c.thread), unsafe.Sizeof(*mask), uintptr(unsafe.Pointer(mask)), 0, 0)
}

func (c *call) floatRegisters(request uintptr, b []byte) {
	set := unix.Iovec{Base: &b[0], Len: uint64(len(b))} // the kernel uses as much as it needs
	_, _, _ = unix.Syscall6(unix.SYS_PTRACE, request, uintptr(c.thread), unix.NT_PRFPREG, uintptr(unsafe.Pointer(&set)), 0, 0)
}

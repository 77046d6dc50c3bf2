package image

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"unsafe"

	"golang.org/x/sys/unix"
)

// syscallStop is the signal of a thread that enters or leaves a call.
const syscallStop = unix.SIGTRAP | 0x80

// group waits for the threads of a process group. The kernel reports the end of a main thread only after that of all
// others, so a wait for a single thread would hang if the process were killed.
type group struct {
	id      int
	pending map[int]unix.WaitStatus
}

func newGroup(id int) *group { return &group{id, map[int]unix.WaitStatus{}} }

var errEnded = errors.New("the process has ended")

// awaitStop returns errEnded if the thread ends instead.
func (g *group) awaitStop(thread int) (unix.WaitStatus, error) {
	for {
		if status, found := g.pending[thread]; found {
			if delete(g.pending, thread); !status.Stopped() {
				return status, errEnded
			}
			return status, nil
		}
		var status unix.WaitStatus
		switch id, err := unix.Wait4(-g.id, &status, unix.WALL|unix.WNOTHREAD, nil); {
		case err == nil:
			g.pending[id] = status
		case !errors.Is(err, unix.EINTR):
			return 0, errEnded
		}
	}
}

// passStops lets a thread run until it has entered or left a call some times.
func (g *group) passStops(thread, count int) error {
	for count > 0 {
		_ = unix.PtraceSyscall(thread, 0) // the wait reports a thread that has ended
		status, err := g.awaitStop(thread)
		if err != nil {
			return err
		}
		if status.StopSignal() == syscallStop {
			count--
		}
	}
	return nil
}

// puppet is a stopped thread that makes calls for the tracer. After its first error it does nothing.
type puppet struct {
	*group
	thread int
	regs   unix.PtraceRegs // point to a syscall instruction
	err    error
}

// request is a system call with its arguments.
type request []uint64

// load prepares a call.
func (p *puppet) load(r request) {
	regs := p.regs
	for i, to := range []*uint64{&regs.Rax, &regs.Rdi, &regs.Rsi, &regs.Rdx, &regs.R10, &regs.R8, &regs.R9} {
		if *to = 0; i < len(r) {
			*to = r[i]
		}
	}
	p.err = cmp.Or(p.err, unix.PtraceSetRegs(p.thread, &regs))
}

// try returns the result of a call, which is negative for an error.
func (p *puppet) try(r ...uint64) int64 {
	var regs unix.PtraceRegs
	if p.load(r); p.err == nil {
		p.err = cmp.Or(p.passStops(p.thread, 2), unix.PtraceGetRegs(p.thread, &regs))
	}
	return int64(regs.Rax)
}

// call is try for a call that must succeed.
func (p *puppet) call(r ...uint64) uint64 {
	result := p.try(r...)
	if result < 0 && p.err == nil {
		p.err = fmt.Errorf("system call %d: %w", r[0], unix.Errno(-result))
	}
	return uint64(result)
}

// write stores a value of a fixed size in the process.
func (p *puppet) write(at uint64, value any) {
	data, err := binary.Append(nil, binary.NativeEndian, value)
	if err == nil {
		_, err = unix.PtracePokeData(p.thread, uintptr(at), data)
	}
	p.err = cmp.Or(p.err, err)
}

func (p *puppet) word(at uint64) uint64 {
	var data [8]byte
	_, err := unix.PtracePeekData(p.thread, uintptr(at), data[:])
	p.err = cmp.Or(p.err, err)
	return binary.NativeEndian.Uint64(data[:])
}

func ptrace(request, thread int, address uintptr, data unsafe.Pointer) error {
	if _, _, e := unix.Syscall6(unix.SYS_PTRACE, uintptr(request), uintptr(thread), address, uintptr(data), 0, 0); e != 0 {
		return fmt.Errorf("ptrace request %#x: %w", request, e)
	}
	return nil
}

// Entering reports whether a thread that has stopped at a call has yet to make it.
func Entering(thread int) bool {
	var operation byte
	_ = ptrace(unix.PTRACE_GET_SYSCALL_INFO, thread, 1, unsafe.Pointer(&operation)) // fails if the thread was killed
	return operation == unix.PTRACE_SYSCALL_INFO_ENTRY || operation == unix.PTRACE_SYSCALL_INFO_SECCOMP
}

package tracer

import (
	"unsafe"

	"golang.org/x/sys/unix"
)

const auditArch = unix.AUDIT_ARCH_AARCH64

// arm64 has only the calls that take a folder's descriptor, such as openat.
var (
	oldCalls          []uint32
	oldAttributeCalls []uint32
)

func oldOpen(uint32) []unix.SockFilter { return nil }

// request returns the call that a thread stands before.
func request(r *unix.PtraceRegs) (uint64, arguments) { return r.Regs[8], arguments(r.Regs[:6]) }

// result returns the register in which a call returns its result. The result overwrites argument 0.
func result(r *unix.PtraceRegs) *uint64 { return &r.Regs[0] }

// argument returns the register of a call's argument, counted from 0.
func argument(r *unix.PtraceRegs, n int) *uint64 { return &r.Regs[n] }

// become stores the registers and makes the thread execute another call. The kernel has read
// the number from x8 already, and keeps the number in a separate register set.
func (c *call) become(number int32) {
	_ = unix.PtraceSetRegs(c.thread, &c.regs) // fails only if the thread was killed
	set := unix.Iovec{Base: (*byte)(unsafe.Pointer(&number)), Len: uint64(unsafe.Sizeof(number))}
	_, _, _ = unix.Syscall6(unix.SYS_PTRACE, unix.PTRACE_SETREGSET, uintptr(c.thread), unix.NT_ARM_SYSTEM_CALL,
		uintptr(unsafe.Pointer(&set)), 0, 0)
}

// arm64 lacks these calls. No call has these numbers.
const sysPoll, sysSelect, sysEpollWait, sysTime, sysAlarm = x32, x32 + 1, x32 + 2, x32 + 3, x32 + 4

// callInstruction is svc #0.
const callInstruction = "\x01\x00\x00\xd4"

// nextCall returns the number of the call that callInstruction would make.
func nextCall(r *unix.PtraceRegs) uint64 { return r.Regs[8] }

func stackPointer(r *unix.PtraceRegs) uint64 { return r.Sp }

// restarts reports whether the kernel will take up the call of a paused thread again. The kernel has
// already moved the thread back to the instruction svc.
func (c *call) restarts() bool {
	return string(c.read(c.regs.Pc, 4)) == callInstruction
}

// repeat makes a thread that stands before restart_syscall execute the interrupted call afresh.
func (c *call) repeat() {
	c.regs.Regs[8] = c.which
	c.become(int32(c.which))
}

// goRegisters returns the frame pointer, and the register in which Go keeps the current goroutine.
func goRegisters(r *unix.PtraceRegs) (frame, goroutine uint64) { return r.Regs[29], r.Regs[28] }

// prepareReturn sets up the stack for the start of a function that is to return to an address.
func (c *call) prepareReturn(top, address uint64) { c.regs.Sp, c.regs.Regs[30] = top, address }

// rewind moves the registers back to the instruction of the call.
func (c *call) rewind() { c.regs.Pc -= uint64(len(callInstruction)) }

// There are no forks here; see Images.
func aliasRules() []unix.SockFilter { return nil }
func (*loop) renames(*call) bool    { return false }
func (*loop) records(int) bool      { return false }

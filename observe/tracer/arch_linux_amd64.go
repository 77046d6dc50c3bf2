package tracer

import (
	"encoding/binary"

	"golang.org/x/sys/unix"
)

const auditArch = unix.AUDIT_ARCH_X86_64

// arm64 lacks these calls. request turns each call into its successor, such as open into openat.
var (
	oldCalls = []uint32{unix.SYS_CREAT, unix.SYS_RENAME, unix.SYS_UNLINK, unix.SYS_RMDIR,
		unix.SYS_LINK, unix.SYS_SYMLINK, unix.SYS_MKDIR, unix.SYS_MKNOD, unix.SYS_CHMOD}
	oldAttributeCalls = []uint32{unix.SYS_CHOWN, unix.SYS_LCHOWN, unix.SYS_UTIME, unix.SYS_UTIMES}
)

func oldOpen(flags uint32) []unix.SockFilter { return traceIf(unix.SYS_OPEN, 1, flags) }

// request returns the call that a thread stands before.
func request(r *unix.PtraceRegs) (uint64, arguments) {
	const here = 1<<64 + unix.AT_FDCWD
	a := arguments{r.Rdi, r.Rsi, r.Rdx, r.R10, r.R8, r.R9}
	switch r.Orig_rax {
	case unix.SYS_OPEN:
		return unix.SYS_OPENAT, arguments{here, a[0], a[1]}
	case unix.SYS_CREAT:
		return unix.SYS_OPENAT, arguments{here, a[0], unix.O_CREAT | unix.O_TRUNC}
	case unix.SYS_RENAME:
		return unix.SYS_RENAMEAT, arguments{here, a[0], here, a[1]}
	case unix.SYS_UNLINK:
		return unix.SYS_UNLINKAT, arguments{here, a[0]}
	case unix.SYS_RMDIR:
		return unix.SYS_UNLINKAT, arguments{here, a[0], unix.AT_REMOVEDIR}
	case unix.SYS_LINK:
		return unix.SYS_LINKAT, arguments{here, a[0], here, a[1]}
	case unix.SYS_SYMLINK:
		return unix.SYS_SYMLINKAT, arguments{a[0], here, a[1]}
	case unix.SYS_MKDIR:
		return unix.SYS_MKDIRAT, arguments{here, a[0]}
	case unix.SYS_MKNOD:
		return unix.SYS_MKNODAT, arguments{here, a[0]}
	case unix.SYS_CHOWN:
		return unix.SYS_FCHOWNAT, arguments{here, a[0]}
	case unix.SYS_LCHOWN:
		return unix.SYS_FCHOWNAT, arguments{here, a[0], 4: unix.AT_SYMLINK_NOFOLLOW}
	case unix.SYS_UTIME, unix.SYS_UTIMES:
		return unix.SYS_UTIMENSAT, arguments{here, a[0]}
	case unix.SYS_CHMOD:
		return unix.SYS_FCHMODAT, arguments{here, a[0]}
	}
	return r.Orig_rax, a
}

// result returns the register in which a call returns its result.
func result(r *unix.PtraceRegs) *uint64 { return &r.Rax }

// argument returns the register of a call's argument, counted from 0.
func argument(r *unix.PtraceRegs, n int) *uint64 {
	return [...]*uint64{&r.Rdi, &r.Rsi, &r.Rdx, &r.R10, &r.R8, &r.R9}[n]
}

// become stores the registers and makes the thread execute another call.
func (c *call) become(number int32) {
	c.regs.Orig_rax = uint64(number)
	_ = unix.PtraceSetRegs(c.thread, &c.regs) // fails only if the thread was killed
}

// arm64 lacks these calls.
const sysPoll, sysSelect, sysEpollWait, sysTime, sysAlarm = unix.SYS_POLL, unix.SYS_SELECT, unix.SYS_EPOLL_WAIT, unix.SYS_TIME, unix.SYS_ALARM

// callInstruction is syscall.
const callInstruction = "\x0f\x05"

// nextCall returns the number of the call that callInstruction would make.
func nextCall(r *unix.PtraceRegs) uint64 { return r.Rax }

func stackPointer(r *unix.PtraceRegs) uint64 { return r.Rsp }

// restarts reports whether the kernel will take up the call of a paused thread again.
func (c *call) restarts() bool {
	const noHandler, block = -514, -516 // ERESTARTNOHAND and ERESTART_RESTARTBLOCK
	return int64(c.regs.Orig_rax) >= 0 && (int64(c.regs.Rax) == noHandler || int64(c.regs.Rax) == block)
}

// repeat makes a thread that stands before restart_syscall execute the interrupted call afresh.
func (c *call) repeat() { c.become(int32(c.which)) }

// goRegisters returns the frame pointer, and the register in which Go keeps the current goroutine.
func goRegisters(r *unix.PtraceRegs) (frame, goroutine uint64) { return r.Rbp, r.R14 }

// prepareReturn sets up the stack for the start of a function that is to return to an address.
func (c *call) prepareReturn(top, address uint64) {
	c.regs.Rsp = top - 8
	c.write(c.regs.Rsp, binary.NativeEndian.AppendUint64(nil, address))
}

// rewind moves the registers back to the instruction of the call.
func (c *call) rewind() {
	c.regs.Rip -= uint64(len(callInstruction))
	c.regs.Rax = c.regs.Orig_rax
}

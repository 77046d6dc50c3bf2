//go:build linux && (amd64 || arm64)

package tracer

import (
	"slices"

	"golang.org/x/sys/unix"
)

// stopping are the calls that always stop the program.
var stopping = []uint32{
	unix.SYS_WRITE, unix.SYS_WRITEV, unix.SYS_PWRITE64, unix.SYS_PWRITEV, unix.SYS_PWRITEV2,
	unix.SYS_SENDTO, unix.SYS_SENDMSG, unix.SYS_SENDMMSG,
	unix.SYS_SENDFILE, unix.SYS_COPY_FILE_RANGE, unix.SYS_SPLICE,
	unix.SYS_TRUNCATE, unix.SYS_FTRUNCATE, unix.SYS_OPENAT2,
	unix.SYS_RENAMEAT, unix.SYS_RENAMEAT2,
	unix.SYS_UNLINKAT, unix.SYS_LINKAT, unix.SYS_SYMLINKAT, unix.SYS_MKDIRAT,
	unix.SYS_FSYNC, unix.SYS_FDATASYNC, unix.SYS_MSYNC,
	unix.SYS_FCHMODAT, unix.SYS_SETXATTR, unix.SYS_FSETXATTR,
	unix.SYS_FCHMOD, unix.SYS_FCHMODAT2, unix.SYS_LSETXATTR,
	unix.SYS_REMOVEXATTR, unix.SYS_LREMOVEXATTR, unix.SYS_FREMOVEXATTR,
	unix.SYS_MKNODAT, unix.SYS_FALLOCATE, unix.SYS_IO_SUBMIT,
	unix.SYS_CONNECT, unix.SYS_BIND, unix.SYS_LISTEN, unix.SYS_RECVMSG,
	unix.SYS_SETITIMER, sysAlarm,
}

// Offsets in the kernel's struct seccomp_data.
const (
	offsetCall = 0
	offsetArch = 4
	offsetArgs = 16
)

const (
	allow   = unix.SECCOMP_RET_ALLOW
	trace   = unix.SECCOMP_RET_TRACE
	missing = unix.SECCOMP_RET_ERRNO | uint32(unix.ENOSYS)
	x32     = 0x40000000 // marks calls of the x32 ABI; arm64 has no call with this bit
)

func load(offset uint32) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: offset}
}

func give(action uint32) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_RET, K: action}
}

// unless skips the next n instructions if the comparison with k fails.
func unless(comparison uint16, k uint32, n uint8) unix.SockFilter {
	return unix.SockFilter{Code: unix.BPF_JMP | comparison, K: k, Jf: n}
}

// filter is the seccomp program.
func filter(o Options) []unix.SockFilter {
	f := []unix.SockFilter{
		load(offsetArch), {Code: unix.BPF_JMP | unix.BPF_JEQ, K: auditArch, Jt: 1}, give(unix.SECCOMP_RET_KILL_PROCESS),
		load(offsetCall), unless(unix.BPF_JGE, x32, 1), give(missing),
		// Without io_uring every runtime falls back to calls that can be traced.
		unless(unix.BPF_JEQ, unix.SYS_IO_URING_SETUP, 1), give(missing),
	}
	if o.recording != nil {
		f = append(f, aliasRules()...)
	}
	if o.Clock != nil {
		f = append(f, clockRules()...)
	}
	if o.Rules != nil {
		f = append(f, confinementRules(o.Route != nil)...)
	}
	if o.Received != nil || o.Answered != nil {
		f = append(f, traceAll(reading...)...)
	}
	if o.Drawn != nil {
		f = append(f, traceAll(unix.SYS_GETRANDOM)...)
	}
	if o.Clock == nil || o.Route != nil {
		f = append(f, changeRules()...)
	} else {
		f = append(f, traceAll(unix.SYS_BIND)...) // for Options.Bound
	}
	// The tracer could not read the memory of a process that forbids core dumps, so that call
	// succeeds without an effect.
	f = append(f, unless(unix.BPF_JEQ, unix.SYS_PRCTL, 5), load(offsetArgs), unless(unix.BPF_JEQ, unix.PR_SET_DUMPABLE, 3),
		load(offsetArgs+8), unless(unix.BPF_JEQ, 0, 1), give(unix.SECCOMP_RET_ERRNO))
	return append(f, give(allow))
}

// changeRules stop the changes and the connections. They also stop calls that ask for the sender
// of a datagram, because a resolver compares the sender with its DNS server.
func changeRules() []unix.SockFilter {
	f := append(traceAll(slices.Concat(stopping, oldCalls)...), oldOpen(unix.O_CREAT|unix.O_TRUNC)...)
	f = append(f, traceIf(unix.SYS_OPENAT, 2, unix.O_CREAT|unix.O_TRUNC)...)
	f = append(f, traceIf(unix.SYS_RECVFROM, 4, ^uint32(0))...)
	f = append(f, traceIf(unix.SYS_MMAP, 3, unix.MAP_SHARED)...)
	f = append(f, traceIf(unix.SYS_MPROTECT, 2, unix.PROT_WRITE)...)
	f = append(f, traceCommands(unix.SYS_FCNTL, unix.F_SETLK)...)
	return append(f, traceCommands(unix.SYS_IOCTL, unix.FICLONE, unix.FICLONERANGE)...)
}

func traceAll(calls ...uint32) (f []unix.SockFilter) {
	for _, call := range calls {
		f = append(f, unless(unix.BPF_JEQ, call, 1), give(trace))
	}
	return f
}

// traceIf stops a call if its argument has any of the bits.
func traceIf(call uint32, argument uint32, bits uint32) []unix.SockFilter {
	return []unix.SockFilter{
		unless(unix.BPF_JEQ, call, 4),
		load(offsetArgs + 8*argument), unless(unix.BPF_JSET, bits, 1), give(trace), give(allow),
	}
}

// traceCommands stops a call whose second argument is one of the commands.
func traceCommands(call uint32, commands ...uint32) []unix.SockFilter {
	f := []unix.SockFilter{unless(unix.BPF_JEQ, call, uint8(2*len(commands)+2)), load(offsetArgs + 8)}
	for _, command := range commands {
		f = append(f, unless(unix.BPF_JEQ, command, 1), give(trace))
	}
	return append(f, give(allow))
}

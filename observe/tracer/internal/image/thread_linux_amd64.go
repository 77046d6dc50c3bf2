package image

import (
	"cmp"
	"fmt"
	"unsafe"

	"golang.org/x/sys/unix"
)

// thread is all that the kernel keeps of a thread.
type thread struct {
	id     int
	regs   unix.PtraceRegs
	vector []byte // the floating-point registers
	mask   uint64 // the blocked signals
	setup  []request
}

const (
	noCall        = ^uint64(0)
	sizeofSyscall = 2 // of the instruction
	// roomOfThread is the scratch memory that the setup of a thread needs.
	roomOfThread = 64
)

// stop interrupts a thread, and returns the registers with which a copy can go on. returned is called if a call has just
// come to its end.
func (g *group) stop(id int, returned func(*unix.PtraceRegs)) (regs unix.PtraceRegs, _ error) {
	_ = unix.PtraceInterrupt(id) // the wait reports a thread that has ended
	for {
		status, err := g.awaitStop(id)
		if err != nil || unix.PtraceGetRegs(id, &regs) != nil {
			return regs, errEnded
		}
		switch event, signal := int(status)>>16, status.StopSignal(); {
		case Entering(id):
			return g.leaveOut(id, regs)
		case event == unix.PTRACE_EVENT_CLONE:
			_ = unix.PtraceSyscall(id, 0) // as above
			continue
		case signal == syscallStop:
			returned(&regs)
		case signal == unix.SIGSEGV: // the copy meets that fault again
		case event != unix.PTRACE_EVENT_STOP:
			return regs, fmt.Errorf("a thread is starting a process, or getting a signal (status %#x)", int(status))
		}
		return resumable(regs), nil
	}
}

// leaveOut skips the call that a thread is entering, and returns the registers with which a copy makes it.
func (g *group) leaveOut(id int, regs unix.PtraceRegs) (unix.PtraceRegs, error) {
	skipped := regs
	skipped.Orig_rax = noCall
	return repeating(regs), cmp.Or(unix.PtraceSetRegs(id, &skipped), g.passStops(id, 1))
}

func repeating(regs unix.PtraceRegs) unix.PtraceRegs {
	regs.Rip, regs.Rax, regs.Orig_rax = regs.Rip-sizeofSyscall, regs.Orig_rax, noCall
	return regs
}

// resumable does for an interrupted call what the kernel would do.
func resumable(regs unix.PtraceRegs) unix.PtraceRegs {
	const firstRestart, lastRestart = 512, 516 // ERESTARTSYS to ERESTART_RESTARTBLOCK
	failure := -int64(regs.Rax)
	switch interrupted := regs.Orig_rax != noCall && failure >= firstRestart && failure <= lastRestart; {
	case interrupted && regs.Orig_rax == unix.SYS_RESTART_SYSCALL: // only the kernel knows which call that was
		regs.Rax = ^uint64(unix.EINTR - 1)
	case interrupted:
		return repeating(regs)
	}
	regs.Orig_rax = noCall
	return regs
}

// save reads the rest of a stopped thread, and blocks all its signals. scratch is memory that only this thread uses.
func (t *thread) save(p *puppet, scratch uint64) error {
	const largestVector = 16 << 10
	t.vector = make([]byte, largestVector)
	vector, all := unix.Iovec{Base: &t.vector[0], Len: largestVector}, ^uint64(0)
	p.err = cmp.Or(p.err,
		ptrace(unix.PTRACE_GETREGSET, t.id, unix.NT_X86_XSTATE, unsafe.Pointer(&vector)),
		ptrace(unix.PTRACE_GETSIGMASK, t.id, unsafe.Sizeof(t.mask), unsafe.Pointer(&t.mask)),
		ptrace(unix.PTRACE_SETSIGMASK, t.id, unsafe.Sizeof(all), unsafe.Pointer(&all)))
	t.vector = t.vector[:vector.Len]

	joined, locks, sizeofLocks, signalStack := scratch, scratch+8, scratch+16, scratch+24
	p.call(unix.SYS_PRCTL, unix.PR_GET_TID_ADDRESS, joined)
	p.call(unix.SYS_GET_ROBUST_LIST, 0, locks, sizeofLocks)
	p.call(unix.SYS_SIGALTSTACK, 0, signalStack)
	t.setup = []request{
		{unix.SYS_SET_TID_ADDRESS, p.word(joined)}, {unix.SYS_SET_ROBUST_LIST, p.word(locks), p.word(sizeofLocks)},
		{unix.SYS_SIGALTSTACK, signalStack},
	}
	var rseq struct {
		area                      uint64
		size, signature, flags, _ uint32
	}
	_ = ptrace(unix.PTRACE_GET_RSEQ_CONFIGURATION, t.id, unsafe.Sizeof(rseq), unsafe.Pointer(&rseq)) // needs Linux 5.13
	if inherited := t.id == p.id; rseq.area != 0 && !inherited {
		t.setup = append(t.setup, request{unix.SYS_RSEQ, rseq.area, uint64(rseq.size), 0, uint64(rseq.signature)})
	}
	return p.err
}

// restore turns a new thread into a copy.
func (t *thread) restore(p *puppet) error {
	for _, r := range t.setup {
		p.call(r...)
	}
	vector := unix.Iovec{Base: &t.vector[0], Len: uint64(len(t.vector))}
	return cmp.Or(p.err, unix.PtraceSetRegs(p.thread, &t.regs),
		ptrace(unix.PTRACE_SETREGSET, p.thread, unix.NT_X86_XSTATE, unsafe.Pointer(&vector)),
		ptrace(unix.PTRACE_SETSIGMASK, p.thread, unsafe.Sizeof(t.mask), unsafe.Pointer(&t.mask)))
}

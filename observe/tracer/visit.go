//go:build linux && (amd64 || arm64)

package tracer

import (
	"os"
	"strings"

	"golang.org/x/sys/unix"
)

// visit is a call to Options.Writing. Unlike a held thread, a visited thread counts as busy.
type visit struct {
	loop    *loop
	write   *call
	written func() // see Options.Writing
	loan    *loan  // set while the thread runs functions for a Caller
	rewound bool   // the thread is on its way back to the write
}

// visits stops a thread for Options.Writing, and reports whether it has done so.
func (l *loop) visits(c *call) bool {
	if l.options.Writing == nil || l.after[c.thread] != nil || l.visited[c.thread] != nil {
		return false
	}
	w := l.describeWrite(c)
	if w.Kind == 0 {
		return false
	}
	v := &visit{loop: l, write: c}
	w.Thread, w.Process, w.Descriptor, w.Caller = c.thread, l.threads[c.thread], int(int32(c.arg(0))), v
	w.FramePointer, w.Goroutine = goRegisters(&c.regs)
	l.visited[c.thread] = v
	l.visitors.Go(func() {
		v.written = l.options.Writing(w)
		l.errand(v.end)
	})
	return true
}

func (l *loop) describeWrite(c *call) Write {
	if change, lasts := l.change(c); lasts && !change.Datagram {
		return Write{Kind: Lasting, Target: change.Target}
	}
	switch name := c.opened(0); {
	case l.sockets[name] != nil && l.sockets[name].destination.Routed:
		return Write{Kind: Routed, Destination: l.sockets[name].destination, Data: c.beginning()}
	case strings.HasSuffix(name, "[eventfd]"):
		return Write{Kind: Wakeup}
	case name == os.DevNull:
		return Write{Kind: Note, Data: c.note()}
	}
	return Write{}
}

// beginning returns the first bytes of a plain write, or nil for any other call.
func (c *call) beginning() []byte {
	const header = 16
	if c.number() != unix.SYS_WRITE {
		return nil
	}
	return c.read(c.arg(1), min(c.arg(2), header))
}

// note returns the data of a write to /dev/null, or nil for any other call.
func (c *call) note() (data []byte) {
	const longest = 4 << 20
	if c.number() != unix.SYS_WRITE || c.opened(0) != os.DevNull {
		return nil
	}
	for at, size := uint64(0), min(c.arg(2), longest); at < size; at += dataLimit {
		data = append(data, c.read(c.arg(1)+at, size-at)...)
	}
	return data
}

// current reports whether the thread still lives.
func (v *visit) current() bool { return v.loop.visited[v.write.thread] == v }

func (v *visit) end() {
	switch {
	case !v.current():
	case v.loan != nil:
		v.giveBack()
	default:
		v.proceed(v.write)
	}
}

// proceed lets the write take its usual course.
func (v *visit) proceed(c *call) {
	l := v.loop
	delete(l.visited, c.thread)
	if v.written != nil {
		l.after[c.thread] = func(*unix.PtraceRegs) { v.written() }
	}
	l.admit(c)
}

// revisits handles a call of a visited thread, and reports whether it has done so.
func (l *loop) revisits(c *call) bool {
	switch v := l.visited[c.thread]; {
	case v == nil:
		return false
	case v.loan != nil:
		v.loan.notes = append(v.loan.notes, c.note()...)
		l.resume(c.thread, 0)
	case v.rewound && stackPointer(&c.regs) == stackPointer(&v.write.regs):
		v.proceed(c)
	default: // a signal handler has come first
		return false
	}
	return true
}

// dropVisit forgets a thread that has ended.
func (l *loop) dropVisit(thread int) {
	if v := l.visited[thread]; v != nil && v.loan != nil {
		close(v.loan.results)
	}
	delete(l.visited, thread)
}

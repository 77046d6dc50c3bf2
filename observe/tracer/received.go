//go:build linux && (amd64 || arm64)

package tracer

import "golang.org/x/sys/unix"

// reading are the calls that stop the program for Options.Received, besides recvmsg.
var reading = []uint32{unix.SYS_READ, unix.SYS_READV, unix.SYS_PREAD64, unix.SYS_RECVFROM}

// received calls Options.Received when a call has read data from a server. flags are those of recv(2).
func (l *loop) received(c *call, flags uint64) {
	tell := l.options.Received
	if tell == nil {
		tell = l.options.Answered
	}
	if tell == nil || flags&(unix.MSG_PEEK|unix.MSG_ERRQUEUE) != 0 {
		return
	}
	name := c.opened(0)
	if l.options.Reading != nil && !passing(name) {
		l.options.Reading(name)
	}
	s := l.sockets[name]
	if s == nil || s.peer == "" || s.datagrams {
		return
	}
	if !s.used {
		s.used = true
		l.greetings.await(name)
	}
	l.after[c.thread] = func(r *unix.PtraceRegs) {
		size := int64(*result(r))
		if size != -int64(unix.EAGAIN) {
			l.greetings.end(name)
		}
		if size <= 0 {
			return
		}
		data := s.tls.Received(c.filled(uint64(size)))
		if len(data) == 0 {
			return
		}
		pid := l.threads[c.thread]
		change := Change{Verb: "receive", Target: s.peer, Data: data, Connection: name,
			Thread: c.thread, Process: pid, Worker: l.worker(c.thread)}
		if l.options.Received == nil {
			tell(change)
			return
		}
		l.clients[pid] = true
		l.before[c.thread] = func() {} // the call is over, so Process.Fail cannot apply
		l.hold(c.thread, func() { tell(change) })
	}
}

// noteDraw calls Options.Drawn after a call to getrandom.
func (l *loop) noteDraw(c *call) {
	l.after[c.thread] = func(r *unix.PtraceRegs) {
		if size := int64(*result(r)); size > 0 {
			l.options.Drawn(c.read(c.arg(0), uint64(size)))
		}
	}
}

// filled returns the bytes that a call has read.
func (c *call) filled(size uint64) []byte {
	var data []byte
	switch c.number() {
	case unix.SYS_READV:
		data = c.vector(c.arg(1), c.arg(2))
	case unix.SYS_RECVMSG:
		data = c.message(c.arg(1))
	default:
		data = c.read(c.arg(1), size)
	}
	return data[:min(uint64(len(data)), size)]
}

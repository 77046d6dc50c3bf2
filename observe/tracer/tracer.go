// Package tracer runs a program as a child process and stops the program before each call
// that would outlive a crash: a write to a file, a statement sent to a database, a rename.
// The tracer also decides where the program's TCP connections lead.
//
// A seccomp filter lets all other system calls run at full speed. Tracing a child needs no
// privileges. Writes to memory-mapped files are not seen.
package tracer

import (
	"net/netip"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/observe/confine"
)

// Options name the command and the handlers for its calls.
type Options struct {
	Command []string
	Env     []string // complete environment
	Output  *os.File // a pipe for standard output and standard error
	Errors  *os.File // replaces Output for standard error; may be nil
	// Route decides where a TCP connection leads. Route must not block. Without Route, a program
	// on a Clock is a server: the tracer only keeps its time, and reports no change.
	Route func(Destination) Route
	// RouteSocket is Route for a Unix socket, and may be nil. Such a connection can only be refused, or
	// led to a server through Relay.
	RouteSocket func(Destination) Route
	// Greet is called with the first bytes for each TCP connection. If Greet returns false,
	// the bytes are not sent and the connection is reset. Greet must not block.
	Greet func(to Destination, data []byte) bool
	// Change is called before each lasting change; it may be nil. The thread that makes the
	// change stands still until Change returns. All other threads run on, so calls can overlap.
	Change func(Change)
	// Wrote takes the place of Change. It is called after each system call that is meant to
	// write, including fsync and calls that change nothing.
	Wrote func()
	// Relay returns the address of a relay before a server, or "" for a direct connection. server
	// is named as in Change.Target. A relay before a Unix socket has an abstract address that
	// the kernel has chosen. The connecting thread waits for Relay, which may be nil.
	Relay func(server string) string
	// Silent reports whether no answer will come from the address to which Relay or Route has led a connection.
	// Only then do skips bring the timeout of a read closer. Silent must not block, and may be nil.
	Silent func(address string) bool
	// Turn is called before the program writes to another routed connection than it did last. The
	// thread waits for Turn, which may be nil.
	Turn func()
	// Bind returns the TCP port that the program gets for the port that it asks for. Bind must
	// not block, and may be nil.
	Bind func(port uint16) uint16
	// Invent reports whether a host name must get an invented address, whatever DNS knows. The name then
	// has that address under each search domain too. Invent must not block, and may be nil.
	Invent func(name string) bool
	// Listen is called when the program accepts connections on port, which it has got for asked. Both
	// are 0 for a Unix socket. The thread waits for Listen, which may be nil and requires Bind.
	Listen func(asked, port uint16)
	// Bound is called when the program has taken a TCP port or a Unix socket, with IP:PORT or the absolute
	// path. Bound must not block, and may be nil. For a server, ports that the kernel chooses are left out.
	Bound func(address string)
	// Received is called when a thread has read data from a connection that the program has made to a
	// server, before the program sees the data. The thread waits as for Change. Received may be nil,
	// which spares the program a stop at every read.
	Received func(Change)
	// Answered takes the place of Received for a program that gets no jobs from its servers. It has no
	// effect on Change.Worker. The whole program waits for Answered, which must return at once.
	Answered func(Change)
	// Reading is called when the program reads a file. It must not block, may be nil, and requires
	// Received or Answered.
	Reading func(path string)
	// Drawn is called with the bytes that the program has got from getrandom(2). It must not block, and may be nil.
	Drawn func(random []byte)
	// Locking is called before the program takes or releases the write lock of a SQLite database with a write-ahead log.
	// The whole program waits for it, and it may be nil.
	Locking func(database string, l Lock)
	// Writing is called first at each write, and the thread waits for it. If written is not nil, it is called after
	// the write, and must not block. Writing may be nil, and cannot be combined with Wrote.
	Writing func(Write) (written func())
	// Clock is the program's clock. It is nil for real time.
	Clock *Clock
	// Dormant reports whether a thread of a server only keeps house, so that no client waits for its timers. Such a
	// thread gets the new time, but a skip does not wake it, and it does not count for Clock.Idle. title is the command
	// line of its process. Dormant may be nil.
	Dormant func(name, title string) bool
	// Rules confine the program to a sandbox, and may be nil. They require a Route or a Clock.
	Rules *confine.Rules

	recording *recording // is set if the program is to become an image
}

func (o *Options) view() confine.View {
	if o.Rules == nil {
		return confine.View{}
	}
	return o.Rules.View
}

// Lock says what becomes of the write lock of a SQLite database.
type Lock int

// The states of a write lock.
const (
	Unlocked         Lock = iota
	LockedForWriting      // a transaction begins, which may change nothing
	LockedForUpkeep       // the lock is for a checkpoint or a recovery, even if it has just seemed to begin a transaction
)

// Destination is where the program wants to connect.
type Destination struct {
	Addr   netip.AddrPort
	Name   string // the host name, if no DNS server knows it
	Host   string // the name for which DNS has given the address, or Name
	Path   string // for Options.RouteSocket: the absolute path, instead of all other fields
	Routed bool   // the connection was led elsewhere
}

// Route is where a connection leads. The zero value leaves the destination unchanged.
type Route struct {
	To     netip.AddrPort // the proxy, an IPv4 address
	Refuse bool           // connect() fails with ECONNREFUSED
	// Server is set if To is a server instead of the proxy. The connection then counts as a direct
	// connection, and Server is the target of its changes.
	Server string
}

// Change is a system call with an effect that outlives the program.
type Change struct {
	// Verb is create, write, send, rename, remove, truncate, mark for a file's attributes, or push for
	// data on an accepted connection. For Options.Received, Verb is receive.
	Verb   string
	Target string // a file's absolute path, or the peer: 127.0.0.1:5432 or a Unix socket's path
	From   string // the earlier path of a renamed file
	Text   string // the readable beginning of Data; empty for binary data
	Data   []byte // the written bytes, at most 64 KB
	// Provisional marks a part of a SQLite transaction that a crash would roll back.
	Provisional bool
	Thread      int // for Process.Fail
	Process     int // the thread's process
	// Worker is the process, if an ancestor of that process has connected to the broker, or has had
	// data reported to Options.Received.
	Worker int
	// Relay is the result of Options.Relay for the connection of a send.
	Relay string
	// Connection tells the connections of sends and pushes apart.
	Connection string
	// Datagram is set for a send over UDP.
	Datagram bool
	// Alarmed is set if the thread has set an alarm, whose handler would interrupt a slow call.
	Alarmed bool
}

// Process is a traced program: its main process and all descendants.
type Process struct {
	options   Options
	pid       int
	killed    atomic.Bool
	dialing   atomic.Int32 // running calls to Options.Relay
	greetings greetings
	done      chan struct{}
	mainDone  chan struct{}
	resolving func() bool // reports whether the DNS server owes an answer
	states    states

	mu         sync.Mutex
	threads    map[int]int           // the process of each thread
	newborn    map[int]bool          // threads that exist, and have not reached their first stop
	held       map[int]bool          // threads that wait for Options.Change
	frozen     map[int]bool          // threads that a signal has stopped
	failing    map[int]syscall.Errno // how the calls of held threads are to fail
	mapped     map[string]bool
	refused    error
	code       int
	signal     syscall.Signal
	queried    time.Time
	childEnded time.Time
}

// PID returns the process ID of the main process.
func (p *Process) PID() int { return p.pid }

// Forked reports whether the program has had a second process since a given time.
func (p *Process) Forked(since time.Time) bool {
	if len(p.processes()) > 1 {
		return true
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.childEnded.After(since)
}

// Kill sends SIGKILL to every process of the program and does not wait for their end.
func (p *Process) Kill() {
	p.killed.Store(true) // the loop kills processes that are being created
	p.Signal(syscall.SIGKILL, true)
}

// Fail makes the call of a held thread fail: with EIO for a file, and with a reset for a connection.
func (p *Process) Fail(thread int) { p.failWith(thread, syscall.EIO) }

// Alarm lets the alarm of a held thread go off now; see Change.Alarmed. The call fails with EINTR, and its connection breaks.
func (p *Process) Alarm(thread int) { p.failWith(thread, syscall.EINTR) }

func (p *Process) failWith(thread int, failure syscall.Errno) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.held[thread] {
		p.failing[thread] = failure
	}
}

// Signal sends a signal to the main process or to all processes.
func (p *Process) Signal(s syscall.Signal, all bool) {
	for _, pid := range p.processes() {
		if all || pid == p.pid {
			_ = syscall.Kill(pid, s) // fails if the process has just ended
		}
	}
}

// processes returns the IDs of all running processes in ascending order.
func (p *Process) processes() []int {
	p.mu.Lock()
	defer p.mu.Unlock()
	var pids []int
	for _, pid := range p.threads {
		pids = append(pids, pid)
	}
	slices.Sort(pids)
	return slices.Compact(pids)
}

// Done is closed when every process has ended.
func (p *Process) Done() <-chan struct{} { return p.done }

// MainDone is closed when the main process has ended.
func (p *Process) MainDone() <-chan struct{} { return p.mainDone }

// Exit returns the exit code of the main process, or the signal that killed it. Call Exit
// after MainDone is closed.
func (p *Process) Exit() (code int, signal syscall.Signal) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.code, p.signal
}

// Refused returns why the program could not run as it does without the tracer, such as a
// sudo that got no privileges. Refused returns nil if there was no such obstacle.
func (p *Process) Refused() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.refused
}

// refuse keeps only the first obstacle, which may cause the later obstacles.
func (p *Process) refuse(err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.refused == nil {
		p.refused = err
	}
}

// Preamble is how many bytes a client may send before its protocol shows, such as a frame's
// lengths. Options.Greet is called again until more bytes have been sent.
const Preamble = 8

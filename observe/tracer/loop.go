//go:build linux && (amd64 || arm64)

package tracer

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// loop handles the stops of all threads of a program. All methods but Start's run on the
// thread that traces the program: the kernel accepts ptrace calls from no other.
type loop struct {
	*Process
	timekeeper
	child         *os.File // the connection to enter
	loaded        chan struct{}
	loadError     error
	names         *names
	sockets       map[string]*socket // by the name in /proc/PID/fd, such as socket:[4711]
	after         map[int]after      // by thread
	clients       map[int]bool       // processes that have connected to the broker
	before        map[int]func()     // runs when a held thread is released
	moved         map[uint16]uint16  // the ports that Options.Bind has replaced
	pairing       map[int]bool       // the threads that have begun to listen on a port of the kernel's choice, and have not connected since
	bound         map[string]uint16  // the port that each socket has asked for
	ipv6Only      map[string]bool    // by socket, if the program has set that option
	visited       map[int]*visit     // by thread
	addresses     map[int]uint64     // of each confined thread whose latest call is a connect()
	alarms        map[int]alarm      // by process
	checkpoints   map[string]bool    // the SQLite databases whose checkpoint lock the program holds
	aliases       map[int]int        // the first threads of a fork, by their IDs in the image
	visitors      sync.WaitGroup
	turns         turns
	unprotectable bool // the program has a shared mapping that mprotect can make writable

	holds
}

// after runs when a thread's system call returns.
type after func(*unix.PtraceRegs)

func newLoop(o Options) *loop {
	names := newNames(o.Invent, o.Env...)
	if o.Rules != nil {
		names.mayAsk = o.Rules.MayAsk
	}
	return &loop{
		Process: &Process{options: o, held: map[int]bool{}, failing: map[int]syscall.Errno{}, frozen: map[int]bool{}, mapped: map[string]bool{},
			done: make(chan struct{}), mainDone: make(chan struct{}), threads: map[int]int{}, newborn: map[int]bool{},
			resolving: names.owes},
		timekeeper:  newTimekeeper(),
		loaded:      make(chan struct{}),
		sockets:     map[string]*socket{},
		checkpoints: map[string]bool{},
		after:       map[int]after{},
		visited:     map[int]*visit{},
		clients:     map[int]bool{},
		before:      map[int]func(){},
		moved:       map[uint16]uint16{},
		bound:       map[string]uint16{},
		ipv6Only:    map[string]bool{},
		pairing:     map[int]bool{},
		addresses:   map[int]uint64{},
		alarms:      map[int]alarm{},
		names:       names,
		holds:       newHolds(),
	}
}

func (l *loop) run() {
	prepareSignals()
	l.tracer = unix.Gettid()
	leave := l.board()
	for stops := 1; ; stops++ {
		thread, status, err := l.next()
		if err != nil { // ECHILD: the program has ended
			break
		}
		l.handle(thread, status)
		if stops%catchUpEvery == 0 && l.options.recording == nil { // a freeze waits for each thread itself
			l.catchUp()
		}
	}
	leave()
	l.states.close()
	l.names.close()
	if l.loadError == nil && !isClosed(l.loaded) {
		l.loadError = errors.New("tracer: the child ended before it executed the command")
		close(l.loaded)
	}
	close(l.done)
	l.visitors.Wait()
}

// catchUpEvery is the number of stops between two calls to catchUp, which costs an extra system call.
const catchUpEvery = 32

// catchUp handles every thread that has stopped. The kernel reports threads in a fixed order,
// so a few busy ones would otherwise keep the rest waiting for ever. For the same reason,
// it resumes no thread until it has collected them all.
func (l *loop) catchUp() {
	type stop struct {
		thread int
		status unix.WaitStatus
	}
	var waiting []stop
	for {
		var status unix.WaitStatus
		thread, err := unix.Wait4(-1, &status, unix.WALL|unix.WNOTHREAD|unix.WNOHANG, nil)
		if thread == 0 || err != nil {
			break
		}
		waiting = append(waiting, stop{thread, status})
	}
	for _, s := range waiting {
		l.handle(s.thread, s.status)
	}
}

func isClosed(c <-chan struct{}) bool {
	select {
	case <-c:
		return true
	default:
		return false
	}
}

// next waits for the next stop. Whatever else gives the loop something to do rings the bell.
func (l *loop) next() (int, unix.WaitStatus, error) {
	for {
		l.awaitQuickCall()
		select { // other threads may stop so often that the wait below never blocks
		case thread := <-l.told:
			l.release(thread)
		case f := <-l.errands:
			f()
		default:
		}
		var status unix.WaitStatus
		if thread, err := l.waitForStop(&status); !errors.Is(err, unix.EINTR) {
			return thread, status, err
		}
	}
}

func (l *loop) waitForStop(status *unix.WaitStatus) (thread int, _ error) {
	l.blocked.Store(true)
	defer l.blocked.Store(false)
	if len(l.told) > 0 {
		return 0, unix.EINTR
	}
	return unix.Wait4(-1, status, unix.WALL|unix.WNOTHREAD, nil)
}

func (l *loop) handle(thread int, status unix.WaitStatus) {
	if !status.Stopped() {
		l.ended(thread, status)
		return
	}
	l.meet(thread)
	event, sig := int(status)>>16, status.StopSignal()
	switch {
	case event == unix.PTRACE_EVENT_SECCOMP:
		l.call(thread)
	case event == unix.PTRACE_EVENT_EXEC:
		l.executed(thread)
		l.resume(thread, 0)
	case event == unix.PTRACE_EVENT_STOP:
		l.paused(thread)
		if l.noteFrozen(thread, sig != unix.SIGTRAP); sig == unix.SIGTRAP {
			l.resume(thread, 0)
		} else {
			_ = ptrace(unix.PTRACE_LISTEN, thread, 0) // stopped by SIGSTOP until SIGCONT
		}
	case event != 0: // fork, vfork or clone
		l.noteBirth(thread)
		l.resume(thread, 0)
	case sig == unix.SIGTRAP|0x80:
		if !l.records(thread) {
			l.returned(thread)
		}
	case sig == unix.SIGSEGV && l.trapped(thread):
	case l.repeatsAlarm(thread, sig):
		l.paused(thread)
		l.resume(thread, 0)
	default:
		l.signaled(thread, sig)
		l.paused(thread)
		l.resume(thread, sig)
	}
}

// resume fails only if the thread was killed. The loop then sees the thread's end.
func (l *loop) resume(thread int, sig syscall.Signal) {
	if l.after[thread] != nil || l.options.recording != nil {
		_ = unix.PtraceSyscall(thread, int(sig))
		return
	}
	_ = unix.PtraceCont(thread, int(sig))
}

// noteBirth registers the child that a thread has created. The child may wait for a processor while its
// parent goes to sleep, and the program must not look idle meanwhile.
func (l *loop) noteBirth(parent int) {
	id, err := unix.PtraceGetEventMsg(parent)
	if child := int(id); err == nil && l.threads[child] == 0 && l.states.busy(child) { // the child may have run or ended already
		l.mu.Lock()
		defer l.mu.Unlock()
		l.newborn[child] = true
	}
}

// meet registers a new thread at its first stop.
func (l *loop) meet(thread int) {
	if l.threads[thread] != 0 { // only this loop writes to the map
		return
	}
	pid := processOf(thread)
	l.mu.Lock()
	l.threads[thread] = pid
	delete(l.newborn, thread)
	l.mu.Unlock()
	if l.killed.Load() {
		_ = unix.Kill(pid, unix.SIGKILL)
	} else if pid == thread {
		l.setClock(pid, false)
	}
}

// processOf returns the process that a thread belongs to.
func processOf(thread int) int {
	if pid := number(statusOf(thread), "Tgid:"); pid > 0 {
		return pid
	}
	return thread
}

func (l *loop) ended(thread int, status unix.WaitStatus) {
	delete(l.after, thread)
	delete(l.clients, thread)
	delete(l.addresses, thread)
	delete(l.alarms, thread)
	l.states.forget(thread)
	l.dropClock(thread)
	l.dropVisit(thread)
	l.mu.Lock()
	if thread != l.pid && l.threads[thread] == thread {
		l.childEnded = time.Now()
	}
	delete(l.threads, thread)
	delete(l.newborn, thread)
	delete(l.held, thread)
	delete(l.frozen, thread)
	if thread == l.pid {
		l.code, l.signal = max(0, status.ExitStatus()), max(0, status.Signal())
	}
	l.mu.Unlock()
	if status.Signal() == unix.SIGSYS {
		l.refuse(errors.New("a process of the program died of SIGSYS: mqlab traces 64-bit programs only"))
	}
	if thread == l.pid {
		close(l.mainDone)
	}
}

// executed handles a thread that has loaded a new executable. All other threads of the
// process are gone, and the thread has taken over the ID of the process.
func (l *loop) executed(pid int) {
	if former, err := unix.PtraceGetEventMsg(pid); err == nil && int(former) != pid {
		delete(l.after, int(former))
		l.states.forget(int(former))
		l.mu.Lock()
		delete(l.threads, int(former))
		l.mu.Unlock()
	}
	delete(l.after, pid)
	l.dropVisit(pid)
	l.checkSetuid(pid)
	l.setClock(pid, true)
	if pid == l.pid && !isClosed(l.loaded) {
		close(l.loaded)
	}
}

// returned handles the return of a system call.
func (l *loop) returned(thread int) {
	after := l.after[thread]
	delete(l.after, thread)
	if c := (&call{thread: thread}); l.unheard[thread] && c.alive() {
		l.timeOut(c)
	}
	var r unix.PtraceRegs
	if after != nil && unix.PtraceGetRegs(thread, &r) == nil {
		after(&r)
	}
	if !l.held[thread] { // only this loop writes to the map
		l.resume(thread, 0)
	}
}

// call handles a thread that stands before a system call.
func (l *loop) call(thread int) {
	c := &call{thread: thread}
	if !c.alive() {
		return // killed
	}
	delete(l.addresses, thread)
	switch {
	case l.timed(c):
	case l.renames(c):
	case l.setsAlarm(c):
	case l.revisits(c):
		return
	case l.confines(c):
	case c.number() == unix.SYS_GETRANDOM:
		l.noteDraw(c)
	case c.number() == unix.SYS_MMAP:
		l.noteMapping(c)
	case c.number() == unix.SYS_MPROTECT:
		l.noteProtection(c)
	case c.number() == unix.SYS_FCNTL:
		l.noteQuery()
		l.noteLock(c)
	case l.network(c):
		if l.held[thread] { // only this loop writes to the map
			return
		}
	case l.visits(c):
		return
	default:
		l.admit(c)
		return
	}
	l.resume(thread, 0)
}

// admit handles a call that may be a change.
func (l *loop) admit(c *call) {
	thread := c.thread
	switch {
	case l.awaitsTurn(c):
		return
	case l.options.Wrote != nil && l.writes(c):
		l.after[thread] = func(*unix.PtraceRegs) { l.hold(thread, l.options.Wrote) }
	case l.options.Change != nil:
		if change, ok := l.change(c); ok {
			change.Thread, change.Process, change.Worker = thread, l.threads[thread], l.worker(thread)
			change.Alarmed = l.alarmed(thread)
			l.hold(thread, func() { l.options.Change(change) })
			return
		}
	}
	l.resume(thread, 0)
}

func (l *loop) noteQuery() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.queried = time.Now()
}

// checkSetuid refuses an executable that would run without its privileges.
func (l *loop) checkSetuid(pid int) {
	exe := fmt.Sprintf("/proc/%d/exe", pid)
	var s unix.Stat_t
	if os.Geteuid() == 0 || unix.Stat(exe, &s) != nil {
		return
	}
	changesUser := s.Mode&unix.S_ISUID != 0 && int(s.Uid) != os.Geteuid()
	changesGroup := s.Mode&unix.S_ISGID != 0 && int(s.Gid) != os.Getegid()
	if changesUser || changesGroup {
		path, _ := os.Readlink(exe)
		l.refuse(fmt.Errorf("%s is a setuid or setgid program and loses its privileges when traced; run mqlab as root: sudo -E mqlab test ...", path)) //nolint:staticcheck // the dots stand for the arguments
		l.Kill()
	}
}

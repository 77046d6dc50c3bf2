package tracer

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/observe/tracer/internal/image"
)

// fork starts a copy of the image for one of its users. If that succeeds, the user is done when the copy has ended.
func (f *frozen) fork(o Options) (*Process, error) {
	root, err := os.Open(o.view().Root)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	world := image.World{Root: image.Root{File: root}, Output: o.Output}
	if err := f.fits(o, world.Root); err != nil {
		return nil, err
	}
	answer := make(chan spawned)
	f.spawns <- answer
	child := <-answer
	if child.err != nil {
		return nil, child.err
	}
	l, started := newLoop(o), make(chan error)
	l.pid = child.pid
	close(l.loaded)
	onOwnThread(func() {
		err := l.adopt(f, world)
		if err != nil {
			_ = unix.Kill(l.pid, unix.SIGKILL) // fails if it has ended
		} else {
			defer f.users.Done()
		}
		started <- err
		l.run()
	})
	if err := <-started; err != nil {
		<-l.done
		return nil, err
	}
	return l.Process, nil
}

// fits returns an error unless a real start would find all that the image has found.
func (f *frozen) fits(o Options, root image.Root) error {
	if !slices.Equal(o.Command, f.command) || !slices.Equal(o.Env, f.env) {
		return errors.New("its arguments or its variables differ from those of the image")
	}
	var changed outdatedError
	for in, was := range f.inputs {
		if root.Describe(in) != was {
			changed = append(changed, in)
		}
	}
	if changed != nil {
		return changed
	}
	return nil
}

// adopt lets a new process go on where the image has stopped.
func (l *loop) adopt(f *frozen, w image.World) error {
	if err := ptrace(unix.PTRACE_SEIZE, l.pid, follow); err != nil {
		return fmt.Errorf("attach to a fork: %w", err)
	}
	threads, err := f.image.Revive(l.pid, w)
	if err != nil {
		return err
	}
	l.aliases = threads
	l.bias = headroom - time.Since(f.at) - l.options.Clock.TimersAhead()
	l.ahead = l.leadOn(l.options.Clock.lead())
	l.setClock(l.pid, false)
	_, _ = w.Output.Write(f.printed) // the output changes no verdict
	for path := range f.read {
		if l.options.Reading != nil {
			l.options.Reading(path)
		}
	}
	for _, thread := range threads {
		l.threads[thread] = l.pid
		l.resume(thread, 0)
	}
	return nil
}

// A fork keeps the IDs that the image's process and threads have had. A runtime remembers them to signal its threads, and
// a program that saw another process ID might take itself for a child, and leave out its shutdown.
var (
	returnsID = []uint32{unix.SYS_GETPID, unix.SYS_GETPPID, unix.SYS_GETTID}
	// takesID has the arguments with an ID.
	takesID = map[uint32][]int{
		unix.SYS_KILL: {0}, unix.SYS_TKILL: {0}, unix.SYS_TGKILL: {0, 1}, unix.SYS_RT_SIGQUEUEINFO: {0}, unix.SYS_RT_TGSIGQUEUEINFO: {0, 1},
		unix.SYS_SETPGID: {0, 1}, unix.SYS_GETPGID: {0}, unix.SYS_PIDFD_OPEN: {0}, unix.SYS_PRLIMIT64: {0}, unix.SYS_SETPRIORITY: {1},
	}
)

// aliasRules stop the calls of an image and its forks that have an ID.
func aliasRules() []unix.SockFilter {
	f := traceAll(returnsID...)
	for number := range takesID {
		f = append(f, traceAll(number)...)
	}
	return f
}

// renames translates the IDs of a call, and reports whether the call needs nothing more.
func (l *loop) renames(c *call) bool {
	number := uint32(c.number())
	if slices.Contains(returnsID, number) {
		l.after[c.thread] = func(r *unix.PtraceRegs) {
			for alias, id := range l.aliases {
				if *result(r) == uint64(id) {
					*result(r) = uint64(alias)
					_ = unix.PtraceSetRegs(c.thread, r) // fails only if the thread was killed
					return
				}
			}
		}
		return true
	}
	for _, n := range takesID[number] {
		alias := int(int32(c.arg(n)))
		if id, known := l.aliases[alias]; known {
			l.pretend(c, n, uint64(id))
		} else if group, known := l.aliases[-alias]; known {
			l.pretend(c, n, uint64(-group))
		}
	}
	return takesID[number] != nil && number != unix.SYS_KILL // the sandbox has a say in that
}

// pretend replaces an argument until the call returns.
func (l *loop) pretend(c *call, n int, value uint64) {
	earlier, original := l.after[c.thread], c.arg(n)
	c.args[n], *argument(&c.regs, n) = value, value
	_ = unix.PtraceSetRegs(c.thread, &c.regs) // fails only if the thread was killed
	l.after[c.thread] = func(r *unix.PtraceRegs) {
		*argument(r, n) = original
		_ = unix.PtraceSetRegs(c.thread, r) // as above
		if earlier != nil {
			earlier(r)
		}
	}
}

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

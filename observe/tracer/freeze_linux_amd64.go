package tracer

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/observe/tracer/internal/image"
)

// content is what the forks of an image need.
type content struct {
	image        *image.Image
	command, env []string
	inputs       map[image.Input]string // with their descriptions
	read         map[string]bool        // for Options.Reading
	sockets      image.Sockets
	printed      []byte // the end of the output
	spawns       chan chan spawned
}

type spawned struct {
	pid int
	err error
}

// recording is a start that is to become an image.
type recording struct {
	*frozen
	rules    ImageRules
	changing []image.Input
	root     image.Root
	output   string          // the name of its pipe
	appends  map[string]bool // the logs that it has opened
	opened   map[string]bool // the files that it has opened for reading
	ready    chan error
}

// headroom is the lead of an image's monotonic clock. That clock stands still until a fork goes on, and no lead may be
// negative.
const headroom = 24 * time.Hour

// freeze runs a start up to its first contact, or until it looks at an input that is known to change.
func freeze(ctx context.Context, o Options, rules ImageRules, changing []image.Input) (*frozen, error) {
	path, err := o.Rules.LookPath(o.Command[0])
	if err != nil {
		return nil, err
	}
	root, err := os.Open(o.view().Root)
	if err != nil {
		return nil, err
	}
	defer root.Close()
	printed, output, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer printed.Close()
	defer output.Close()
	r := newRecording(o, rules, image.Root{File: root})
	r.changing = changing
	r.output, _ = os.Readlink(fmt.Sprintf("/proc/self/fd/%d", output.Fd())) // otherwise the pipe is copied like any other
	var reading sync.WaitGroup
	reading.Go(func() { r.printed = lastLines(printed) })
	defer reading.Wait()
	defer func() { _ = printed.SetReadDeadline(time.Now().Add(10 * time.Millisecond)) }() // the image keeps the pipe open

	p, err := launch(path, Options{
		Command: o.Command, Env: o.Env, Output: output, Rules: o.Rules, Clock: &Clock{ahead: lead{r.lead, headroom}}, recording: r,
		Route: func(Destination) Route { return Route{Refuse: true} }, Answered: func(Change) {}, Reading: func(path string) { r.read[path] = true },
	})
	if err != nil {
		return nil, err
	}
	select {
	case err = <-r.ready:
	case <-p.MainDone():
		err = errors.New("it has ended before its first contact")
	case <-p.Done():
		err = errors.New("it was killed")
	case <-ctx.Done():
		err = context.Cause(ctx)
	}
	r.process = p
	if err == nil {
		return r.frozen, nil
	}
	r.retire()
	p.Kill()
	<-p.Done()
	return nil, err
}

func newRecording(o Options, rules ImageRules, root image.Root) *recording {
	r := &recording{
		frozen: newFrozen(o.Clock.Ahead()), rules: rules, root: root,
		appends: map[string]bool{}, opened: map[string]bool{}, ready: make(chan error, 1),
	}
	r.content = content{
		command: o.Command, env: o.Env, inputs: map[image.Input]string{}, read: map[string]bool{}, spawns: make(chan chan spawned),
		sockets: image.Sockets{Peers: map[string]string{}, Options: map[string][]image.Option{}},
	}
	return r
}

// lastLines returns as much of the end of a stream as any new pipe can take without a reader.
func lastLines(from io.Reader) (end []byte) {
	chunk := make([]byte, dataLimit)
	for {
		n, err := from.Read(chunk)
		if end = append(end, chunk[:n]...); len(end) > pageSize {
			_, end, _ = bytes.Cut(end[len(end)-pageSize:], []byte("\n"))
		}
		if err != nil {
			return end
		}
	}
}

// records handles a thread that enters a call on the way to an image, and reports whether it has met such a thread.
func (l *loop) records(thread int) bool {
	r, c := l.options.recording, &call{thread: thread}
	if r == nil || !isClosed(l.loaded) || !image.Entering(thread) || !c.alive() {
		return false
	}
	contact := r.contact(c, l)
	if contact == "" {
		l.resume(thread, 0)
		return true
	}
	err := l.freeze(r, thread)
	if err != nil {
		err = fmt.Errorf("when it %s, %w", contact, err)
	}
	if r.ready <- err; err == nil {
		r.serve()
	}
	l.Kill()
	_ = unix.Kill(-l.pid, unix.SIGKILL) // for a process that the loop has not met
	return true
}

func (l *loop) freeze(r *recording, caller int) (err error) {
	if len(l.processes()) > 1 {
		return errors.New("it has several processes")
	}
	var used unix.Timespec
	const wholeProcess = 2                                      // CPUCLOCK_SCHED
	_ = unix.ClockGettime(int32(^l.pid<<3|wholeProcess), &used) // fails if the process has ended
	if saved := time.Duration(used.Nano()); saved < r.rules.Saving {
		return fmt.Errorf("it has worked for less than %s, so a fork would not pay", r.rules.Saving)
	}
	returned := func(thread int, regs *unix.PtraceRegs) {
		if after := l.after[thread]; after != nil {
			after(regs)
		}
	}
	r.image, err = image.Freeze(image.Process{PID: l.pid, Caller: caller, Returned: returned, Sockets: r.sockets, Output: r.output})
	r.at = time.Now()
	for log := range r.appends {
		if !r.opened[log] { // a logger asks only for its size and its age
			delete(r.inputs, image.Input{Path: log})
		}
	}
	return err
}

// serve spawns the forks, until the last one of a retired image has ended.
func (f *frozen) serve() {
	unused := make(chan struct{})
	go func() { // the loop below ends with it
		<-f.retired
		f.users.Wait()
		close(unused)
	}()
	for {
		select {
		case answer := <-f.spawns:
			pid, err := f.image.Spawn()
			answer <- spawned{pid, err}
		case <-unused:
			return
		}
	}
}

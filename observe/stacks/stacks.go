// Package stacks finds the lines of the user's code that have led to a write of a traced program. It reads Go, the
// JVM, Python, Ruby and Node. Some of them run code of this package, so no verdict may rest on such a run.
//
// No line is better than a wrong line: any trouble and any doubt lead to an empty result, and never to an error.
package stacks

import (
	"context"
	"fmt"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/tracer"
)

// runtime reads the stacks of a single process. Calls for several threads overlap.
type runtime interface {
	// read returns the stacks at a write.
	read(ctx context.Context, w tracer.Write) snapshot
}

// listener is a runtime that learns from notes and wakeups, which precede a write.
type listener interface {
	hear(ctx context.Context, w tracer.Write, p Phase)
}

// unreadable is a runtime without stacks. Its text says why.
type unreadable string

func (unreadable) read(context.Context, tracer.Write) snapshot { return snapshot{} }

// recognize returns the runtime of a process, or nil.
func recognize(p *process) runtime {
	for _, open := range []func(*process) runtime{openJVM, openPython, openRuby, openNode, openGo} {
		if r := open(p); r != nil {
			return r
		}
	}
	return nil
}

// Phase says what the program is doing.
type Phase int

// The phases of a program.
const (
	Starting Phase = iota // it has had no message yet
	Working
	Stopping
)

// Reader reads the stacks of all processes of a program.
type Reader struct {
	code       []string
	phase      func() Phase
	hook       string // the file that Node preloads, or ""
	removeHook func() error

	mu       sync.Mutex
	subjects map[identity]*subject
}

// identity tells a process from the executable that it loads later, which may be the same file at another address.
type identity struct {
	pid        int
	executable string
	addresses  string
}

type subject struct {
	process *process
	runtime func() runtime
	chooser chooser

	libraries sync.Map // their names, as keys
}

// NewReader returns a reader. code names the folders and packages of the user's code, and may be empty.
func NewReader(code []string, phase func() Phase) *Reader {
	hook, remove := writeNodeHook(code)
	return &Reader{code: code, phase: phase, hook: hook, removeHook: remove, subjects: map[identity]*subject{}}
}

// Variables returns the variables that the program needs. value returns the present value of a variable.
func (r *Reader) Variables(value func(name string) string) []string {
	return nodeVariables(r.hook, value)
}

// Working reports whether the program has been sent a message, and is not stopping.
func (r *Reader) Working() bool { return r.phase() == Working }

// Obstacle says why the stacks of some process cannot be read, or is empty.
func (r *Reader) Obstacle() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.subjects {
		if why, is := s.runtime().(unreadable); is {
			return string(why)
		}
	}
	return ""
}

// Libraries returns the libraries that have been on a stack while the program was at work, in lower case and without versions.
func (r *Reader) Libraries() (names []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.subjects {
		for name := range s.libraries.Range {
			names = append(names, packageOf(fmt.Sprint(name)))
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// Close removes the reader's files. The program must have ended.
func (r *Reader) Close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, s := range r.subjects {
		s.process.close()
	}
	_ = r.removeHook() // a temporary file
}

func (r *Reader) subjectOf(pid int) *subject {
	p := &process{pid: pid, code: r.code}
	p.executable, _ = os.Readlink(p.path("exe")) // an ended process has no runtime
	r.mu.Lock()
	defer r.mu.Unlock()
	id := identity{pid, p.executable, p.text("auxv")}
	if r.subjects[id] == nil {
		r.subjects[id] = &subject{process: p, runtime: sync.OnceValue(func() runtime { return recognize(p) })}
	}
	return r.subjects[id]
}

// Locate must get every write of the program. It returns the user's frames, innermost first, or nil.
func (r *Reader) Locate(ctx context.Context, w tracer.Write) []moment.Frame {
	phase := r.phase()
	needless := phase == Starting && (w.Kind == tracer.Lasting || w.Kind == tracer.Wakeup) // a start has hundreds
	if needless || phase == Stopping {
		return nil
	}
	s := r.subjectOf(w.Process)
	switch rt := s.runtime(); {
	case rt == nil:
	case w.Kind == tracer.Note, w.Kind == tracer.Wakeup:
		if l, listens := rt.(listener); listens {
			l.hear(ctx, w, phase)
		}
	default:
		return s.locate(ctx, w, phase).frames()
	}
	return nil
}

// handover is the time in which a thread that has given a write to a library begins to wait for the result.
const handover = 10 * time.Millisecond

func (s *subject) locate(ctx context.Context, w tracer.Write, phase Phase) stack {
	look := func() snapshot { return s.runtime().read(ctx, w).named(s.process.code) }
	now := look()
	if phase == Starting {
		s.chooser.noteIdle(now)
		return nil
	}
	for _, f := range slices.Concat(now.own, now.cause, slices.Concat(now.others...)) {
		if f.library != "" {
			s.libraries.Store(f.library, true)
		}
	}
	if found := s.chooser.choose(now); found != nil || now.own.hasUser() || now.others == nil {
		return found
	}
	select {
	case <-time.After(handover):
		return s.chooser.choose(look())
	case <-ctx.Done():
		return nil
	}
}

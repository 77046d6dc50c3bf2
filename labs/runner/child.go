package runner

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/brokers/process"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

// orphanTimeout is how long the output may stay open after the process has
// ended: only a grandchild can keep it.
const orphanTimeout = 2 * time.Second

// maxWords bounds what is kept of what a process says to people, in bytes. What a
// program of somebody else's writes comes there too.
const maxWords = 16 << 20

// child is one role's process.
type child struct {
	cmd     *exec.Cmd
	program int // the group of a foreign program that the role has started; 0: none
}

// exit is how a process ended.
type exit struct {
	code   int    // the exit code, or 128 + the signal
	signal string // empty when it exited by itself
	cut    bool   // something kept the output open; the rest of it is unknown
	failed error  // the output could not be kept
}

// startChild starts a process in a group of its own and reads both its outputs
// to their end into STEP.out.txt and STEP.err.txt. line is given every line of the
// first, lost is told when one of them cannot be kept, and ended is the last call.
func startChild(dir, step string, argv, env []string, line func(evidence.LogLine), lost func(error), ended func(exit)) (*child, error) {
	c := &child{cmd: exec.Command(argv[0], argv[1:]...)} //nolint:noctx // it is ended by signals, in the order that the scenario wants
	c.cmd.Env = env
	c.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	c.cmd.WaitDelay = orphanTimeout
	outputs := []*output{{step: step, name: step + labs.OutSuffix, line: line, lost: lost},
		{step: step, name: step + evidence.ErrSuffix, line: func(evidence.LogLine) {}, lost: lost, most: maxWords}}
	c.cmd.Stdout, c.cmd.Stderr = outputs[0], outputs[1]
	var err error
	for _, o := range outputs {
		if o.file, err = os.Create(filepath.Join(dir, o.name)); err != nil {
			break
		}
	}
	var over func() error
	if err == nil {
		over, err = process.Start(c.cmd)
	}
	if err != nil {
		for _, o := range outputs {
			o.file.Close() //nolint:errcheck // nothing was written; nil is fine too
		}
		return nil, fmt.Errorf("start %s: %w", step, err)
	}
	go func() { // ends with the process
		err := over()
		var x exit
		for _, o := range outputs {
			x.cut = x.cut || o.cut
			x.failed = errors.Join(x.failed, o.failed, o.file.Close())
		}
		if x.cut {
			c.kill(syscall.SIGKILL) //nolint:errcheck // who keeps it must not outlive the run; outside the group it is out of reach
		}
		x.code, x.signal = exitCode(c.cmd.ProcessState, err)
		ended(x)
	}()
	return c, nil
}

func exitCode(s *os.ProcessState, err error) (int, string) {
	if s == nil {
		return 1, fmt.Sprint(err)
	}
	if w, ok := s.Sys().(syscall.WaitStatus); ok && w.Signaled() {
		return 128 + int(w.Signal()), w.Signal().String()
	}
	return s.ExitCode(), ""
}

// output is one of a process's outputs on its way into a file.
type output struct {
	step, name string
	file       *os.File
	line       func(evidence.LogLine)
	lost       func(error)
	most       int64 // bytes that are kept; 0: all of them
	kept       int64
	full       bool  // a write has failed
	cut        bool  // it was closed before its end
	failed     error // it could not be read
}

// ReadFrom copies the output into its file and hands on every line when it is
// there. A line that is too long to parse is handed on cut. It never fails, so
// that exec's own copying goes on to the end.
func (o *output) ReadFrom(from io.Reader) (int64, error) {
	r := bufio.NewReaderSize(from, 64<<10)
	var text []byte
	for n := 1; ; {
		part, err := r.ReadSlice('\n')
		o.Write(part) //nolint:errcheck // it tells of it itself
		if room := evidence.MaxLine + 1 - len(text); room > 0 {
			text = append(text, part[:min(room, len(part))]...)
		}
		if errors.Is(err, bufio.ErrBufferFull) {
			continue
		}
		if len(text) > 0 {
			text = bytes.TrimSuffix(bytes.TrimSuffix(text, []byte("\n")), []byte("\r"))
			o.line(evidence.ReadLine(o.step, o.name, n, string(text)))
			text = text[:0]
			n++
		}
		switch {
		case err == nil:
			continue
		case errors.Is(err, os.ErrClosed):
			o.cut = true
		case !errors.Is(err, io.EOF):
			o.failed = fmt.Errorf("copy the output of %s: %w", o.step, err)
		}
		return 0, nil
	}
}

// Write tells of the first write that failed, and takes everything after it, so
// that the process never blocks on its own output.
func (o *output) Write(b []byte) (int, error) {
	if o.kept += int64(len(b)); o.most > 0 && o.kept > o.most {
		return len(b), nil
	}
	if !o.full {
		if _, err := o.file.Write(b); err != nil {
			o.full = true
			o.lost(fmt.Errorf("keep the output of %s: %w", o.step, err))
		}
	}
	return len(b), nil
}

// signal sends a signal to the group of a process that has not ended.
func (c *child) signal(s syscall.Signal) error {
	if errors.Is(c.cmd.Process.Signal(syscall.Signal(0)), os.ErrProcessDone) {
		return nil // its number may be another process's by now
	}
	return c.kill(s)
}

// kill sends a signal to the process's group.
func (c *child) kill(s syscall.Signal) error {
	if c.program != 0 {
		syscall.Kill(-c.program, s) //nolint:errcheck // it may have ended
	}
	if err := syscall.Kill(-c.cmd.Process.Pid, s); err != nil && !errors.Is(err, syscall.ESRCH) {
		return fmt.Errorf("send %s to %d: %w", s, c.cmd.Process.Pid, err)
	}
	return nil
}

// freeze sends SIGSTOP or SIGCONT and returns when the process stands still, or
// runs again.
func (c *child) freeze(ctx context.Context, sig syscall.Signal) error {
	if err := c.signal(sig); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, orphanTimeout)
	defer cancel()
	return process.AwaitStopped(ctx, c.cmd.Process.Pid, sig == syscall.SIGSTOP)
}

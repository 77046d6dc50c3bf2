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

// orphanTimeout is how long a grandchild may keep the output open after the process has exited.
const orphanTimeout = 2 * time.Second

// maxStderr limits the saved standard error of a process, in bytes, including the output of a
// user's program.
const maxStderr = 16 << 20

// child is the process of a role.
type child struct {
	cmd     *exec.Cmd
	done    chan struct{} // closed when the output is saved
	program int           // the process group of the user's program that the role started, or 0
}

// exit is how a process ended.
type exit struct {
	code   int    // the exit code, or 128 + the signal
	signal string // empty unless a signal ended the process
	cut    bool   // another process kept the output open, so the log may be incomplete
	failed error  // the output could not be saved
}

// startChild starts a process in a new process group and copies its output to STEP.out.txt and
// STEP.err.txt. line receives each line of standard output. lost is called if output cannot be
// saved. ended is called last.
func startChild(dir, step string, argv, env []string, line func(evidence.LogLine), lost func(error), ended func(exit)) (*child, error) {
	c := &child{cmd: exec.Command(argv[0], argv[1:]...), done: make(chan struct{})} //nolint:noctx // the runner ends the process with signals, in the scenario's order
	c.cmd.Env = env
	c.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	c.cmd.WaitDelay = orphanTimeout
	outputs := []*output{{step: step, name: step + labs.OutSuffix, line: line, lost: lost},
		{step: step, name: step + evidence.ErrSuffix, line: func(evidence.LogLine) {}, lost: lost, most: maxStderr}}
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
			c.kill(syscall.SIGKILL) //nolint:errcheck // best effort: the grandchild may have left the group
		}
		x.code, x.signal = exitCode(c.cmd.ProcessState, err)
		close(c.done)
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

// output copies a process's standard output or standard error to a file.
type output struct {
	step, name string
	file       *os.File
	line       func(evidence.LogLine)
	lost       func(error)
	most       int64 // maximum bytes to save; 0: no limit
	kept       int64
	full       bool  // a write has failed
	cut        bool  // the pipe was closed before EOF
	failed     error // the read error
}

// ReadFrom copies the output to the file and passes each line to o.line, truncating lines that are
// too long to parse. ReadFrom never fails, so os/exec copies until EOF.
func (o *output) ReadFrom(from io.Reader) (int64, error) {
	r := bufio.NewReaderSize(from, 64<<10)
	var text []byte
	for n := 1; ; {
		part, err := r.ReadSlice('\n')
		o.Write(part) //nolint:errcheck // Write reports errors through o.lost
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

// Write reports the first write error to o.lost and discards later output, so that the process
// never blocks.
func (o *output) Write(b []byte) (int, error) {
	if o.kept += int64(len(b)); o.most > 0 && o.kept > o.most {
		return len(b), nil
	}
	if !o.full {
		if _, err := o.file.Write(b); err != nil {
			o.full = true
			o.lost(fmt.Errorf("save the output of %s: %w", o.step, err))
		}
	}
	return len(b), nil
}

// signal sends a signal to the group of a process that has not ended.
func (c *child) signal(s syscall.Signal) error {
	if errors.Is(c.cmd.Process.Signal(syscall.Signal(0)), os.ErrProcessDone) {
		return nil // the pid may have been reused
	}
	return c.kill(s)
}

// kill sends a signal to the process's group.
func (c *child) kill(s syscall.Signal) error {
	if c.program != 0 {
		syscall.Kill(-c.program, s) //nolint:errcheck // the program may have exited
	}
	if err := syscall.Kill(-c.cmd.Process.Pid, s); err != nil && !errors.Is(err, syscall.ESRCH) {
		return fmt.Errorf("send %s to %d: %w", s, c.cmd.Process.Pid, err)
	}
	return nil
}

// freeze sends SIGSTOP or SIGCONT and waits until the process has stopped or resumed.
func (c *child) freeze(ctx context.Context, sig syscall.Signal) error {
	if err := c.signal(sig); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, orphanTimeout)
	defer cancel()
	return process.AwaitStopped(ctx, c.cmd.Process.Pid, sig == syscall.SIGSTOP)
}

package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/internal/process"
	"github.com/mqlab/mqlab/scenario"
)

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
	stdout := &output{step: step, name: step + scenario.OutSuffix, line: line, lost: lost}
	stderr := &output{step: step, name: step + evidence.ErrSuffix, line: func(evidence.LogLine) {}, lost: lost, most: maxStderr}
	outputs := []*output{stdout, stderr}
	err := cmp.Or(stdout.open(dir), stderr.open(dir))
	var over func() error
	if err == nil {
		c.cmd.Stdout, c.cmd.Stderr = stdout.writeEnd, stderr.writeEnd
		over, err = process.Start(c.cmd)
	}
	for _, o := range outputs {
		o.writeEnd.Close() //nolint:errcheck // the process has its own copy; nil is fine too
	}
	if err != nil {
		for _, o := range outputs {
			o.close() //nolint:errcheck // nothing was written
		}
		return nil, fmt.Errorf("start %s: %w", step, err)
	}
	go func() { // ends with the process
		var copying sync.WaitGroup
		for _, o := range outputs {
			copying.Go(o.copy)
		}
		err := over()
		for _, o := range outputs {
			_ = o.readEnd.SetReadDeadline(time.Now().Add(orphanTimeout)) // an open pipe accepts any deadline
		}
		copying.Wait()
		var x exit
		for _, o := range outputs {
			x.cut = x.cut || o.cut
			x.failed = errors.Join(x.failed, o.failed, o.close())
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

package launch

import (
	"crypto/rand"
	"fmt"
	"os/exec"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/internal/process"
	"github.com/mqlab/mqlab/observe/tracer"
)

// untraced is a program in its own process group. Descendants that leave the group are found
// by a mark in their environment.
type untraced struct {
	cmd            *exec.Cmd
	mark           string
	done, mainDone chan struct{}
}

func (l *Launcher) startUntraced(o tracer.Options) (Process, error) {
	if l.Fence != nil && l.Fence.Closed {
		return nil, fmt.Errorf("keep the program away from other servers: %w", l.Untraced)
	}
	if l.Clock != nil {
		l.Clock.Spoil(l.Untraced)
	}
	u := &untraced{cmd: exec.Command(o.Command[0], o.Command[1:]...), mark: "MQLAB_INSTANCE=" + rand.Text(), done: make(chan struct{}), mainDone: make(chan struct{})}
	u.cmd.Env, u.cmd.Stdout, u.cmd.Stderr = append(o.Env, u.mark), o.Output, o.Output
	u.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	wait, err := process.Start(u.cmd)
	if err != nil {
		return nil, err
	}
	go func() { // ends with the program
		wait() //nolint:errcheck // Exit has the result
		close(u.mainDone)
		u.Kill()
		process.EndMarked(u.mark)
		close(u.done)
	}()
	return u, nil
}

func (u *untraced) Signal(s syscall.Signal, all bool) {
	if !all {
		_ = u.cmd.Process.Signal(s) // fails if the process has ended
		return
	}
	_ = syscall.Kill(-u.PID(), s)
	for _, pid := range process.Marked(u.mark) {
		if group, err := syscall.Getpgid(pid); err == nil && group != u.PID() {
			_ = syscall.Kill(pid, s)
		}
	}
}

func (u *untraced) Exit() (int, syscall.Signal) {
	status := u.cmd.ProcessState.Sys().(syscall.WaitStatus)
	return max(0, status.ExitStatus()), max(0, status.Signal())
}

func (u *untraced) PID() int                    { return u.cmd.Process.Pid }
func (u *untraced) Kill()                       { u.Signal(syscall.SIGKILL, true) }
func (u *untraced) Fail(int)                    {}
func (u *untraced) Done() <-chan struct{}       { return u.done }
func (u *untraced) MainDone() <-chan struct{}   { return u.mainDone }
func (u *untraced) Refused() error              { return nil }
func (u *untraced) Idle() (idle, alone bool)    { return true, false }
func (u *untraced) Handles(syscall.Signal) bool { return true }
func (u *untraced) Forked(time.Time) bool       { return true }
func (u *untraced) Mapped() []string            { return nil }
func (u *untraced) Queried() time.Time          { return time.Time{} }

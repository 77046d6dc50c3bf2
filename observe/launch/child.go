package launch

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/internal/dbserver"
	"github.com/mqlab/mqlab/internal/process"
	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/observe/tracer"
)

// This file runs the command lines of servers and of their tools, and ends them with all their descendants.

// shell has a path, because mqlab's PATH means nothing in another root.
const shell = "/bin/sh"

// grace is the time that a server has to end after SIGTERM.
const grace = 5 * time.Second

// Child is a command line with all its descendants.
type Child struct {
	Done   chan struct{}        // closed when the command has ended; a daemon may live on
	err    error                // valid after Done is closed
	Stop   func()               // ends all processes, except an untraced daemon that rewrites its title
	Signal func(syscall.Signal) // reaches only the main process

	mu     sync.Mutex
	output Tail

	Leash  *os.File // an untraced command ends when this pipe closes
	Helper *Helper  // nil for an untraced command
}

func (c *Child) Write(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.output.Write(b)
}

// Failure requires that the command has ended.
func (c *Child) Failure() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.output.Explain(c.err)
}

// Lines returns the end of the output.
func (c *Child) Lines(n int) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.output.Lines(n)
}

// leashed runs its argument, and kills its process group when the file 3 ends. A killed mqlab thus
// leaves only daemons behind. Until then, the waiting shell keeps other processes from getting the group's ID.
const leashed = `(trap '' HUP INT TERM; read -r _ <&3; kill -KILL 0) >/dev/null 2>&1 & exec sh -c "$1" 3<&-`

// SpawnIn is Spawn for a view, whose root must have a shell.
func SpawnIn(view confine.View, command string, env []string) (*Child, error) {
	collar, leash, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer collar.Close()                  //nolint:errcheck // the command has its own copy
	mark := "MQLAB_SERVER=" + rand.Text() // finds the descendants
	c := &Child{Done: make(chan struct{}), Leash: leash}
	cmd := exec.Command(shell, "-c", leashed, "sh", command) //nolint:noctx // Stop ends the command in order
	cmd.ExtraFiles, cmd.Env = []*os.File{collar}, append(env, mark)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = c, c, time.Second
	cmd.Dir, cmd.SysProcAttr = view.Dir, Attributes(view)
	wait, err := process.Start(cmd)
	if err != nil {
		return nil, errors.Join(err, leash.Close())
	}
	go func() { // ends with the command; Stop waits for that
		if err := wait(); !cmd.ProcessState.Success() {
			c.err = err
		}
		close(c.Done)
	}()
	c.Signal = func(s syscall.Signal) { _ = cmd.Process.Signal(s) } // fails if the process has ended
	c.Stop = func() {
		signal := func(s syscall.Signal) { _ = syscall.Kill(-cmd.Process.Pid, s) } // fails if the group has ended
		terminate(signal, c.Done)
		signal(syscall.SIGKILL) // a server that rewrites its title has lost the mark
		leash.Close()           //nolint:errcheck // nothing was written
		process.EndMarked(mark)
		<-c.Done
	}
	return c, nil
}

// Attributes start a process in a view, with a process group of its own.
func Attributes(view confine.View) *syscall.SysProcAttr {
	a := &syscall.SysProcAttr{Setpgid: true, Chroot: view.Root}
	if user := view.Account; user != nil {
		a.Credential = &syscall.Credential{Uid: user.UID, Gid: user.GID, Groups: user.Groups}
	}
	return a
}

// SpawnTraced starts a command under the tracer. The kernel kills traced processes when mqlab dies.
// after runs when all processes have ended.
func SpawnTraced(command string, t tracer.Options, after func()) (_ *Child, err error) {
	c := &Child{Done: make(chan struct{})}
	t.Command = []string{shell, "-c", command}
	if c.Helper, err = StartHelper(t, c, nil); err != nil {
		after()
		return nil, err
	}
	go func() { // ends with the command; Stop waits for that
		if c.err = c.Helper.Wait(context.Background()); c.err != nil {
			c.Helper.Close() // for the last line of the output
		}
		close(c.Done)
	}()
	c.Signal = func(s syscall.Signal) { c.Helper.Signal(s, false) }
	c.Stop = func() {
		terminate(func(s syscall.Signal) { c.Helper.Signal(s, true) }, c.Helper.Done())
		<-c.Done
		c.Helper.Close()
		after()
	}
	return c, nil
}

func terminate(signal func(syscall.Signal), ended <-chan struct{}) {
	signal(syscall.SIGTERM)
	select {
	case <-ended:
	case <-time.After(grace):
		signal(syscall.SIGKILL)
	}
}

// Quote makes each text a single word for the shell.
func Quote(texts ...string) string {
	var words []string
	for _, text := range texts {
		words = append(words, "'"+strings.ReplaceAll(text, "'", `'\''`)+"'")
	}
	return strings.Join(words, " ")
}

// Unprivileged returns the beginning of a command that does not run as root, and gives that user a folder.
func Unprivileged(dir string) (string, error) {
	owner, err := dbserver.Unprivileged(dir)
	if owner == nil || err != nil {
		return "", err
	}
	setpriv, err := exec.LookPath("setpriv")
	if err != nil {
		return "", errors.New("install setpriv from util-linux, or run mqlab as another user")
	}
	return fmt.Sprintf("%s --reuid %d --regid %d --clear-groups ", Quote(setpriv), owner.Uid, owner.Gid), nil
}

package servers

import (
	"context"
	"crypto/rand"
	"errors"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/brokers/process"
	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/tracer"
)

// grace is the time that a server has to end after SIGTERM.
const grace = 5 * time.Second

// child is a command line with all its descendants.
type child struct {
	done chan struct{} // closed when the command has ended; a daemon may live on
	err  error         // valid after done is closed
	stop func()        // ends all processes, except an untraced daemon that rewrites its title

	mu     sync.Mutex
	output launch.Tail

	leash  *os.File       // an untraced command ends when this pipe closes
	helper *launch.Helper // nil for an untraced command
}

func (c *child) Write(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.output.Write(b)
}

// failure requires that the command has ended.
func (c *child) failure() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.output.Explain(c.err)
}

// leashed runs its argument, and kills its process group when the file 3 ends. A killed mqlab thus
// leaves only daemons behind. Until then, the waiting shell keeps other processes from getting the group's ID.
const leashed = `(trap '' HUP INT TERM; read -r _ <&3; kill -KILL 0) >/dev/null 2>&1 & exec sh -c "$1" 3<&-`

// spawn starts a command without the tracer. env is the complete environment.
func spawn(command string, env []string) (*child, error) {
	collar, leash, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	defer collar.Close()                  //nolint:errcheck // the command has its own copy
	mark := "MQLAB_SERVER=" + rand.Text() // finds the descendants
	c := &child{done: make(chan struct{}), leash: leash}
	cmd := exec.Command("sh", "-c", leashed, "sh", command) //nolint:noctx // stop ends the command in order
	cmd.ExtraFiles, cmd.Env = []*os.File{collar}, append(env, mark)
	cmd.Stdout, cmd.Stderr, cmd.WaitDelay = c, c, time.Second
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	wait, err := process.Start(cmd)
	if err != nil {
		return nil, errors.Join(err, leash.Close())
	}
	go func() { // ends with the command; stop waits for that
		if err := wait(); !cmd.ProcessState.Success() {
			c.err = err
		}
		close(c.done)
	}()
	c.stop = func() {
		signal := func(s syscall.Signal) { _ = syscall.Kill(-cmd.Process.Pid, s) } // fails if the group has ended
		terminate(signal, c.done)
		signal(syscall.SIGKILL) // a server that rewrites its title has lost the mark
		leash.Close()           //nolint:errcheck // nothing was written
		process.EndMarked(mark)
		<-c.done
	}
	return c, nil
}

// spawnTraced starts a command under the tracer. The kernel kills traced processes when mqlab dies.
// after runs when all processes have ended.
func spawnTraced(command string, t tracer.Options, after func()) (_ *child, err error) {
	c := &child{done: make(chan struct{})}
	t.Command = []string{"sh", "-c", command}
	if c.helper, err = launch.StartHelper(t, c, nil); err != nil {
		after()
		return nil, err
	}
	go func() { // ends with the command; stop waits for that
		if c.err = c.helper.Wait(context.Background()); c.err != nil {
			c.helper.Close() // for the last line of the output
		}
		close(c.done)
	}()
	c.stop = func() {
		terminate(func(s syscall.Signal) { c.helper.Signal(s, true) }, c.helper.Done())
		<-c.done
		c.helper.Close()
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

package process

import (
	"context"
	"fmt"
	"os/exec"
	"runtime"
	"syscall"
	"time"
)

// Start starts c and returns a function that waits for its exit. On Linux the child, in
// any state, is killed when this process exits.
func Start(c *exec.Cmd) (wait func() error, err error) {
	started, ended := make(chan error), make(chan error, 1)
	go func() { // ends with the process
		// The kernel signals the child when the starting thread exits, so that thread must
		// outlive the child: PR_SET_PDEATHSIG(2const).
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()
		dieWithParent(c)
		err := c.Start()
		started <- err
		if err == nil {
			ended <- c.Wait()
		}
	}()
	return func() error { return <-ended }, <-started
}

// AwaitStopped waits until Stopped(pid) equals want.
func AwaitStopped(ctx context.Context, pid int, want bool) error {
	for {
		stopped, err := Stopped(pid)
		if err != nil || stopped == want {
			return err
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("process %d: stopped is %v, want %v: %w", pid, stopped, want, ctx.Err())
		case <-time.After(time.Millisecond):
		}
	}
}

// endTimeout bounds EndMarked.
const endTimeout = 10 * time.Second

// EndMarked kills every process that Marked finds, including processes started meanwhile.
func EndMarked(entry string) {
	for end := time.Now().Add(endTimeout); time.Now().Before(end); time.Sleep(time.Millisecond) {
		left := Marked(entry)
		if len(left) == 0 {
			return
		}
		for _, pid := range left {
			syscall.Kill(pid, syscall.SIGKILL) //nolint:errcheck // the process may have exited
		}
	}
}

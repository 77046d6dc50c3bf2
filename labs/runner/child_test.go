package runner

import (
	"os/exec"
	"syscall"
	"testing"

	"github.com/mqlab/mqlab/labs/evidence"
)

// An exited process must not be signalled, because its pid may be reused. Here a bystander has the
// pid.
func TestSignalAfterTheEnd(t *testing.T) {
	t.Parallel()
	ended := make(chan exit, 1)
	c, err := startChild(t.TempDir(), "step", []string{"true"}, nil, func(evidence.LogLine) {}, func(error) {}, func(x exit) { ended <- x })
	if err != nil {
		t.Fatal(err)
	}
	if x := <-ended; x.code != 0 || x.failed != nil {
		t.Fatalf("the process ended with %+v", x)
	}
	bystander := exec.CommandContext(t.Context(), "cat")
	bystander.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	in, err := bystander.StdinPipe()
	if err == nil {
		err = bystander.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	c.cmd.Process.Pid = bystander.Process.Pid
	if err := c.signal(syscall.SIGKILL); err != nil {
		t.Error(err)
	}
	if err := in.Close(); err != nil {
		t.Error(err)
	}
	if err := bystander.Wait(); err != nil {
		t.Errorf("the bystander: %v", err)
	}
}

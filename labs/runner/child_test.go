package runner

import (
	"os/exec"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/mqlab/mqlab/evidence"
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

// A busy disk or a stalled machine can hold up the reader until long after the process has exited.
func TestSlowReaderLosesNoOutput(t *testing.T) {
	t.Parallel()
	const lines = 10_000 // less than a pipe holds
	read, ended := 0, make(chan exit, 1)
	line := func(evidence.LogLine) {
		if read++; read == 1 {
			time.Sleep(orphanTimeout + time.Second) // this delay is the subject of the test
		}
	}
	argv := []string{"seq", strconv.Itoa(lines)}
	if _, err := startChild(t.TempDir(), "step", argv, nil, line, func(error) {}, func(x exit) { ended <- x }); err != nil {
		t.Fatal(err)
	}
	if x := <-ended; x != (exit{}) || read != lines {
		t.Errorf("the process ended with %+v after %d of %d lines", x, read, lines)
	}
}

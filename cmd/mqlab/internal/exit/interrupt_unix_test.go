//go:build unix

package exit

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"syscall"
	"testing"
	"time"

	"github.com/spf13/cobra"
)

const childVariable = "MQLAB_TEST_INTERRUPTED"

// TestChild is the command of the other tests. It answers each line of its input while it shuts down.
func TestChild(t *testing.T) {
	if os.Getenv(childVariable) == "" {
		return
	}
	var cmd cobra.Command
	cmd.SetContext(t.Context())
	_ = Interruptible(func(ctx context.Context, _ []string) error {
		fmt.Println("running")
		<-ctx.Done()
		fmt.Println("stopping")
		for input := bufio.NewScanner(os.Stdin); input.Scan(); {
			fmt.Println("alive")
		}
		return nil
	})(&cmd, nil)
}

type child struct {
	*exec.Cmd
	input  io.WriteCloser
	output *bufio.Scanner
}

// interrupted returns a child that has begun to shut down after a signal.
func interrupted(t *testing.T, first syscall.Signal) child {
	t.Helper()
	c := child{Cmd: exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestChild$")}
	c.Env = append(os.Environ(), childVariable+"=1")
	c.input, _ = c.StdinPipe()
	output, _ := c.StdoutPipe()
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Wait() })
	c.output = bufio.NewScanner(output)
	if !c.output.Scan() || c.Process.Signal(first) != nil || !c.output.Scan() {
		t.Fatalf("the child has not survived %v", first)
	}
	return c
}

func (c child) survives(s syscall.Signal) bool {
	_ = c.Process.Signal(s)
	_, _ = fmt.Fprintln(c.input)
	return c.output.Scan()
}

func TestARepeatedSIGTERMLetsTheShutdownFinish(t *testing.T) {
	for _, first := range []syscall.Signal{syscall.SIGTERM, syscall.SIGINT} {
		c := interrupted(t, first)
		for range 100 {
			if !c.survives(syscall.SIGTERM) {
				t.Fatalf("SIGTERM after %v has killed the child", first)
			}
		}
	}
}

func TestOnlyALaterCtrlCKills(t *testing.T) {
	began := time.Now()
	c := interrupted(t, syscall.SIGINT)
	for c.survives(syscall.SIGINT) {
		if time.Since(began) > time.Minute {
			t.Fatal("Ctrl-C does not kill the child")
		}
	}
	if lived := time.Since(began); lived < echo {
		t.Errorf("the child has died after %v", lived)
	}
}

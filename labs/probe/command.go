package probe

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os/exec"
	"strings"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/tracer"
	"github.com/mqlab/mqlab/labs"
)

func readCommand(ctx context.Context, p labs.Probe) ([]string, error) {
	out, err := shell(ctx, p.Target)
	return strings.Split(out, "\n"), err
}

func seedCommand(ctx context.Context, p labs.Probe) error {
	_, err := shell(ctx, p.Target)
	return err
}

// shell runs a command line and returns its output. An error includes the last line of standard error.
func shell(ctx context.Context, command string) (string, error) {
	var out, errs bytes.Buffer
	err := passageOf(ctx).run(ctx, command, &out, &errs)
	if said := strings.TrimSpace(errs.String()); err != nil && said != "" {
		err = fmt.Errorf("%w: %s", err, said[strings.LastIndexByte(said, '\n')+1:])
	}
	return out.String(), err
}

// run traces a command only if its connections must be led.
func (p passage) run(ctx context.Context, command string, out, errs io.Writer) error {
	c := exec.CommandContext(ctx, "sh", "-c", command)
	c.Env = append(c.Environ(), p.env...)
	if !p.fence.Leads() {
		c.Stdout, c.Stderr, c.WaitDelay = out, errs, time.Second // a child of the shell can keep the pipes open
		return c.Run()
	}
	t := tracer.Options{Command: c.Args, Env: c.Environ(), Clock: p.clock}
	defer p.fence.Guide(ctx, &t)()
	h, err := launch.StartHelper(t, out, errs)
	if err != nil {
		return err
	}
	defer h.Close()
	err = h.Wait(ctx)
	select {
	case <-h.Done():
	case <-ctx.Done():
	case <-time.After(time.Second): // as above
		err = cmp.Or(err, exec.ErrWaitDelay)
	}
	return err
}

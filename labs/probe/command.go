package probe

import (
	"bytes"
	"context"
	"fmt"
	"os/exec"
	"strings"
	"time"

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
	c := exec.CommandContext(ctx, "sh", "-c", command)
	c.Stdout, c.Stderr, c.WaitDelay = &out, &errs, time.Second // a child of the shell can keep the pipes open
	err := c.Run()
	if said := strings.TrimSpace(errs.String()); err != nil && said != "" {
		err = fmt.Errorf("%w: %s", err, said[strings.LastIndexByte(said, '\n')+1:])
	}
	return out.String(), err
}

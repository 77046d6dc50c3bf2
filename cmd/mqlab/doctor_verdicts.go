package main

import (
	"context"
	"fmt"

	"github.com/mqlab/mqlab/cmd/mqlab/linux"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/compose/container"
)

// containers is the result of checkContainers.
type containers struct {
	architecture string // of the engine
	missing      error
}

// checkContainers finds out whether a service can be tested in a container.
func checkContainers(ctx context.Context, o *compose.Opener) (c containers) {
	c.architecture, c.missing = o.Providers[compose.Container].(*container.Provider).Architecture(ctx)
	if c.missing == nil {
		c.missing = container.CheckCompose(ctx)
	}
	if c.missing == nil {
		_, c.missing = linux.Files(o.Program[0], c.architecture)
	}
	return c
}

// verdictTable lists the verdicts of each form of a test, in columns that tabs separate.
func verdictTable(untraced error, c containers) string {
	const all = "SAFE, NOT SAFE or INCONCLUSIVE"
	command, service := all, fmt.Sprintf("%s; never SAFE for an image that is not linux/%s", all, c.architecture)
	if untraced != nil {
		command = fmt.Sprintf("none: %v", untraced)
	}
	if c.missing != nil {
		service = fmt.Sprintf("none: %v", c.missing)
	}
	return fmt.Sprintf("TEST\tVERDICTS\nmqlab test -- COMMAND\t%s\nmqlab test --compose, --image\t%s\n", command, service)
}

package main

import (
	"context"
	"fmt"
	"os"
	"slices"

	"github.com/mqlab/mqlab/cmd/mqlab/linux"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/compose/container"
	"github.com/mqlab/mqlab/gate/tracer"
	"github.com/mqlab/mqlab/labs/source"
)

// warnUntraced says before a test that this machine cannot give SAFE, and names the cure.
func (a *app) warnUntraced(f *testFlags) {
	if err := tracer.Check(); err != nil {
		a.say("%s", untracedWarning(err, f.file, filterOf(f.lab()).HideArguments(os.Args[1:]), len(f.command)))
	}
}

// untracedWarning is the text of warnUntraced. file is the configuration file, or "". Without such
// a file, the last words of args are the program's command.
func untracedWarning(why error, file string, args []string, words int) string {
	text := fmt.Sprintf("mqlab cannot see the program's writes here, so the best verdict is INCONCLUSIVE: %v.\n"+
		"A test in a container can be SAFE", why)
	if file != "" {
		return text + ": in " + file + ", replace command with compose: SERVICE or image: IMAGE."
	}
	flags := slices.Clone(args[:max(0, len(args)-words)])
	if len(flags) > 0 && flags[len(flags)-1] == "--" {
		flags = flags[:len(flags)-1]
	}
	return fmt.Sprintf("%s. Give the probe the paths and hosts that the container sees, and run either command:\n"+
		"  mqlab %s --compose SERVICE\n  mqlab %[2]s --image IMAGE -- %s",
		text, source.Shell(flags...), source.Shell(args[max(0, len(args)-words):]...))
}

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
		_, c.missing = linux.Executable(o.Program[0], c.architecture)
	}
	return c
}

// verdictTable lists the verdicts of each form of a test, in columns that tabs separate.
func verdictTable(untraced error, c containers) string {
	const all = "SAFE, NOT SAFE or INCONCLUSIVE"
	command, service := all, fmt.Sprintf("%s; never SAFE for an image that is not linux/%s", all, c.architecture)
	if untraced != nil {
		command = fmt.Sprintf("NOT SAFE or INCONCLUSIVE, never SAFE: %v", untraced)
	}
	if c.missing != nil {
		service = fmt.Sprintf("none: %v", c.missing)
	}
	return fmt.Sprintf("TEST\tVERDICTS\nmqlab test -- COMMAND\t%s\nmqlab test --compose, --image\t%s\n", command, service)
}

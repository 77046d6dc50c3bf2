package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/expected"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/role"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// roleMain runs `mqlab role`, the process of a step. Every run starts about five roles, so
// roleMain parses its own flags instead of building cobra's command tree.
func roleMain(ctx context.Context, args []string, protocol func(product string) *wire.Protocol) (int, error) {
	if len(args) == 0 || strings.HasPrefix(args[0], "-") {
		return 0, fmt.Errorf("usage: %s=URL mqlab role ROLE --lab BROKER/NAME [--step STEP] [--store DIR] [--received N]; roles: %s",
			role.EnvBroker, strings.Join(scenario.Roles(), ", "))
	}
	o := role.Options{Role: args[0], Registry: products.Registry(), Protocol: protocol, Catalogue: scenario.NewCatalogue(labs.Files(), expected.Files(), products.Registry()),
		Out: os.Stdout, Err: os.Stderr, Exit: os.Exit}
	if !slices.Contains(scenario.Roles(), o.Role) {
		return 0, fmt.Errorf("no role is named %q%s", o.Role, source.Nearest(o.Role, scenario.Roles()))
	}
	fs := flag.NewFlagSet("mqlab role "+o.Role, flag.ContinueOnError)
	fs.StringVar(&o.Lab, "lab", "", "the lab, as `BROKER/NAME`")
	fs.StringVar(&o.Step, "step", "", "`STEP` to run (default: the lab's first step with this role)")
	fs.StringVar(&o.Run, "run", "", "run `ID`, appended to every name on the broker")
	fs.StringVar(&o.Store, "store", ".", "`DIR` for the database files")
	fs.IntVar(&o.Received, "received", 0, "exit after `N` deliveries")
	fs.StringVar(&o.Folder, "folder", "", "take the scenario, run ID and databases from the active run in `DIR`")
	fs.BoolVar(&o.Peek, "peek", false, "let inspect-db read while consumers are running")
	dir := fs.String("labs", "", "read labs from `DIR`")
	if err := fs.Parse(args[1:]); err != nil {
		return role.ExitUsage, nil // package flag has printed the error
	}
	if *dir != "" {
		c, err := o.Catalogue.In(*dir)
		if err != nil {
			return 0, err
		}
		o.Catalogue = c
	}
	o.Sink, o.Databases = os.Getenv(scenario.EnvSink), map[string]string{}
	for _, name := range scenario.Databases() {
		o.Databases[name] = os.Getenv(scenario.EnvDatabase(name))
	}
	if url := os.Getenv(role.EnvBroker); url != "" {
		a, err := brokers.ParseAddress(url)
		if err != nil {
			return 0, err
		}
		o.Address = a
	}
	return role.Run(ctx, o), nil
}

// roleCommand only provides the help page. Main runs roles without cobra.
func (a *app) roleCommand() *cobra.Command {
	return &cobra.Command{Use: "role ROLE --lab BROKER/NAME", Short: "run a single process of a lab manually",
		Long: fmt.Sprintf("role runs a single process of a lab against the broker in %s. Unlike in `mqlab run`,\nthe process stops at no checkpoint, and names on the broker get no run ID by default.\n\nRoles: %s.\n`mqlab role ROLE --help` lists the flags.",
			scenario.EnvBroker, strings.Join(scenario.Roles(), ", ")),
		Example: "  mqlab broker up rabbitmq\n  mqlab role setup --lab rabbitmq/basic\n  mqlab role consumer --lab rabbitmq/basic",
		RunE:    func(c *cobra.Command, _ []string) error { return c.Help() }}
}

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
	"github.com/mqlab/mqlab/cmd/mqlab/role"
	"github.com/mqlab/mqlab/expected"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/source"
)

// roleMain is the hidden command that a step's process runs. It parses its own
// flags: five of them start in every run, and cobra's tree is not needed.
func roleMain(ctx context.Context, args []string, protocol func(product string) *wire.Protocol) (int, error) {
	if len(args) == 0 || strings.HasPrefix(args[0], "-") {
		return 0, fmt.Errorf("usage: %s=URL mqlab role ROLE --lab BROKER/NAME [--step STEP] [--store DIR] [--received N]; there is %s",
			role.EnvBroker, strings.Join(labs.Roles(), ", "))
	}
	o := role.Options{Role: args[0], Registry: registry(), Protocol: protocol, Catalogue: labs.NewCatalogue(expected.Files()),
		Out: os.Stdout, Err: os.Stderr, Exit: os.Exit}
	if !slices.Contains(labs.Roles(), o.Role) {
		return 0, fmt.Errorf("no role is named %q%s", o.Role, source.Nearest(o.Role, labs.Roles()))
	}
	fs := flag.NewFlagSet("mqlab role "+o.Role, flag.ContinueOnError)
	fs.StringVar(&o.Lab, "lab", "", "BROKER/NAME")
	fs.StringVar(&o.Step, "step", "", "the lab's step; default: its first with this role")
	fs.StringVar(&o.Run, "run", "", "the run's id, a suffix of every name on the broker")
	fs.StringVar(&o.Store, "store", ".", "the folder of the databases")
	fs.IntVar(&o.Received, "received", 0, "end after so many deliveries")
	fs.StringVar(&o.Folder, "folder", "", "the folder of a run that goes on: its scenario, its id, its databases")
	fs.BoolVar(&o.Peek, "peek", false, "inspect-db looks while consumers run")
	dir := fs.String("labs", "", "a folder with labs of one's own")
	if err := fs.Parse(args[1:]); err != nil {
		return role.ExitUsage, nil // flag has printed it
	}
	if *dir != "" {
		c, err := o.Catalogue.In(*dir)
		if err != nil {
			return 0, err
		}
		o.Catalogue = c
	}
	o.Sink, o.Databases = os.Getenv(labs.EnvSink), map[string]string{}
	for _, name := range labs.Databases() {
		o.Databases[name] = os.Getenv(labs.EnvDatabase(name))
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

// roleCommand is the page of a command that never gets here: see Main.
func (a *app) roleCommand() *cobra.Command {
	return &cobra.Command{Use: "role ROLE --lab BROKER/NAME", Short: "be one process of a lab by hand: no gate, plain names on the broker",
		Long: fmt.Sprintf("role does what a child of `mqlab run` does, on the broker whose address is in %s.\nThere is %s. `mqlab role ROLE --help` lists the flags.",
			labs.EnvBroker, strings.Join(labs.Roles(), ", ")),
		Example: "  mqlab broker up rabbitmq\n  mqlab role setup --lab rabbitmq/basic\n  mqlab role consumer --lab rabbitmq/basic",
		RunE:    func(c *cobra.Command, _ []string) error { return c.Help() }}
}

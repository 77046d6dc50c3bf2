package main

import (
	"context"
	"fmt"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/servicetest"
)

// diagnosed is the state of a provider for a product.
type diagnosed struct {
	Broker string `json:"broker"`
	compose.Diagnosis
}

func (a *app) doctorCommand() *cobra.Command {
	var asJSON bool
	c := &cobra.Command{Use: "doctor [PRODUCT]", Short: "show which brokers can run here and which requirements are missing",
		Long: "doctor shows which brokers can run here, which verdicts mqlab test can give, which servers the\nsandbox has, and which " +
			"requirements are missing.\nWith PRODUCT, doctor also lists the features that the simulated broker does not support.",
		Args: cobra.MaximumNArgs(1), Example: "  mqlab doctor\n  mqlab doctor kafka\n  mqlab doctor --json",
		ValidArgsFunction: cobra.FixedCompletions(products.Registry().Names(), cobra.ShellCompDirectiveNoFileComp)}
	c.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	c.RunE = exit.Interruptible(func(ctx context.Context, names []string) error { return a.doctor(ctx, names, asJSON) })
	return c
}

func (a *app) doctor(ctx context.Context, names []string, asJSON bool) error {
	o, err := a.opener()
	if err != nil {
		return err
	}
	defer a.close(o)
	whole := len(names) == 0
	if whole {
		names = o.Registry.Names()
	} else if _, err := o.Registry.Driver(names[0]); err != nil {
		return exit.Usagef("%w", err)
	}
	var rows []diagnosed
	for _, name := range names {
		for _, d := range o.Diagnose(ctx, name) {
			rows = append(rows, diagnosed{name, d})
		}
	}
	if asJSON {
		return report.Print(a.Out, rows)
	}
	w := tabwriter.NewWriter(a.Out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "BROKER\tPROVIDER\tSTATE") //nolint:errcheck // Flush returns the error
	for _, r := range rows {
		fmt.Fprintf(w, "%s\t%s\t%s\n", r.Broker, compose.DisplayName(r.Provider), r.State) //nolint:errcheck // as above
	}
	if p, ok := products.Named(names[0]); ok && len(names) == 1 {
		fmt.Fprintf(w, "\nThe simulated broker does not support:\n  %s\n", strings.Join(p.Compose.NotServed(), "\n  ")) //nolint:errcheck // as above
	}
	if whole {
		fmt.Fprint(w, "\n"+verdictTable(tracer.Check(), checkContainers(ctx, o))) //nolint:errcheck // as above
		fmt.Fprintln(w, "\nSANDBOX\tSTATE")                                       //nolint:errcheck // as above
		for _, part := range servicetest.SandboxParts(ctx) {
			fmt.Fprintf(w, "%s\t%s\n", part[0], part[1]) //nolint:errcheck // as above
		}
	}
	return w.Flush()
}

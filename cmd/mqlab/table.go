package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/report/crashes"
	"github.com/mqlab/mqlab/report/page"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// tableLab is the lab whose design and crash point a table varies.
const tableLab = "consumer-crash"

func (a *app) tableCommand() *cobra.Command {
	f := runFlags{repeat: 1}
	c := &cobra.Command{
		Use:   "table BROKER [DESIGN...]",
		Short: "show where a consumer must not die",
		Long: "table crashes each consumer design at each of its checkpoints, and prints whether the orders were\n" +
			"handled once, LOST or DUPLICATED. Each cell is a run of BROKER/" + tableLab + ". Without a DESIGN,\n" +
			"table tries them all (see mqlab help designs).\n\n" +
			"A lost or duplicated order is a result, so the exit code is 0 if no cell is unknown.",
		Example: "  mqlab table rabbitmq split-transaction transactional-dedupe\n  mqlab table kafka --html table.html",
		Args:    cobra.MinimumNArgs(1),
		ValidArgsFunction: func(_ *cobra.Command, args []string, _ string) ([]string, cobra.ShellCompDirective) {
			if len(args) == 0 {
				return products.Registry().Names(), cobra.ShellCompDirectiveNoFileComp
			}
			return scenario.DesignNames(), cobra.ShellCompDirectiveNoFileComp
		},
		RunE: exit.Interruptible(func(ctx context.Context, args []string) error { return a.runTable(ctx, args[0], args[1:], f) }),
	}
	f.commonFlags(c)
	a.hideFlag(c)
	return c
}

func (a *app) runTable(ctx context.Context, product string, designs []string, f runFlags) error {
	if err := a.begin(&f); err != nil {
		return err
	}
	jobs, err := a.tableJobs(product, designs, f)
	if err != nil {
		return err
	}
	announce := func(j job, started int) { a.Status(fmt.Sprintf("[%d/%d]%s", started, len(jobs), j.lab.Changed)) }
	results, err := a.runAll(ctx, jobs, f, announce, func(*result) {})
	a.Status("")
	switch {
	case err != nil:
		return err
	case ctx.Err() != nil:
		return exit.With(exit.Interrupted, nil)
	}
	entries, w := entriesOf(results), a.Page(f.reports)
	if !slices.ContainsFunc(results, (*result).ran) && results[0].err != nil { // every cell would repeat this error
		return exit.EnvironmentError(results[0].err)
	}
	fmt.Fprintf(w, "%s  broker: %s, %s\n\n", crashes.Question, product, results[0].origin) //nolint:errcheck // a.Out records the error
	page.TableOf(entries).Print(w, a.Width())                                              //nolint:errcheck // as above
	a.Mention(f.reports.EachPage(func(format console.Format, file string) error {
		return a.writeOverview(entries, page.OfCrashes, format, file)
	}))
	return a.explainUnknown(results)
}

// tableJobs returns a job for each checkpoint of each design.
func (a *app) tableJobs(product string, chosen []string, f runFlags) (jobs []job, _ error) {
	if _, err := products.Registry().Driver(product); err != nil {
		return nil, exit.Usagef("the first argument must name a broker, such as rabbitmq: %w", err)
	}
	if len(chosen) == 0 {
		chosen = scenario.DesignNames()
	}
	var designs []string
	for _, name := range chosen {
		if !slices.Contains(scenario.DesignNames(), name) {
			return nil, exit.Usagef("no consumer design is named %q%s", name, source.Nearest(name, scenario.DesignNames()))
		}
		if !slices.Contains(designs, name) {
			designs = append(designs, name)
		}
	}
	for _, f.change = range crashes.Plan(designs) {
		cell, err := a.jobs([]string{product + "/" + tableLab}, f)
		if err != nil {
			return nil, err
		}
		jobs = append(jobs, cell...)
	}
	return jobs, f.checkAddresses(jobs)
}

// explainUnknown says why cells have no outcome, and returns the exit code as an error.
func (a *app) explainUnknown(results []*result) error {
	code := exit.Held
	for _, r := range results {
		if crashes.OutcomeOf(r.report) != crashes.Unknown {
			continue
		}
		why := cmp.Or(r.skip, r.run().Error)
		if why == "" {
			why = r.report.Sum() + "; see " + r.dir
		}
		a.Note("mqlab: %s%s: %s", r.lab.ID, r.lab.Changed, why)
		code = exit.Worst(code, exit.Inconclusive, r.code)
	}
	if code == exit.Held {
		return nil
	}
	return exit.With(code, nil)
}

package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"

	"time"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/labs/runner"
)

func (a *app) brokerCommand() *cobra.Command {
	c := &cobra.Command{Use: "broker", Short: "keep a broker running between runs", Args: cobra.NoArgs,
		Example: "  mqlab broker up rabbitmq\n  mqlab run 'rabbitmq/*'\n  mqlab broker down",
		RunE:    func(c *cobra.Command, _ []string) error { return c.Help() }}
	c.AddCommand(a.upCommand(), a.downCommand(), a.statusCommand(), a.logsCommand(), a.installCommand())
	for _, sub := range c.Commands() {
		sub.ValidArgsFunction = cobra.FixedCompletions(registry().Names(), cobra.ShellCompDirectiveNoFileComp)
	}
	return c
}

func (a *app) upCommand() *cobra.Command {
	var want string
	c := &cobra.Command{Use: "up PRODUCT", Short: "start a broker and leave it running; runs adopt it", Args: cobra.ExactArgs(1),
		Example: "  mqlab broker up kafka\n  mqlab broker up kafka --broker embedded"}
	c.Flags().StringVar(&want, "broker", compose.Auto, "container, native or embedded; auto is native")
	completeProviders(c)
	c.RunE = waiting(func(ctx context.Context, args []string) error {
		o, err := a.openerFor(args[0])
		if err != nil {
			return err
		}
		defer a.close(o)
		start := time.Now()
		k, started, err := o.Up(ctx, args[0], want)
		if err != nil {
			return environment(err)
		}
		since := fmt.Sprintf("%s is up after %.1f s", k.Version, time.Since(start).Seconds())
		if !started {
			since = "runs already"
		}
		fmt.Fprintf(a.out, "%s %s %s: %s\n%s\n", k.Product, k.Provider, since, k.Shown(), where(o, k)) //nolint:errcheck // a reader that is gone needs no more
		return nil
	})
	return c
}

// where names the ports of a kept broker, and its web page if it has one.
func where(o *compose.Opener, k *compose.Kept) string {
	s := "  ports: " + named(k.Ports())
	if page := o.Page(k); page != "" {
		s += "\n  web page: " + page
	}
	return s
}

func named(ports []compose.Port) string {
	var names []string
	for _, p := range ports {
		names = append(names, p.String())
	}
	return strings.Join(names, ", ")
}

func (a *app) downCommand() *cobra.Command {
	return &cobra.Command{Use: "down [PRODUCT...]", Short: "end brokers that were left running; without a name all of them",
		Example: "  mqlab broker down\n  mqlab broker down kafka",
		RunE: waiting(func(ctx context.Context, products []string) error {
			o, err := a.openerFor(products...)
			if err != nil {
				return err
			}
			defer a.close(o)
			all := len(products) == 0
			if all {
				products = registry().Names()
			}
			var errs []error
			for _, product := range products {
				errs = append(errs, a.down(ctx, o, product, all))
			}
			if err := errors.Join(errs...); err != nil {
				return environment(err)
			}
			return nil
		})}
}

// down ends one kept broker; quiet says nothing where there is none.
func (a *app) down(ctx context.Context, o *compose.Opener, product string, quiet bool) error {
	k, err := o.Down(ctx, product)
	if err != nil {
		return err
	}
	if k == nil {
		if !quiet {
			fmt.Fprintf(a.out, "no %s is kept running\n", product) //nolint:errcheck // as above
		}
		return nil
	}
	at, err := brokers.ParseAddress(k.Address)
	if err == nil {
		err = runner.Forget(o.State, at)
	}
	a.mention(err)
	fmt.Fprintf(a.out, "%s %s is down\n", k.Product, k.Provider) //nolint:errcheck // as above
	return nil
}

func (a *app) installCommand() *cobra.Command {
	var from string
	c := &cobra.Command{Use: "install PRODUCT...", Short: "fetch a broker into the user's cache folder, or its image", Args: cobra.MinimumNArgs(1),
		Example: "  mqlab broker install kafka pulsar\n  mqlab broker install rabbitmq --broker container"}
	c.Flags().StringVar(&from, "broker", compose.Native, "native, or container for its image")
	c.RunE = waiting(func(ctx context.Context, products []string) error {
		if from != compose.Native && from != compose.Container {
			return usage("--broker: native or container can be installed, not %q", from)
		}
		o, err := a.openerFor(products...)
		if err != nil {
			return err
		}
		defer a.close(o)
		for _, product := range products {
			if err := o.Providers[from].Install(ctx, o, product); err != nil {
				return environment(err)
			}
		}
		return nil
	})
	return c
}

func (a *app) openerFor(products ...string) (*compose.Opener, error) {
	for _, p := range products {
		if _, err := registry().Driver(p); err != nil {
			return nil, usage("%w", err)
		}
	}
	return a.opener()
}

// close lets go of what an opener has used; what is wrong with that changes no
// result.
func (a *app) close(o *compose.Opener) {
	a.mention(o.Close())
}

func (a *app) logsCommand() *cobra.Command {
	var follow bool
	c := &cobra.Command{Use: "logs PRODUCT", Short: "print what a kept broker has written", Args: cobra.ExactArgs(1), Example: "  mqlab broker logs rabbitmq -f"}
	c.Flags().BoolVarP(&follow, "follow", "f", false, "go on with what it will write, until Ctrl-C or its end")
	c.RunE = waiting(func(ctx context.Context, args []string) error {
		product := args[0]
		o, err := a.openerFor(product)
		if err != nil {
			return err
		}
		defer a.close(o)
		k, err := o.Kept(ctx, product)
		if err != nil {
			return environment(err)
		}
		if k == nil {
			return environment(fmt.Errorf("no %s is kept running (mqlab broker up %s)", product, product))
		}
		log, err := o.Log(ctx, k, follow)
		if err != nil {
			return environment(err)
		}
		defer log.Close() //nolint:errcheck // it is only read
		if _, err = io.Copy(a.out, log); follow && ctx.Err() != nil {
			return nil // that is how one stops to follow
		}
		return err
	})
	return c
}

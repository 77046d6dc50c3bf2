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
	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/labs/runner"
)

func (a *app) brokerCommand() *cobra.Command {
	c := &cobra.Command{Use: "broker", Short: "keep a broker running between runs", Args: cobra.NoArgs,
		Example: "  mqlab broker up rabbitmq\n  mqlab run 'rabbitmq/*'\n  mqlab broker down",
		RunE:    func(c *cobra.Command, _ []string) error { return c.Help() }}
	c.AddCommand(a.upCommand(), a.downCommand(), a.statusCommand(), a.logsCommand(), a.installCommand())
	for _, sub := range c.Commands() {
		sub.ValidArgsFunction = cobra.FixedCompletions(products.Registry().Names(), cobra.ShellCompDirectiveNoFileComp)
	}
	return c
}

func (a *app) upCommand() *cobra.Command {
	var want string
	c := &cobra.Command{Use: "up PRODUCT", Short: "start a broker and leave it running for later runs", Args: cobra.ExactArgs(1),
		Example: "  mqlab broker up kafka\n  mqlab broker up kafka --broker simulated"}
	c.Flags().StringVar(&want, "broker", compose.Auto, "broker `PROVIDER`: container, native or simulated; auto means native")
	console.CompleteProviders(c)
	c.RunE = exit.Interruptible(func(ctx context.Context, args []string) error {
		o, err := a.openerFor(args[0])
		if err != nil {
			return err
		}
		defer a.close(o)
		start := time.Now()
		k, started, err := o.Up(ctx, args[0], want)
		if err != nil {
			return exit.EnvironmentError(err)
		}
		since := fmt.Sprintf("%s is up after %.1f s", k.Version, time.Since(start).Seconds())
		if !started {
			since = "is already running"
		}
		fmt.Fprintf(a.Out, "%s %s %s: %s\n%s\n", k.Product, compose.DisplayName(k.Provider), since, k.Shown(), endpoints(o, k)) //nolint:errcheck // a.Out records the error
		return nil
	})
	return c
}

// endpoints describes the ports and the web page, if any, of a kept broker.
func endpoints(o *compose.Opener, k *compose.Kept) string {
	s := "  ports: " + portList(k.Ports())
	if page := o.Page(k); page != "" {
		s += "\n  web page: " + page
	}
	return s
}

func portList(ports []compose.Port) string {
	var names []string
	for _, p := range ports {
		names = append(names, p.String())
	}
	return strings.Join(names, ", ")
}

func (a *app) downCommand() *cobra.Command {
	return &cobra.Command{Use: "down [PRODUCT...]", Short: "stop brokers that were left running (default: all)",
		Example: "  mqlab broker down\n  mqlab broker down kafka",
		RunE: exit.Interruptible(func(ctx context.Context, names []string) error {
			o, err := a.openerFor(names...)
			if err != nil {
				return err
			}
			defer a.close(o)
			all := len(names) == 0
			if all {
				names = products.Registry().Names()
			}
			var errs []error
			for _, product := range names {
				errs = append(errs, a.down(ctx, o, product, all))
			}
			if err := errors.Join(errs...); err != nil {
				return exit.EnvironmentError(err)
			}
			return nil
		})}
}

// down stops the product's kept broker. With quiet, down prints nothing if no broker is running.
func (a *app) down(ctx context.Context, o *compose.Opener, product string, quiet bool) error {
	k, err := o.Down(ctx, product)
	if err != nil {
		return err
	}
	if k == nil {
		if !quiet {
			fmt.Fprintf(a.Out, "no %s is kept running\n", product) //nolint:errcheck // as above
		}
		return nil
	}
	at, err := brokers.ParseAddress(k.Address)
	if err == nil {
		err = runner.Forget(o.State, at)
	}
	a.Mention(err)
	fmt.Fprintf(a.Out, "%s %s is down\n", k.Product, compose.DisplayName(k.Provider)) //nolint:errcheck // as above
	return nil
}

func (a *app) installCommand() *cobra.Command {
	var from string
	c := &cobra.Command{Use: "install PRODUCT...", Short: "download a broker into the user's cache folder, or pull its image", Args: cobra.MinimumNArgs(1),
		Example: "  mqlab broker install kafka pulsar\n  mqlab broker install rabbitmq --broker container"}
	c.Flags().StringVar(&from, "broker", compose.Native, "`PROVIDER` to install for: native, or container to pull the image")
	c.RunE = exit.Interruptible(func(ctx context.Context, names []string) error {
		if from != compose.Native && from != compose.Container {
			return exit.Usagef("--broker must be native or container, not %q", from)
		}
		o, err := a.openerFor(names...)
		if err != nil {
			return err
		}
		defer a.close(o)
		for _, product := range names {
			if err := o.Providers[from].Install(ctx, o, product); err != nil {
				return exit.EnvironmentError(err)
			}
		}
		return nil
	})
	return c
}

func (a *app) openerFor(names ...string) (*compose.Opener, error) {
	for _, p := range names {
		if _, err := products.Registry().Driver(p); err != nil {
			return nil, exit.Usagef("%w", err)
		}
	}
	return a.opener()
}

// close releases the opener's resources. An error does not affect the result.
func (a *app) close(o *compose.Opener) {
	a.Mention(o.Close())
}

func (a *app) logsCommand() *cobra.Command {
	var follow bool
	c := &cobra.Command{Use: "logs PRODUCT", Short: "print the log of a kept broker", Args: cobra.ExactArgs(1), Example: "  mqlab broker logs rabbitmq -f"}
	c.Flags().BoolVarP(&follow, "follow", "f", false, "keep printing new lines until Ctrl-C or until the broker stops")
	c.RunE = exit.Interruptible(func(ctx context.Context, args []string) error {
		product := args[0]
		o, err := a.openerFor(product)
		if err != nil {
			return err
		}
		defer a.close(o)
		k, err := o.Kept(ctx, product)
		if err != nil {
			return exit.EnvironmentError(err)
		}
		if k == nil {
			return exit.EnvironmentError(fmt.Errorf("no %s is kept running (mqlab broker up %s)", product, product))
		}
		log, err := o.Log(ctx, k, follow)
		if err != nil {
			return exit.EnvironmentError(err)
		}
		defer log.Close() //nolint:errcheck // read-only
		if _, err = io.Copy(a.Out, log); follow && ctx.Err() != nil {
			return nil // Ctrl-C is the normal way to stop following
		}
		return err
	})
	return c
}

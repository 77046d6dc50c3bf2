package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/report"
)

// kept is a row of `mqlab broker status`.
type kept struct {
	Product  string         `json:"product"`
	Running  bool           `json:"running"`
	Provider string         `json:"provider,omitempty"`
	Version  string         `json:"version,omitempty"`
	Image    string         `json:"image,omitempty"`
	Address  string         `json:"address,omitempty"` // without a password
	Page     string         `json:"page,omitempty"`
	Started  time.Time      `json:"started,omitzero"`
	PID      int            `json:"pid,omitempty"`
	Memory   uint64         `json:"memory,omitempty"` // in bytes
	Ports    []compose.Port `json:"ports,omitempty"`
	Error    string         `json:"error,omitempty"`
}

func (a *app) statusCommand() *cobra.Command {
	var asJSON bool
	c := &cobra.Command{Use: "status [PRODUCT]", Short: "show the brokers that are kept running", Args: cobra.MaximumNArgs(1),
		Example: "  mqlab broker status\n  mqlab broker status --json"}
	c.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	c.RunE = exit.Interruptible(func(ctx context.Context, names []string) error {
		o, err := a.openerFor(names...)
		if err != nil {
			return err
		}
		defer a.close(o)
		if len(names) == 0 {
			names = o.Registry.Names()
		}
		var list []kept
		var errs []error
		for _, name := range names {
			k, err := brokerStatus(ctx, o, name)
			list, errs = append(list, k), append(errs, err)
		}
		if asJSON {
			errs = append(errs, report.Print(a.Out, list))
		} else {
			errs = append(errs, a.table(list))
		}
		if err := errors.Join(errs...); err != nil {
			return exit.EnvironmentError(err)
		}
		return nil
	})
	return c
}

// brokerStatus returns the status of the product's kept broker.
func brokerStatus(ctx context.Context, o *compose.Opener, product string) (kept, error) {
	out := kept{Product: product}
	k, err := o.Kept(ctx, product)
	var u compose.Usage
	if k != nil {
		u, err = o.Usage(ctx, k)
	}
	if err != nil {
		out.Error = err.Error()
	} else if k != nil {
		out = kept{product, true, k.Provider, k.Version, k.Image, k.Shown(), o.Page(k), k.Started, u.PID, u.Memory, u.Ports, ""}
	}
	return out, err
}

func (a *app) table(list []kept) error {
	w := tabwriter.NewWriter(a.Out, 0, 0, 2, ' ', 0)
	for _, k := range list {
		switch {
		case k.Error != "":
			fmt.Fprintf(w, "%s\t(unknown, see below)\n", k.Product) //nolint:errcheck // Flush returns the error
		case !k.Running:
			fmt.Fprintf(w, "%s\tnot kept running\n", k.Product) //nolint:errcheck // as above
		default:
			fmt.Fprintf(w, "%s\t%s\t%s\tup %s\t%s\n", k.Product, strings.TrimSpace(compose.DisplayName(k.Provider)+" "+k.Version+" "+k.Image), k.Address, //nolint:errcheck // as above
				time.Since(k.Started).Round(time.Second), k.used())
		}
	}
	return w.Flush()
}

// used describes the broker's process, memory and ports.
func (k kept) used() string {
	if k.PID == 0 {
		return "on another machine, or in another container"
	}
	s := fmt.Sprintf("pid %d\t%d MB\tports: %s", k.PID, k.Memory>>20, portList(k.Ports))
	if k.Page != "" {
		s += "; web page: " + k.Page
	}
	return s
}

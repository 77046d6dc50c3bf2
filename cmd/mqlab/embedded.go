package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/brokers/standin"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
)

// embeddedCommand runs a simulated broker until the guard process kills the broker.
func (a *app) embeddedCommand() *cobra.Command {
	var announce, dir string
	c := &cobra.Command{Use: "embedded PRODUCT", Hidden: true, Args: cobra.ExactArgs(1), RunE: exit.Interruptible(func(ctx context.Context, args []string) error {
		p, ok := products.Named(args[0])
		if !ok {
			return exit.Usagef("no simulated broker for %q", args[0])
		}
		var err error
		o := standin.Options{Dir: dir}
		if o.Port, err = announced(announce); err != nil {
			return exit.EnvironmentError(err)
		}
		s, err := p.Compose.StandIn(ctx, o)
		if err != nil {
			return exit.EnvironmentError(err)
		}
		if announce == "" {
			fmt.Fprintln(a.Out, s.URL()) //nolint:errcheck // a.Out records the error
		} else if err := writeWhole(announce, s.URL()); err != nil {
			return exit.EnvironmentError(errors.Join(err, s.Close()))
		}
		<-ctx.Done()
		return s.Close()
	})}
	c.Flags().StringVar(&announce, "announce", "", "write the broker's address to `FILE`")
	c.Flags().StringVar(&dir, "dir", "", "`FOLDER` for data that must survive a kill")
	return c
}

// announced returns the port that a simulated broker used before being killed, or 0. A
// restarted broker must reuse the port so that its clients can reconnect.
func announced(file string) (int, error) {
	b, err := os.ReadFile(file)
	if errors.Is(err, fs.ErrNotExist) || file == "" {
		return 0, nil
	}
	if err != nil {
		return 0, fmt.Errorf("read the address of the killed broker: %w", err)
	}
	u, err := url.Parse(string(b))
	if err != nil {
		return 0, fmt.Errorf("read the address of the killed broker: %w", err)
	}
	return strconv.Atoi(u.Port())
}

// writeWhole writes a file atomically.
func writeWhole(path, text string) error {
	if err := os.WriteFile(path+".new", []byte(text), 0o600); err != nil {
		return fmt.Errorf("announce the address: %w", err)
	}
	return os.Rename(path+".new", path)
}

package main

import (
	"errors"
	"fmt"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/helptext"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
	"github.com/mqlab/mqlab/scenario"
)

// topics returns the help pages that belong to no command. Each page is rendered on demand.
func (a *app) topics() []*cobra.Command {
	order := strings.Trim(strings.ReplaceAll(fmt.Sprint(exit.Precedence()), " ", ", "), "[]")
	from := helptext.Source{Drivers: products.Drivers(), Example: a.example, Exits: exit.Help(nil) + "\nWith several labs, the order of precedence is " + order + ".\n"}
	var cs []*cobra.Command
	for _, t := range from.Topics() {
		c := &cobra.Command{Use: t.Name, Short: t.Short}
		c.SetHelpFunc(func(*cobra.Command, []string) {
			if err := t.Write(a.Out); !errors.Is(err, syscall.EPIPE) { // the reader may close the pipe early
				a.Mention(err)
			}
		})
		cs = append(cs, c)
	}
	return cs
}

// example returns the lab shown on the scenario and expected pages.
func (a *app) example() (*scenario.Lab, error) {
	c, err := a.catalogue()
	if err != nil {
		return nil, err
	}
	return c.Load(products.Registry().Names()[0] + "/consumer-crash")
}

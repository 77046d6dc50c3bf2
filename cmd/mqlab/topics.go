package main

import (
	"errors"
	"fmt"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/helptext"
	"github.com/mqlab/mqlab/labs"
)

// topics are the pages of `mqlab help` that belong to no command. They are written
// when somebody asks for them.
func (a *app) topics() []*cobra.Command {
	order := strings.Trim(strings.ReplaceAll(fmt.Sprint(precedence()), " ", ", "), "[]")
	from := helptext.Source{Drivers: drivers(), Example: a.example, Exits: exitHelp() + "\nOver several labs the first of " + order + " wins.\n"}
	var cs []*cobra.Command
	for _, t := range from.Topics() {
		c := &cobra.Command{Use: t.Name, Short: t.Short}
		c.SetHelpFunc(func(*cobra.Command, []string) {
			if err := t.Write(a.out); !errors.Is(err, syscall.EPIPE) { // a reader may have seen enough
				a.mention(err)
			}
		})
		cs = append(cs, c)
	}
	return cs
}

// example is the lab that the pages about its two files show.
func (a *app) example() (*labs.Lab, error) {
	c, err := a.catalogue()
	if err != nil {
		return nil, err
	}
	return c.Load(registry().Names()[0] + "/consumer-crash")
}

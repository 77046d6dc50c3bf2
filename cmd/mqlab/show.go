package main

import (
	"fmt"
	"os"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/timeline"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/evidence"
)

// nearestTwin is --twin without a name.
const nearestTwin = "the nearest"

func (a *app) showCommand() *cobra.Command {
	var twin string
	c := &cobra.Command{Use: "show LAB|RUN", Short: "draw the plan of a lab, or tell again what happened in a run",
		Long:    "show draws what a lab will do and prints its two files. Of a run folder it tells the story and the verdict again.",
		Example: "  mqlab show rabbitmq/consumer-crash\n  mqlab show rabbitmq/consumer-crash --twin\n  mqlab show runs/rabbitmq/consumer-crash/latest",
		Args:    cobra.ExactArgs(1), ValidArgsFunction: a.labsAndRuns}
	c.Flags().StringVar(&twin, "twin", "", "draw the lab with the wrong design below the right one; or another `LAB`, as --twin=LAB")
	c.Flags().Lookup("twin").NoOptDefVal = nearestTwin
	c.RunE = func(_ *cobra.Command, args []string) error {
		screen, _ := timeline.ScreenOf(a.out.w)
		if st, err := os.Stat(args[0]); err == nil && st.IsDir() {
			return a.showRun(screen, args[0])
		}
		c, err := a.catalogue()
		if err != nil {
			return usage("%w", err)
		}
		found, err := find(c, args)
		if err != nil {
			return usage("%w", err)
		}
		for _, l := range found {
			if err := a.showLab(screen, c, l, twin); err != nil {
				return err
			}
		}
		return nil
	}
	return c
}

func (a *app) showLab(screen timeline.Screen, c *labs.Catalogue, l *labs.Lab, twin string) error {
	if twin != "" {
		other, err := twinOf(c, l, twin)
		if err != nil {
			return err
		}
		return timeline.Twins(a.out, screen, l, other)
	}
	if err := timeline.Plan(a.out, screen, l); err != nil {
		return err
	}
	fmt.Fprintf(a.out, "\n# %s\n%s\n# %s\n%s", l.File.Path, l.File.Text, l.Expected.Path, l.Expected.Text) //nolint:errcheck // a reader that is gone needs no more
	_, err := read(l)
	return err
}

func twinOf(c *labs.Catalogue, l *labs.Lab, name string) (*labs.Lab, error) {
	if name != nearestTwin {
		return c.Load(name)
	}
	ids, err := c.Match(l.Product + "/*")
	if err != nil {
		return nil, err
	}
	var others []*labs.Lab
	for _, id := range ids {
		if o, err := c.Load(id); err == nil { // a broken one is nobody's twin
			others = append(others, o)
		}
	}
	if twin := timeline.Nearest(l, others); twin != nil {
		return twin, nil
	}
	return nil, usage("%s has no twin among the labs of %s", l.ID, l.Product)
}

// showRun tells a saved run again, with the verdict.
func (a *app) showRun(screen timeline.Screen, dir string) error {
	run, err := evidence.LoadRun(dir, true)
	if err != nil {
		return environment(err)
	}
	l, err := a.labOf(run)
	if err != nil {
		return err
	}
	d, err := registry().Driver(run.Product)
	if err != nil {
		return usage("%w", err)
	}
	t := timeline.New(a.out, screen, l, d)
	for _, m := range run.Moments {
		t.Tell(m)
	}
	t.End()
	e, err := assert.Read(l, l.Vocabulary(d))
	if err != nil {
		return err
	}
	fmt.Fprintln(a.out) //nolint:errcheck // a.out remembers it
	return assert.Judge(run, e).Text(a.out)
}

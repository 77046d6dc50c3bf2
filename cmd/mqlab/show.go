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

// nearestTwin is the value of --twin when no lab is given.
const nearestTwin = "nearest"

func (a *app) showCommand() *cobra.Command {
	var twin string
	c := &cobra.Command{Use: "show LAB|RUN", Short: "show the plan of a lab or the timeline of a run",
		Long:    "For a lab, show prints the planned steps, the lab file and the expected file.\nFor a run folder, show prints the timeline and the verdict.",
		Example: "  mqlab show rabbitmq/consumer-crash\n  mqlab show rabbitmq/consumer-crash --twin\n  mqlab show runs/rabbitmq/consumer-crash/latest",
		Args:    cobra.ExactArgs(1), ValidArgsFunction: a.labsAndRuns}
	c.Flags().StringVar(&twin, "twin", "", "compare with the most similar lab that has the opposite outcome; --twin=`LAB` selects another lab")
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
	fmt.Fprintf(a.out, "\n# %s\n%s\n# %s\n%s", l.File.Path, l.File.Text, l.Expected.Path, l.Expected.Text) //nolint:errcheck // a.out records the error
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
		if o, err := c.Load(id); err == nil { // skip invalid labs
			others = append(others, o)
		}
	}
	if twin := timeline.Nearest(l, others); twin != nil {
		return twin, nil
	}
	return nil, usage("%s has no twin among the labs of %s", l.ID, l.Product)
}

// showRun prints the timeline and the verdict of a saved run.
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
		t.Print(m)
	}
	t.End()
	e, err := assert.Read(l, l.Vocabulary(d))
	if err != nil {
		return err
	}
	fmt.Fprintln(a.out) //nolint:errcheck // a.out records the error
	return assert.Judge(run, e).Text(a.out)
}

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/internal/textfile"
	"github.com/mqlab/mqlab/report"
	"github.com/mqlab/mqlab/report/page"
	"github.com/mqlab/mqlab/report/testreport"
	"github.com/mqlab/mqlab/report/timeline"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/servicetest/history"
	"github.com/mqlab/mqlab/servicetest/migrate"
)

// nearestTwin is the value of --twin when no lab is given.
const nearestTwin = "nearest"

func (a *app) showCommand() *cobra.Command {
	var twin, html string
	var evidence bool
	c := &cobra.Command{Use: "show LAB|RUN...", Short: "show the plan of a lab or the timeline of a run",
		Long: "For a lab, show prints the planned steps, the lab file and the expected file.\nFor a run folder, show prints the timeline and the verdict.\n" +
			"For the folder of a test or its history.json, show prints the findings.\n\nWith --html, show writes a self-contained web page instead. Two or three runs stand side by side,\nand more runs get an index.",
		Example: "  mqlab show rabbitmq/consumer-crash\n  mqlab show rabbitmq/consumer-crash --twin\n  mqlab show runs/rabbitmq/consumer-crash/latest\n" +
			"  mqlab show runs/rabbitmq/consumer-crash/latest --html crash.html",
		Args: cobra.MinimumNArgs(1), ValidArgsFunction: a.labsAndRuns}
	c.Flags().StringVar(&html, "html", "", "write the runs or the test to `FILE` as a web page; - is standard output")
	c.Flags().BoolVar(&evidence, "evidence", false, evidenceHelp)
	c.Flags().StringVar(&twin, "twin", "", "compare with the most similar lab that has the opposite outcome; --twin `LAB` selects another lab")
	c.Flags().Lookup("twin").NoOptDefVal = nearestTwin
	a.hideFlag(c)
	c.RunE = func(_ *cobra.Command, args []string) error {
		screen, _ := a.Screen()
		if twin == nearestTwin && len(args) == 2 { // --twin LAB, without the equals sign
			args, twin = args[:1], args[1]
		}
		switch {
		case html != "" && twin != "":
			return exit.Usagef("--twin compares plans and cannot be combined with --html; use mqlab run LAB LAB --html FILE")
		case len(args) == 1 && showsAsHistory(args[0]):
			return a.showHistory(historyIn(args[0]), html)
		case len(args) == 1 && isTest(args[0]):
			return a.showTest(args[0], html)
		case html != "":
			return a.writeFolders(args, html)
		case len(args) > 1:
			return exit.Usagef("several runs require --html FILE")
		case isFolder(args[0]):
			return a.showRun(screen, args[0], evidence)
		}
		return a.showLabs(screen, args[0], twin)
	}
	return c
}

func (a *app) showLabs(screen timeline.Screen, glob, twin string) error {
	c, err := a.catalogue()
	if err != nil {
		return exit.Usagef("%w", err)
	}
	found, err := find(c, []string{glob})
	if err != nil {
		return exit.Usagef("%w", err)
	}
	a.warnOfEncoding(found)
	for _, l := range found {
		if err := a.showLab(screen, c, l, twin); err != nil {
			return err
		}
	}
	return nil
}

// showsAsHistory reports whether a path leads to a history that can be judged again.
func showsAsHistory(path string) bool {
	file := historyIn(path)
	if file == "" || isLabFile(path) {
		return false
	}
	return !isTest(path) || !migrate.NeedsItsReport(file)
}

func (a *app) showLab(screen timeline.Screen, c *scenario.Catalogue, l *scenario.Lab, twin string) error {
	if twin != "" {
		return a.showTwins(screen, c, l, twin)
	}
	if err := timeline.Plan(a.Out, screen, l); err != nil {
		return err
	}
	fmt.Fprintf(a.Out, "\n# %s\n%s\n# %s\n%s", l.File.Title(), l.File.Text, l.Expected.Title(), l.Expected.Text) //nolint:errcheck // a.Out records the error
	_, err := read(l)
	return err
}

func (a *app) showTwins(screen timeline.Screen, c *scenario.Catalogue, l *scenario.Lab, twin string) error {
	other, err := twinOf(c, l, twin)
	if err != nil {
		return err
	}
	var outcomes [2]string
	for i, each := range []*scenario.Lab{l, other} {
		e, err := read(each)
		if err != nil {
			return err
		}
		outcomes[i] = e.Prediction()
	}
	return timeline.Twins(a.Out, screen, l, other, outcomes)
}

func twinOf(c *scenario.Catalogue, l *scenario.Lab, name string) (*scenario.Lab, error) {
	if name != nearestTwin {
		return c.Load(name)
	}
	ids, err := c.Match(l.Product + "/*")
	if err != nil {
		return nil, err
	}
	var others []*scenario.Lab
	for _, id := range ids {
		if o, err := c.Load(id); err == nil { // skip invalid labs
			others = append(others, o)
		}
	}
	if twin := timeline.Nearest(l, others); twin != nil {
		return twin, nil
	}
	return nil, exit.Usagef("%s has no twin among the labs of %s", l.ID, l.Product)
}

// showRun prints the timeline and the verdict of a saved run.
func (a *app) showRun(screen timeline.Screen, dir string, evidence bool) error {
	r, err := a.load(dir)
	if err != nil {
		return err
	}
	t := timeline.New(a.Out, screen, r.Lab, r.Driver)
	for _, m := range r.Evidence.Moments {
		t.Print(m)
	}
	t.End()
	fmt.Fprintln(a.Out) //nolint:errcheck // a.Out records the error
	return a.verdict(a.Out, r.Report, evidence)
}

// showHistory prints the findings of a saved test, or writes its page.
func (a *app) showHistory(file, html string) error {
	t, err := testreport.Load(file)
	switch {
	case err != nil:
		return exit.EnvironmentError(err)
	case html == "":
		return t.Document(t.Runs(), exit.CodeOf).TableFor(a.Out, a.Width())
	}
	return a.writeHistory(t, html, true)
}

// showTest is showHistory for the folder of an older mqlab, whose history is missing or says less than its report.
func (a *app) showTest(dir, html string) error {
	d, err := report.LoadTest(dir)
	switch {
	case err != nil:
		return exit.EnvironmentError(err)
	case html == "":
		return d.TableFor(a.Out, a.Width())
	}
	baseline, err := a.load(filepath.Join(dir, filepath.Base(d.Runs[0].Dir)))
	if err != nil {
		return err
	}
	var runs []page.Run
	for _, saved := range d.Runs {
		run, err := faultRun(dir, saved)
		if err != nil {
			return err
		}
		runs = append(runs, page.Run{Evidence: run, LastWords: testreport.LastWords(run)})
	}
	return a.writeTest(d, baseline.Lab, runs, html, true)
}

func isFolder(path string) bool {
	st, err := os.Stat(path)
	return err == nil && st.IsDir()
}

func isTest(dir string) bool {
	_, err := os.Stat(filepath.Join(dir, report.TestFile))
	return err == nil
}

// historyIn returns the history that a path names, as a file or as the folder of a test, or "".
func historyIn(path string) string {
	if filepath.Base(path) == report.TestFile && isTest(filepath.Dir(path)) {
		path = filepath.Dir(path)
	}
	if st, err := os.Stat(path); err == nil && st.Mode().IsRegular() {
		return path
	}
	file := filepath.Join(path, history.File)
	if _, err := os.Stat(file); err != nil || outdated(file) {
		return ""
	}
	return file
}

var historyKey = regexp.MustCompile(`(?s)^\W*\{.*"schema"\s*:`)

// isLabFile tells a lab from a history, which is a JSON object with a schema.
func isLabFile(path string) bool {
	f, err := textfile.Read(path, textfile.Large) // fails for a folder
	return err == nil && filepath.Base(path) != report.TestFile && !historyKey.Match(f.Data)
}

// outdated reports whether an older mqlab, which writes no history, has run the test again.
func outdated(file string) bool {
	d, err := report.LoadTest(filepath.Dir(file))
	if err != nil {
		return false
	}
	h, err := migrate.LoadHistory(file)
	return err == nil && d.Test.Started.After(h.Course.Started)
}

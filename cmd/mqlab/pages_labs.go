package main

import (
	"fmt"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/testcmd"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/role/designs"
	"github.com/mqlab/mqlab/report/page"
	"github.com/mqlab/mqlab/scenario"
)

// entriesOf returns the results of the jobs that have started.
func entriesOf(results []*result) (entries []page.Entry) {
	for _, r := range results {
		if r != nil {
			entries = append(entries, page.Entry{Lab: r.lab, Report: r.report, Skip: r.skip, Error: r.run().Error, Dir: r.dir})
		}
	}
	return entries
}

// writeFolders writes the page of some run folders.
func (a *app) writeFolders(dirs []string, file string) error {
	var entries []page.Entry
	for _, dir := range dirs {
		if !isFolder(dir) {
			return exit.Usagef("there is no run folder %s; for a lab, use mqlab run LAB --html FILE", dir)
		}
		r, err := a.load(dir)
		if err != nil {
			return err
		}
		entries = append(entries, page.Entry{Lab: r.Lab, Report: r.Report, Dir: dir})
	}
	return a.writeLabs(entries, console.HTML, file)
}

// writeLabs writes the timelines of a few runs side by side, or else an index.
func (a *app) writeLabs(entries []page.Entry, format console.Format, file string) error {
	allRan := !slices.ContainsFunc(entries, func(e page.Entry) bool { return e.Report == nil })
	fits := allRan && len(entries) <= page.MostRuns
	switch {
	case len(entries) == 0:
		return fmt.Errorf("%s has no timeline, because no lab has run", file)
	case format == console.HTML && fits:
		return a.writeTimelines(entries, file, "")
	}
	for i, e := range entries {
		entries[i].Topic, entries[i].Rank = labs.Place(e.Lab.Name)
	}
	return a.writeOverview(entries, page.OfLabs, format, file)
}

// writeTimelines writes the page of a run, or of several side by side. index is the URL of the page that leads to it.
func (a *app) writeTimelines(entries []page.Entry, file, index string) error {
	var runs []page.Run
	for _, e := range entries {
		r, err := a.load(e.Dir)
		if err != nil {
			return err
		}
		if r.Code, err = codeOf(&r.Lab.Scenario); err != nil {
			return err
		}
		runs = append(runs, r)
	}
	p := page.OfRuns(runs, testcmd.Surroundings())
	p.Index = index
	return a.writeWebPage(p, file)
}

// codeOf returns the source of each built-in consumer of a scenario, by design.
func codeOf(sc *scenario.Scenario) (code map[string]scenario.Listing, err error) {
	code = map[string]scenario.Listing{}
	for _, s := range sc.Steps {
		if name := sc.ConsumerOf(s).Design; s.RoleName() == scenario.RoleConsumer && err == nil {
			code[name], err = designs.ListingOf(name)
		}
	}
	return code, err
}

// hideFlag adds --hide-outcome to a command that writes the pages of labs.
func (a *app) hideFlag(c *cobra.Command) {
	c.Flags().BoolVar(&a.hideOutcome, "hide-outcome", false, "make the web pages of labs open without their results, for a class to predict")
}

func (a *app) writeWebPage(p *page.Page, file string) error {
	if a.hideOutcome {
		p.HideOutcome()
	}
	return a.WriteReport(console.HTML, file, p.HTML)
}

// writeOverview writes a table of runs. Beside the web page NAME.html, the folder NAME_files gets the page of each run.
func (a *app) writeOverview(entries []page.Entry, overview func([]page.Entry, []string) *page.Page, format console.Format, file string) error {
	if format == console.Markdown {
		return a.WriteReport(format, file, overview(entries, testcmd.Surroundings()).Markdown)
	}
	folder, taken := strings.TrimSuffix(file, filepath.Ext(file))+"_files", map[string]bool{}
	for i, e := range entries {
		if e.Report == nil || console.IsStream(file) {
			continue
		}
		name := pageName(e.Lab.ID+e.Lab.Changed.String(), taken)
		if err := a.writeTimelines(entries[i:i+1], filepath.Join(folder, name), "../"+url.PathEscape(filepath.Base(file))); err != nil {
			return err
		}
		entries[i].Link = "./" + url.PathEscape(filepath.Base(folder)) + "/" + name
	}
	return a.writeWebPage(overview(entries, testcmd.Surroundings()), file)
}

// pageName returns a file name that needs no escaping and is not taken yet, and takes it.
func pageName(title string, taken map[string]bool) string {
	stem := regexp.MustCompile(`[^a-z0-9]+`).ReplaceAllString(strings.ToLower(title), "-")
	name := stem + ".html"
	for n := 2; taken[name]; n++ {
		name = fmt.Sprintf("%s-%d.html", stem, n)
	}
	taken[name] = true
	return name
}

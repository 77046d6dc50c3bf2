package page

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/scenario"
)

// Entry is a run in an overview. Without a Report, Skip or Error says why the lab did not run.
type Entry struct {
	Lab         *scenario.Lab
	Report      *assert.Report
	Skip, Error string
	Dir         string // the run folder, if there is a Report
	Topic       string // the heading above the lab in an index
	Rank        int    // orders an index
	Link        string // the URL of the run's own page, if any
}

// overview is a table whose cells lead to runs.
type overview struct {
	Lead    []string
	Corner  string // the heading of the first column
	Columns []string
	Groups  []group
}

type group struct {
	Title string
	Rows  []overviewRow
}

type overviewRow struct {
	Name, Text string
	Note       string // gives the results away
	Cells      []overviewCell
}

// overviewCell has a tile for each round.
type overviewCell struct {
	Column string
	Step   int // the cell's place in time, from 1; 0 if the columns have no order
	Tiles  []tile
}

type tile struct {
	Word       label
	Note, Link string
}

// OfLabs returns the index of any number of runs: a row for each lab, and a column for each broker.
func OfLabs(entries []Entry, surroundings []string) *Page {
	byName, products := map[string][]Entry{}, map[string]bool{}
	for _, e := range entries {
		name := e.Lab.Name + e.Lab.Changed.String()
		byName[name], products[e.Lab.Product] = append(byName[name], e), true
	}
	o := &overview{Corner: "What happens if …", Columns: slices.Sorted(maps.Keys(products)), Lead: []string{
		capital(tally(entries)) + ".",
		"PASS means that a run went as its lab predicts. A lab about a wrong design predicts a lost or duplicated message.",
	}}
	byRank := func(a, b string) int { return cmp.Or(byName[a][0].Rank-byName[b][0].Rank, cmp.Compare(a, b)) }
	for _, name := range slices.SortedFunc(maps.Keys(byName), byRank) {
		if topic := byName[name][0].Topic; o.Groups == nil || o.Groups[len(o.Groups)-1].Title != topic {
			o.Groups = append(o.Groups, group{Title: topic})
		}
		last := &o.Groups[len(o.Groups)-1]
		last.Rows = append(last.Rows, labRow(name, byName[name], o.Columns))
	}
	if len(o.Groups) == 1 {
		o.Groups[0].Title = ""
	}
	p := &Page{Title: plural(len(byName), "lab") + " on " + strings.Join(o.Columns, ", "), Overview: o}
	return p.clean(labsOf(entries), surroundings)
}

func labsOf(entries []Entry) (all []*scenario.Lab) {
	for _, e := range entries {
		all = append(all, e.Lab)
	}
	return all
}

// tally counts the verdicts, and the runs that prove nothing about a real broker.
func tally(entries []Entry) string {
	words, simulated := map[string]int{}, 0
	for _, e := range entries {
		words[e.verdict().Text]++
		if e.Report != nil && e.Report.Simulated {
			simulated++
		}
	}
	var parts []string
	for _, word := range slices.Sorted(maps.Keys(words)) {
		parts = append(parts, fmt.Sprint(words[word], " ", word))
	}
	return fmt.Sprintf("%s, %d of them on a simulated broker: %s", plural(len(entries), "run"), simulated, strings.Join(parts, ", "))
}

func labRow(name string, runs []Entry, products []string) overviewRow {
	row := overviewRow{Name: name, Text: runs[0].Lab.Scenario.Summary}
	if runs[0].Lab.Changed != (scenario.Change{}) { // the lab's own words may no longer be true
		row.Text = ""
	}
	for _, product := range products {
		c := overviewCell{Column: product}
		for _, e := range runs {
			if e.Lab.Product == product {
				c.Tiles = append(c.Tiles, tile{e.verdict(), cmp.Or(e.Skip, e.Error, harm(e.Report)), e.Link})
			}
		}
		row.Cells = append(row.Cells, c)
	}
	return row
}

func (e Entry) verdict() label {
	switch {
	case e.Report != nil:
		return badge(e.Report.Outcome(), "PASS", "FAIL")
	case e.Skip != "":
		return label{"SKIP", odd}
	}
	return label{"ERROR", bad}
}

// harm says in a few words what became of the messages of a run.
func harm(r *assert.Report) string {
	if r == nil {
		return ""
	}
	counts := map[assert.Fate]int{}
	for _, e := range r.Account {
		counts[fateOf(e)]++
	}
	var parts []string
	for _, fate := range slices.Sorted(maps.Keys(counts)) {
		if fate != assert.Once && fate != "" {
			parts = append(parts, fmt.Sprint(counts[fate], " ", fate))
		}
	}
	if parts == nil && counts[assert.Once] > 0 {
		return "each once"
	}
	return strings.Join(parts, ", ")
}

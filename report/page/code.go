package page

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/scenario"
)

// listing is the code of a design.
type listing struct {
	Design string
	excerpt
}

// listingsOf returns the code of each design of some runs, once.
func listingsOf(runs []Run) (all []listing) {
	for _, r := range runs {
		for _, name := range slices.Sorted(maps.Keys(r.Code)) {
			if slices.ContainsFunc(all, func(l listing) bool { return l.Design == name }) {
				continue
			}
			code := r.Code[name]
			l := listing{name, excerpt{File: code.File}}
			for i, text := range code.Lines {
				l.Lines = append(l.Lines, codeLine{Number: code.First + i, Text: strings.ReplaceAll(text, "\t", "  ")})
			}
			all = append(all, l)
		}
	}
	return all
}

// locate gives each event of a built-in consumer the line at which that consumer stands.
func locate(cells []cell, r Run) []cell {
	sc := &r.Lab.Scenario
	paths := map[string]map[string]int{} // by step and message: the lines of the way that the latest delivery takes
	for i, c := range cells {
		name := c.Step
		if name == scenario.Sink {
			name = c.From
		}
		step, _ := sc.Step(name)
		if step.RoleName() != scenario.RoleConsumer {
			continue
		}
		design, delivery := sc.ConsumerOf(step).Design, name+" "+c.About
		switch code := r.Code[design]; c.Kind {
		case "received":
			paths[delivery] = code.New
		case "duplicate_skipped", "redelivered_skipped":
			paths[delivery] = code.Known
			if sc.BusinessKey == scenario.UniqueKey && !scenario.Designs()[design].MarksWithRow() {
				paths[delivery] = nil // the design's check or the database may have found the duplicate
			}
		case "business_failed": // the handler has returned
			paths[delivery] = nil
		}
		if line := paths[delivery][cmp.Or(c.At, c.Kind)]; line > 0 {
			cells[i].Line, cells[i].LineID = line, fmt.Sprintf("%s-%d", design, line)
		}
	}
	return cells
}

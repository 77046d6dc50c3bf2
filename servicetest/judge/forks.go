package judge

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/compare"
	"github.com/mqlab/mqlab/servicetest/run"
)

// RequireAlike takes three runs of a watched script: one with a real start, and two with forks of one image. It returns an
// error if the forks differ from the real start.
//
// A value that only the forks share stems from the image: a seeded random number, its process ID or its time. If the
// program stores such a value, even for a moment, its repetition could hide a duplicate or cause a loss.
func RequireAlike(usual, first, second run.Recording) error {
	if usual.End() == nil {
		return errors.New("there is no run to compare them with")
	}
	for _, forked := range []run.Recording{first, second} {
		if forked.End() == nil || forked.History.Course.Starts > usual.History.Course.Starts {
			return errors.New("a fork has not finished its messages")
		}
		if !maps.Equal(rowsOf(forked.Changes()), rowsOf(usual.Changes())) {
			return errors.New("a fork has stored other rows than a real start")
		}
	}
	ofReal, other, own := wordsOf(usual), wordsOf(second), wordsOf(first)
	for _, word := range slices.Sorted(maps.Keys(own)) {
		if other[word] != "" && ofReal[word] == "" {
			return fmt.Errorf("they would repeat a value in %s that differs between real starts", own[word])
		}
	}
	return nil
}

// rowsOf counts the changed rows in each place.
func rowsOf(c *compare.Changes) map[compare.TableID]int {
	rows := map[compare.TableID]int{}
	for place, table := range c.Tables {
		rows[place] = len(table.After)
	}
	return rows
}

// word leaves out the parts of a date, and small counts.
var word = lazy.Regexp(`\w{3,}`)

// wordsOf returns a place for each word that a run has stored outside its logs, at any of its looks.
func wordsOf(r run.Recording) map[string]string {
	places := map[string]string{}
	for _, c := range append(slices.Clip(r.Path), r.Changes()) {
		for _, tables := range []compare.Tables{c.Tables, c.Exempt} {
			for place, table := range tables {
				if moment.IsLog(place.Name) {
					continue
				}
				for _, w := range word().FindAllString(fmt.Sprint(table.After, table.Metadata), -1) {
					places[w] = place.Name
				}
			}
		}
	}
	return places
}

package main

import (
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"
)

// benchmarkLimit ends a slow run, which then counts with this time.
const benchmarkLimit = 20 * time.Minute

// pair holds the results of the old and the new executable for a case.
type pair struct {
	name     string
	old, new result
}

// benchmark runs the cases with two executables, and prints a table. The old one's results are measured only once.
func benchmark(ctx context.Context, current runner, oldPath string, cases []testCase) (err error) {
	earlier := current
	if earlier.mqlab, err = find(oldPath); err != nil {
		return err
	}
	if earlier.memory, err = memoryOf(earlier.mqlab); err != nil {
		return err
	}
	printHeading()
	var pairs []pair
	var failed error
	for _, c := range cases {
		c.Limit = benchmarkLimit
		before, oldResult := runOne(ctx, earlier, c) // an old verdict may be wrong
		after, newResult := before, oldResult
		if current.mqlab != earlier.mqlab {
			after, newResult = runOne(ctx, current, c)
		}
		if err := context.Cause(ctx); err != nil {
			return err
		}
		if before == broken || after.fails() {
			failed = errors.Join(failed, fmt.Errorf("%s has no valid pair of results", c.name))
			continue
		}
		pairs = append(pairs, pair{c.name, oldResult, newResult})
	}
	fmt.Print("\n", table(pairs))
	return failed
}

// table returns the pairs in Markdown, with the geometric mean of their ratios.
func table(pairs []pair) string {
	var out strings.Builder
	out.WriteString("| test | faults | starts | first fault, s | CPU, s | time, s | ratio | idle waits, s |\n|---|---|---|---|---|---|---|---|\n")
	var logs float64
	for _, p := range pairs {
		a, b := p.old.cost, p.new.cost
		a.Seconds = min(a.Seconds, benchmarkLimit.Seconds())
		logs += math.Log(b.Seconds / a.Seconds)
		fmt.Fprintf(&out, "| `%s` | %s | %s | %s | %s | %s | %.2f | %.0f |\n", p.name,
			change(p.old.faults, p.new.faults), change(p.old.starts, p.new.starts), change(a.FirstFault, b.FirstFault),
			change(a.CPU, b.CPU), change(a.Seconds, b.Seconds), b.Seconds/a.Seconds, b.Idle)
	}
	if len(pairs) > 0 {
		fmt.Fprintf(&out, "| geometric mean | | | | | | %.2f | |\n", math.Exp(logs/float64(len(pairs))))
	}
	return out.String()
}

// change shows an old and a new figure. A run that has not got far enough for a figure has a dash.
func change[T int | float64](before, after T) string {
	show := func(figure T) string {
		if figure == 0 {
			return "-"
		}
		return fmt.Sprintf("%.0f", float64(figure))
	}
	return show(before) + " → " + show(after)
}

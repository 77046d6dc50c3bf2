package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/mqlab/mqlab/report"
)

const generatedLimit = 15 * time.Minute

// program is a consumer from testdata/generator.
type program struct {
	Number                         int
	Description, File, Source, Run string
	Counterexample                 string // from the model; empty if the program is right

	seed string
}

// generate returns the cases of a seed: those with these numbers, or else all.
func generate(ctx context.Context, testdata, seed string, numbers []string) (cases []testCase, err error) {
	python := exec.CommandContext(ctx, "python3", append([]string{"-B", "-m", "generator", seed}, numbers...)...)
	python.Dir, python.Stderr = testdata, os.Stderr
	var programs []program
	text, err := python.Output()
	if err == nil {
		err = json.Unmarshal(text, &programs)
	}
	if err != nil {
		return nil, fmt.Errorf("generate the programs: %w", err)
	}
	for _, p := range programs {
		p.seed = seed
		c := testCase{name: fmt.Sprintf("seed-%s-%d", seed, p.Number), Run: p.Run, Limit: generatedLimit, generated: &p}
		c.Truth.Verdict = safe
		if p.Counterexample != "" {
			c.Truth.Verdict = notSafe
		}
		cases = append(cases, c)
	}
	return cases, nil
}

// The ways in which mqlab can disagree with the model, besides broken.
const (
	wrongSafe       status = "WRONG SAFE"
	falseAlarm      status = "FALSE ALARM"
	passedRight     status = "passed, right"
	passedDefective status = "passed, defective"
	inconclusive    status = "inconclusive"
)

// compare compares only the verdict, because the model knows neither causes nor conditions.
func (p *program) compare(r result) status {
	isRight, passed := p.Counterexample == "", r.verdict == report.Passing(true)
	switch {
	case r.verdict == safe && !isRight:
		return wrongSafe
	case r.verdict == notSafe && isRight:
		return falseAlarm
	case r.verdict == safe, r.verdict == notSafe:
		return right
	case passed && isRight:
		return passedRight
	case passed:
		return passedDefective
	case r.verdict == refused:
		return broken
	}
	return inconclusive
}

// explain returns the lines that let a developer decide between the model and mqlab.
func (p *program) explain(r result) string {
	lines := []string{"program: " + p.Description, "model: " + cmp.Or(p.Counterexample, "no fault does harm")}
	for _, reason := range r.reasons {
		lines = append(lines, "mqlab: "+reason)
	}
	lines = append(lines, fmt.Sprintf("again: go run ./cmd/mqlab/internal/corpus -generate %s %d", p.seed, p.Number))
	return strings.Join(lines, "\n"+indent)
}

// summarizeGenerated counts the disagreements. PASSED and INCONCLUSIVE claim nothing false, so they are no error.
func summarizeGenerated(cases []testCase, n map[status]int) (summary string, err error) {
	rightPrograms := 0
	for _, c := range cases {
		if c.Truth.Verdict == safe {
			rightPrograms++
		}
	}
	summary = fmt.Sprintf("%d of %d verdicts agree with the model, which finds %d programs right\n"+
		"wrong SAFE: %d, false alarm: %d, PASSED for a right program: %d, PASSED for a defective one: %d, INCONCLUSIVE: %d, broken: %d",
		n[right], len(cases), rightPrograms, n[wrongSafe], n[falseAlarm], n[passedRight], n[passedDefective], n[inconclusive], n[broken])
	if n[wrongSafe]+n[falseAlarm]+n[broken] > 0 {
		err = fmt.Errorf("%d wrong, %d broken", n[wrongSafe]+n[falseAlarm], n[broken])
	}
	return summary, err
}

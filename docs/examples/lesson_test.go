//go:build linux && (amd64 || arm64)

package examples

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/shlex"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/report"
)

var (
	lessonProgram = regexp.MustCompile("(?s)```python\n(.*?)```")
	lessonCommand = regexp.MustCompile(`(?s)mqlab (test --strict .*? -- )python3 consumer\.py`)
	// lessonStep matches a hazard, its failure, and the change that cures the failure.
	lessonStep = regexp.MustCompile("(?s)\\*\\*\\d\\. `(\\w+)` (.*?)\\.\\*\\*.*?```diff\n(.*?)```")
)

// TestLesson runs the consumer of the lesson before and after each step.
func TestLesson(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	text, err := os.ReadFile("../teach.md")
	if err != nil {
		t.Fatal(err)
	}
	page := string(text)
	args, err := shlex.Split(strings.ReplaceAll(lessonCommand.FindStringSubmatch(page)[1], "\\\n", "") + "/usr/bin/python3 consumer.py")
	if err != nil {
		t.Fatal(err)
	}
	run := func(name, program string, exit int, want ...string) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cli := clitest.New(t)
			cli.Env = append(cli.Env, "MQLAB_BROKER=simulated")
			if err := os.WriteFile(filepath.Join(cli.Dir, "consumer.py"), []byte(program), 0o600); err != nil {
				t.Fatal(err)
			}
			out, _ := cli.Must(exit, args...)
			for _, line := range want {
				if !regexp.MustCompile("(?m)^" + line).MatchString(out) {
					t.Errorf("the output lacks %s:\n%s", line, out)
				}
			}
		})
	}
	program, cured := lessonProgram.FindStringSubmatch(page)[1], []string{}
	steps := lessonStep.FindAllStringSubmatch(page, -1)
	if len(steps) == 0 || len(steps) != strings.Count(page, "```diff") {
		t.Fatalf("%d steps of the lesson have the expected form", len(steps))
	}
	for i, step := range steps {
		hazard, failure := step[1], step[2]
		plain := report.Hazard{ID: hazard}.Plain()
		run(fmt.Sprint(i+1, "-", hazard), program, 1, append([]string{plain + `: \d+ of \d+ faults? ` + failure}, cured...)...)
		if program = patched(t, program, step[3]); i+1 == len(steps) || steps[i+1][1] != hazard {
			cured = append(cured, "ok: .*"+plain)
		}
	}
	run("safe", program, 0, append(cured, "SAFE: ")...)
}

// patched applies a single hunk.
func patched(t *testing.T, program, hunk string) string {
	t.Helper()
	var before, after strings.Builder
	for line := range strings.Lines(hunk) {
		if line[0] != '+' {
			before.WriteString(line[1:])
		}
		if line[0] != '-' {
			after.WriteString(line[1:])
		}
	}
	if strings.Count(program, before.String()) != 1 {
		t.Fatalf("the change does not fit the program:\n%s\n%s", hunk, program)
	}
	return strings.Replace(program, before.String(), after.String(), 1)
}

package main

import (
	"os/exec"
	"strings"
	"testing"
)

func needPython(t *testing.T) {
	t.Helper()
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skipf("install python3 to test the generator: %v", err)
	}
	t.Parallel()
}

func TestGeneratorAndModel(t *testing.T) {
	needPython(t)
	tests := exec.CommandContext(t.Context(), "python3", "-B", "-m", "unittest", "generator.test_model", "generator.test_design")
	tests.Dir = "testdata"
	if output, err := tests.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
}

func TestASeedAndANumberNameAProgram(t *testing.T) {
	needPython(t)
	last := func(seed string, numbers ...string) program {
		cases, err := generate(t.Context(), "testdata", seed, numbers)
		if err != nil || len(cases) != len(numbers) {
			t.Fatalf("got %d cases for %v: %v", len(cases), numbers, err)
		}
		return *cases[len(cases)-1].generated
	}
	first := last("1", "2", "5")
	if again := last("1", "5"); again != first {
		t.Errorf("the program has changed from\n%v\nto\n%v", first, again)
	}
	if last("0", "5").Source == first.Source {
		t.Error("another seed gives the same program")
	}
}

func TestOnlyAFalseVerdictFailsAGeneratedProgram(t *testing.T) {
	for _, c := range []struct {
		counterexample, verdict string
		counted                 string
		fails                   bool
	}{
		{"", safe, "1 of 1 verdicts agree", false},
		{"a crash", notSafe, "1 of 1 verdicts agree", false},
		{"a crash", safe, "wrong SAFE: 1", true},
		{"", notSafe, "false alarm: 1", true},
		{"", "PASSED", "PASSED for a right program: 1", false},
		{"a crash", "PASSED", "PASSED for a defective one: 1", false},
		{"", tooSlow, "INCONCLUSIVE: 1", false},
		{"", refused, "broken: 1", true},
	} {
		p := &program{Number: 17, Description: "a total", Counterexample: c.counterexample, seed: "3"}
		cases := []testCase{{generated: p}}
		s, remark := judge(cases[0], result{verdict: c.verdict, reasons: []string{"a reason"}}, nil)
		summary, err := summarizeGenerated(cases, map[status]int{s: 1})
		if !strings.Contains(summary, c.counted) || (err != nil) != c.fails {
			t.Errorf("%+v: the summary is %q, with the error %v", c, summary, err)
		}
		for _, part := range []string{"a total", c.counterexample, "a reason", "-generate 3 17"} {
			if s != right && !strings.Contains(remark, part) {
				t.Errorf("%+v: the remark lacks %q:\n%s", c, part, remark)
			}
		}
	}
}

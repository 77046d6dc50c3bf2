package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// fakeCorpus returns a runner whose only case counts its runs in a file.
func fakeCorpus(t *testing.T) (r runner, c testCase, runs func() int) {
	t.Helper()
	r = runner{testdata: t.TempDir(), memory: &memory{t.TempDir()}}
	counter := filepath.Join(t.TempDir(), "runs")
	err := os.CopyFS(r.testdata, files(map[string]string{"lib.sh": "", "common/shop.py": "", "shop/app.py": "first"}))
	if err != nil {
		t.Fatal(err)
	}
	script := "echo >>'" + counter + "'; echo 3 2 1 >times; echo {} >report.json; echo 0 >exit-code"
	return r, testCase{name: "shop", folder: "shop", Run: script}, func() int {
		lines, _ := os.ReadFile(counter) // missing before the first run
		return len(lines)
	}
}

func TestARememberedCaseRunsAgainOnlyAfterAChange(t *testing.T) {
	r, c, runs := fakeCorpus(t)
	for _, step := range []struct {
		name   string
		change func() error
		runs   int
	}{
		{"at first", func() error { return nil }, 1},
		{"with another truth", func() error { c.Truth.Verdict = notSafe; return nil }, 1},
		{"with another flag", func() error { r.flags = []string{"--verbose"}; return nil }, 2},
		{"with another program", func() error { return os.WriteFile(filepath.Join(r.testdata, "shop/app.py"), nil, 0o600) }, 3},
	} {
		if err := step.change(); err != nil {
			t.Fatal(err)
		}
		said, err := r.result(t.Context(), c, t.TempDir())
		if want := (cost{Seconds: 3, CPU: 3}); err != nil || runs() != step.runs || said.verdict != safe || said.cost != want {
			t.Errorf("%s: %d runs, want %d; the result is %+v, %v", step.name, runs(), step.runs, said, err)
		}
	}
}

func TestTheTableHasTheGeometricMean(t *testing.T) {
	took := func(seconds float64) result { return result{cost: cost{Seconds: seconds}} }
	got := table([]pair{{"same", took(10), took(10)}, {"ended", took(1240), took(300)}})
	for _, want := range []string{"| 1200 → 300 | 0.25 |", "| geometric mean | | | | | | 0.50 |"} {
		if !strings.Contains(got, want) {
			t.Errorf("the table lacks %q:\n%s", want, got)
		}
	}
}

package brokertest

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Compare checks a transcript against the golden file in testdata, case by case. Cases
// that were skipped or not run are ignored; a case missing from the golden file is a
// difference. reword lists old, new pairs to replace in the golden file.
func Compare(t *testing.T, golden, transcript string, reword ...string) {
	t.Helper()
	b, err := os.ReadFile(filepath.Join("testdata", golden))
	if err != nil {
		t.Fatal(err)
	}
	for i := 0; i < len(reword); i += 2 {
		if !strings.Contains(string(b), reword[i]) {
			t.Errorf("the golden transcript does not contain %q", reword[i])
		}
	}
	want, got := sections(strings.NewReplacer(reword...).Replace(string(b))), sections(transcript)
	for _, name := range slices.Sorted(maps.Keys(got)) {
		if strings.Contains(got[name]+want[name], "skipped: ") {
			continue
		}
		if diff := cmp.Diff(want[name], got[name]); diff != "" {
			t.Errorf("%s: expected (-), this broker (+):\n%s", name, diff)
		}
	}
}

// sections splits a transcript by case.
func sections(transcript string) map[string]string {
	m := map[string]string{}
	for _, s := range strings.Split("\n"+transcript, "\n# ")[1:] {
		name, lines, _ := strings.Cut(s, "\n")
		m[name] = strings.TrimSpace(lines)
	}
	return m
}

package assert

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/labs/evidence"
	"github.com/mqlab/mqlab/labs/history"
)

const histories = "testdata/histories/"

// To turn a wrong verdict into a test, copy the history into the folder, run this test with
// -update, and check the new lines of findings.txt.
func TestHistories(t *testing.T) {
	files, err := filepath.Glob(histories + "*.json")
	if err != nil {
		t.Fatal(err)
	}
	var text strings.Builder
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".json")
		h, err := history.Load(file)
		if err != nil {
			t.Fatal(err)
		}
		findings := Findings(h)
		fmt.Fprintf(&text, "%s: %s\n", name, Verdict(findings))
		for _, f := range findings {
			if f.Outcome != evidence.Once {
				fmt.Fprintf(&text, "  %s: %s\n", f.Fault, &f)
			}
		}
	}
	golden(t, histories+"findings.txt", text.String())
}

package verdict

import (
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/servicetest/migrate"
)

var update = flag.Bool("update", false, "rewrite findings.txt")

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
		h, err := migrate.LoadHistory(file)
		if err != nil {
			t.Fatal(err)
		}
		findings := Findings(h)
		fmt.Fprintf(&text, "%s: %s\n", name, Of(findings))
		for _, f := range findings {
			if f.Outcome != evidence.Once {
				fmt.Fprintf(&text, "  %s: %s\n", f.Fault, &f)
			}
		}
	}
	const golden = histories + "findings.txt"
	if *update {
		err = os.WriteFile(golden, []byte(text.String()), 0o644)
	}
	want, unread := os.ReadFile(golden)
	if err := errors.Join(err, unread); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), text.String()); diff != "" {
		t.Errorf("%s (-want +got):\n%s", golden, diff)
	}
}

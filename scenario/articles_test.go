package scenario

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The page about the articles names only existing labs, and gives each claim a lab or a reason.
func TestArticles(t *testing.T) {
	t.Parallel()
	b, err := os.ReadFile("../docs/reference/claims.md")
	if err != nil {
		t.Fatal(err)
	}
	rows := 0
	for line := range strings.Lines(string(b)) {
		cells := strings.Split(strings.TrimSpace(line), " | ")
		if !strings.HasPrefix(line, "| ") || len(cells) != 3 || cells[0] == "| claim" {
			continue
		}
		rows++
		names := regexp.MustCompile("`([a-z0-9-]+)`").FindAllStringSubmatch(cells[1], -1)
		reason, without := strings.CutPrefix(cells[1], "not shown: ")
		if without && len(reason) < 10 || !without && (len(names) == 0 || len(strings.Trim(cells[2], "| ")) == 0) {
			t.Errorf("a claim has neither a lab with its result nor a reason: %s", line)
		}
		for _, n := range names {
			if found, err := filepath.Glob("../labs/*/" + n[1] + ".yaml"); err != nil || len(found) == 0 {
				t.Errorf("there is no lab %s", n[1])
			}
		}
	}
	if rows < 30 {
		t.Errorf("found %d claims, want about forty", rows)
	}
}

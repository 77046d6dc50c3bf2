package main

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/assert"
	"github.com/mqlab/mqlab/cmd/mqlab/helptext"
	"github.com/mqlab/mqlab/labs"
)

// TestReadme holds the README to the tables of the code.
func TestReadme(t *testing.T) {
	b, err := os.ReadFile("../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	text := string(b)
	for _, e := range exitMeaning() {
		if row := fmt.Sprintf("| %d | %s |", e.Code, e.Text); !strings.Contains(text, row) {
			t.Errorf("the README lacks %q", row)
		}
	}
	for _, v := range helptext.Variables(drivers()) {
		if row := fmt.Sprintf("| `%s` | %s |", strings.Join(v.Names, "`, `"), v.Text); !strings.Contains(text, row) {
			t.Errorf("the README lacks %q", row)
		}
	}
	for i, part := range strings.Split(text, "```") {
		if i%2 == 1 {
			parses(t, "README.md", part)
		}
	}
	for name, d := range labs.Designs() {
		if row := fmt.Sprintf("| `%s` | %s |", name, d.Promise); !strings.Contains(text, row) {
			t.Errorf("the README lacks %q", row)
		}
	}
}

// TestLabsInReadme holds the README to the catalogue: one row for what is called the same
// on several brokers. UPDATE=1 writes the table.
func TestLabsInReadme(t *testing.T) {
	c, err := newApp(nil, nil).catalogue()
	if err != nil {
		t.Fatal(err)
	}
	ids, err := c.Names()
	if err != nil {
		t.Fatal(err)
	}
	on, about := map[string][]string{}, map[string]string{}
	for _, id := range ids {
		l, err := c.Load(id)
		if err != nil {
			t.Fatal(err)
		}
		e, err := read(l)
		if err != nil {
			t.Fatal(err)
		}
		name := strings.TrimPrefix(id, l.Product+"/")
		on[name] = append(on[name], l.Product)
		about[name] = l.Scenario.Summary + " | each once"
		for _, a := range e.Assertions {
			if b, ok := a.Want.Value.(assert.Balance); ok && b.String() != (assert.Balance{}).String() {
				about[name] = l.Scenario.Summary + " | " + b.String()
			}
		}
	}
	table := "| lab | broker | what happens | the orders |\n|---|---|---|---|\n"
	for _, name := range slices.Sorted(maps.Keys(on)) {
		brokers := strings.Join(on[name], ", ")
		if len(on[name]) == len(products()) {
			brokers = "all"
		}
		table += fmt.Sprintf("| %s | %s | %s |\n", name, brokers, about[name])
	}
	inReadme(t, table)
}

// TestNamedPaths holds README and CONTRIBUTING to the tree: what they name is there.
// A word in capitals, as in labs/BROKER, stands for any name.
func TestNamedPaths(t *testing.T) {
	t.Parallel()
	const root = "../.."
	anyName := regexp.MustCompile(`\b[A-Z]{3,}\b`)
	for _, doc := range []string{"README.md", ".github/CONTRIBUTING.md"} {
		b, err := os.ReadFile(filepath.Join(root, doc))
		if err != nil {
			t.Fatal(err)
		}
		seen := 0
		for _, m := range regexp.MustCompile("[`(]((?:assert|brokers|cmd|compose|expected|gate|labs|scripts)/[^\\s`)]+)[`)]").FindAllStringSubmatch(string(b), -1) {
			seen++
			pattern := filepath.Join(root, anyName.ReplaceAllString(m[1], "*"))
			if found, err := filepath.Glob(pattern); err != nil || len(found) == 0 {
				t.Errorf("%s names %s, which is not there (%v)", doc, m[1], err)
			}
		}
		if seen < 10 {
			t.Errorf("%s names %d paths only", doc, seen)
		}
	}
}

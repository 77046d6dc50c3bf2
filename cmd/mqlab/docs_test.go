package main

import (
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// repository is the root of the repository, relative to this package.
const repository = "../.."

// markdown is the text of a Markdown file.
type markdown string

// split separates the prose from the fenced code blocks.
func (m markdown) split() (prose, blocks string) {
	var parts [2]string
	for i, part := range strings.Split(string(m), "```") {
		parts[i%2] += part
	}
	return parts[0], parts[1]
}

// anchors returns the link targets that GitHub derives from the headings.
func (m markdown) anchors() []string {
	prose, _ := m.split()
	punctuation := regexp.MustCompile(`[^\pL\d_ -]`)
	var anchors []string
	for _, heading := range captures(`(?m)^#+ (.*)`, prose) {
		anchors = append(anchors, strings.ReplaceAll(punctuation.ReplaceAllString(strings.ToLower(heading), ""), " ", "-"))
	}
	return anchors
}

// captures returns the first group of every match.
func captures(pattern, text string) []string {
	var groups []string
	for _, m := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		groups = append(groups, m[1])
	}
	return groups
}

// markdownFiles returns the repository's Markdown files by path.
func markdownFiles(t *testing.T) map[string]markdown {
	t.Helper()
	tree, files := os.DirFS(repository), map[string]markdown{}
	err := fs.WalkDir(tree, ".", func(name string, _ fs.DirEntry, err error) error {
		if slices.Contains([]string{".git", "runs", "node_modules"}, path.Base(path.Dir(name))) {
			return fs.SkipDir
		}
		if err != nil || path.Ext(name) != ".md" {
			return err
		}
		b, err := fs.ReadFile(tree, name)
		files[name] = markdown(b)
		return err
	})
	if err != nil || files["README.md"] == "" {
		t.Fatalf("read README.md and the other Markdown files: %v", err)
	}
	return files
}

// TestDocsReadme checks that the README is short, and that the index of the manual links to every page.
func TestDocsReadme(t *testing.T) {
	t.Parallel()
	const maxLines = 130
	files := markdownFiles(t)
	readme := string(files["README.md"])
	if n := strings.Count(readme, "\n"); n > maxLines {
		t.Errorf("README.md has %d lines, want at most %d", n, maxLines)
	}
	const index = "docs/README.md"
	for name := range files {
		page, inManual := strings.CutPrefix(name, "docs/")
		if inManual && name != index && !strings.Contains(string(files[index]), "]("+page+")") {
			t.Errorf("%s has no link to %s", index, name)
		}
	}
}

// TestDocsAdmitKnownMistakes checks that the limits name each case that is wrongly SAFE.
func TestDocsAdmitKnownMistakes(t *testing.T) {
	t.Parallel()
	known := orPanic(fs.ReadFile(os.DirFS(repository), "cmd/mqlab/internal/corpus/testdata/known-wrong.yaml"))
	limits := string(markdownFiles(t)["docs/limits.md"])
	for _, name := range captures(`(?m)^([\w-]+):\n(?: .*\n)*? +says: SAFE$`, string(known)) {
		if !strings.Contains(limits, "`"+name+"`") {
			t.Errorf("docs/limits.md lacks the case %s", name)
		}
	}
}

// TestDocsLinks checks the file and the heading of every relative link.
func TestDocsLinks(t *testing.T) {
	t.Parallel()
	files := markdownFiles(t)
	for name, text := range files {
		prose, _ := text.split()
		for _, link := range captures(`\]\(([^:)]+)\)`, prose) {
			file, anchor, _ := strings.Cut(link, "#")
			target := name
			if file != "" {
				target = path.Join(path.Dir(name), file)
			}
			if _, err := fs.Stat(os.DirFS(repository), target); err != nil {
				t.Errorf("%s links to %s: %v", name, link, err)
			} else if anchor != "" && !slices.Contains(files[target].anchors(), anchor) {
				t.Errorf("%s links to %s: no such heading", name, link)
			}
		}
	}
}

// TestDocsPaths checks that every repository path in prose or code blocks exists.
// A word in capitals, as in labs/BROKER, matches any name.
func TestDocsPaths(t *testing.T) {
	t.Parallel()
	const named = "[\\s`\\[](?:\\./)?((?:assert|brokers|cmd|compose|docs|evidence|expected|gate|internal|labs|observe|report|sandbox|scenario|scripts|servicetest|\\.ci|\\.github)/[\\w*./-]*)"
	placeholder := regexp.MustCompile(`\b(BROKER|DESIGN|LAB|NAME|PROTOCOL)\b`)
	seen := 0
	for name, text := range markdownFiles(t) {
		for _, p := range captures(named, string(text)) {
			seen++
			pattern := placeholder.ReplaceAllString(strings.TrimRight(p, "./"), "*")
			if found, err := fs.Glob(os.DirFS(repository), pattern); err != nil || len(found) == 0 {
				t.Errorf("%s names %s, which does not exist", name, p)
			}
		}
	}
	if seen < 50 {
		t.Errorf("found only %d paths in the Markdown files", seen)
	}
}

// TestDocsCommands checks that the mqlab commands in code blocks exist and accept their flags.
func TestDocsCommands(t *testing.T) {
	t.Parallel()
	for name, text := range markdownFiles(t) {
		if strings.HasPrefix(string(text), generatedNote) {
			continue // usage lines are not commands, and TestExamples checks the examples
		}
		_, blocks := text.split()
		parses(t, name, strings.ReplaceAll(blocks, "\n$ ", "\n"))
	}
}

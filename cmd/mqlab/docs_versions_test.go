package main

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// GitHub is removing Node 20 from its runners, and actionlint does not report the actions that need it.
func TestDocsAndWorkflowsUseActionsForNode24(t *testing.T) {
	earliest := map[string]int{"checkout": 5, "cache": 5, "cache/restore": 5, "cache/save": 5, "setup-go": 6, "upload-artifact": 6}
	files, _ := filepath.Glob(repository + "/.github/workflows/*") // the pattern is valid
	for _, file := range append(files, repository+"/action.yml", repository+"/docs/ci.md", repository+"/docs/tutorial.md") {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, action := range captures(`uses: actions/(\S+@v\d+)`, string(text)) {
			name, version, _ := strings.Cut(action, "@v")
			if major, _ := strconv.Atoi(version); major < earliest[name] {
				t.Errorf("%s uses %s; Node 24 needs v%d", file, action, earliest[name])
			}
		}
	}
}

// The examples use BlockingConnection, which pika 2 removes.
func TestDocsPinPika(t *testing.T) {
	for name, text := range markdownFiles(t) {
		for _, command := range captures("(pip install[^`\n]*pika[^`\n]*)", string(text)) {
			if !strings.Contains(command, "'pika<2'") {
				t.Errorf("%s: %s needs 'pika<2'", name, command)
			}
		}
	}
}

package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/helptext"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
)

// TestExamples checks that every command has examples, and that the examples parse.
func TestExamples(t *testing.T) {
	t.Parallel()
	root := newApp(nil, nil).root()
	var page func(c *cobra.Command)
	page = func(c *cobra.Command) {
		if c.Hidden {
			return
		}
		for _, sub := range c.Commands() {
			page(sub)
		}
		if !c.Runnable() {
			return
		}
		if c.Example == "" {
			t.Errorf("%s has no example", c.CommandPath())
		}
		parses(t, c.CommandPath(), c.Example)
	}
	page(root)
}

// parses checks the commands and flags of every mqlab command line in text.
func parses(t *testing.T, where, text string) {
	t.Helper()
	command := regexp.MustCompile(`(?m)^(?: *- (?:run: )?| *)(?:\./)?(mqlab .*)$`)
	for _, c := range command.FindAllStringSubmatch(regexp.MustCompile(`\\\n *`).ReplaceAllString(text, ""), -1) {
		parse(t, where, c[1])
	}
}

// parse checks a command line, ignoring pipes, redirections and comments.
func parse(t *testing.T, where, line string) {
	t.Helper()
	command := regexp.MustCompile(`'[^']*'|"[^"]*"`).ReplaceAllString(line, "1/1") // valid as a text and as a shard
	for _, end := range []string{" | ", " > ", " #", " && "} {
		command, _, _ = strings.Cut(command, end)
	}
	args := strings.Fields(command)
	if len(args) > 2 && args[1] == "help" {
		args = args[1:] // look up the command or topic after "help"
	}
	c, rest, err := newApp(nil, nil).root().Find(args[1:])
	if err == nil && c.Name() == "role" {
		return // role parses its own flags
	}
	if err == nil {
		err = c.ParseFlags(rest)
	}
	if err == nil {
		err = c.ValidateArgs(c.Flags().Args())
	}
	if err != nil {
		t.Errorf("%s: %q: %v", where, line, err)
	}
}

// TestVariables checks that helptext.Variables lists every environment variable in the source.
func TestVariables(t *testing.T) {
	t.Parallel()
	var known []string
	for _, v := range helptext.Variables(products.Drivers()) {
		known = append(known, v.Names...)
	}
	// Internal variables of mqlab's processes, test helpers, the corpus and compose files.
	inner := regexp.MustCompile(`^MQLAB_(RUN|RECORDING|GATE(_KEY)?|TEST|(BROKER)?TEST_\w*|HOST|PORT|ADMIN_PORT|BROKER_PORT|IMAGE_|SECRET_)$`)
	variable := regexp.MustCompile(`^"((MQLAB|TESTCONTAINERS|GITHUB|DOCKER)_\w+|\w+_HOME|NO_COLOR)"$`)
	seen := 0
	err := filepath.WalkDir("../..", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		files := token.NewFileSet()
		parsed, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		ast.Inspect(parsed, func(n ast.Node) bool {
			if l, ok := n.(*ast.BasicLit); ok && variable.MatchString(l.Value) {
				seen++
				if name := strings.Trim(l.Value, `"`); !slices.Contains(known, name) && !inner.MatchString(name) {
					t.Errorf("%s: helptext.Variables lacks %s", files.Position(l.Pos()), name)
				}
			}
			return true
		})
		return nil
	})
	if err != nil || seen < 10 {
		t.Errorf("%d variables were found: %v", seen, err)
	}
}

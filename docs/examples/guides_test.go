//go:build linux && (amd64 || arm64)

package examples

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
	"github.com/mqlab/mqlab/internal/short"
)

const shop = "docs/examples/shop"

var (
	codeBlock = regexp.MustCompile("(?ms)^```(\\w*)\n(.*?)^```")
	// exchange matches a command, which may have several lines, and its output.
	exchange = regexp.MustCompile(`(?m)^\$ ((?:.*\\\n)*.*)\n((?:(?:[^$\n].*)?\n)*)`)
	// figure matches a count or a duration in a quoted pattern, but not a line number.
	figure = regexp.MustCompile(` \d([\dhms]|\\\.)*( faults?)?`)
)

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func readAll(t *testing.T, pattern string) map[string]string {
	t.Helper()
	paths, err := filepath.Glob(pattern)
	if err != nil || paths == nil {
		t.Fatalf("no file matches %s: %v", pattern, err)
	}
	texts := map[string]string{}
	for _, path := range paths {
		texts[path] = read(t, path)
	}
	return texts
}

// TestGuides follows each page as a reader would. It runs the commands of the console blocks, compares their output,
// and applies the diff blocks.
func TestGuides(t *testing.T) {
	t.Parallel()
	pages := []string{"../README"}
	if short.IsFull() {
		pages = append(pages, "tutorial", "job-queues", "fixes", "test-your-consumer", "producers", "life-cycles", "findings", "faster-tests", "zh")
	}
	first := newClone(t)
	setup := codeBlock.FindStringSubmatch(read(t, "../tutorial.md"))[2]
	if out, code := shell(first, setup); code != 0 {
		t.Fatalf("the tutorial's set-up has failed:\n%s", out)
	}
	path := strings.Join([]string{filepath.Join(first.Dir, shop, ".venv/bin"), filepath.Dir(first.Path), os.Getenv("PATH")}, ":")
	for _, page := range pages {
		t.Run(filepath.Base(page), func(t *testing.T) {
			t.Parallel()
			cli := newClone(t)
			cli.Dir, cli.Env = filepath.Join(cli.Dir, shop), append(cli.Env, "PATH="+path)
			if page == "zh" {
				buildServices(t, cli.Dir)
			}
			follow(cli, read(t, "../"+page+".md"))
		})
	}
}

// newClone returns a CLI in a folder with a copy of the examples.
func newClone(t *testing.T) *clitest.CLI {
	t.Helper()
	cli := clitest.New(t)
	err := os.MkdirAll(filepath.Join(cli.Dir, shop), 0o755)
	files := readAll(t, "shop/*.py")
	files["requirements.txt"] = read(t, "shop/requirements.txt")
	for path, text := range files {
		err = errors.Join(err, os.WriteFile(filepath.Join(cli.Dir, shop, filepath.Base(path)), []byte(text), 0o600))
	}
	if err != nil {
		t.Fatal(err)
	}
	return cli
}

func follow(cli *clitest.CLI, page string) {
	t, commands := cli.T, 0
	for _, block := range codeBlock.FindAllStringSubmatch(page, -1) {
		switch block[1] {
		case "diff": // changes the first program that the page links to
			program := filepath.Join(cli.Dir, "..", regexp.MustCompile(`shop/\w+\.py`).FindString(page))
			if err := os.WriteFile(program, []byte(patched(t, read(t, program), block[2])), 0o600); err != nil {
				t.Fatal(err)
			}
		case "console":
			for _, e := range exchange.FindAllStringSubmatch(block[2], -1) {
				expectOutput(cli, e[1], e[2])
				commands++
			}
		}
	}
	if commands == 0 {
		t.Error("the page has no command")
	}
}

// expectOutput checks that a command prints the lines that the page shows, in that order. Figures may differ,
// and three dots stand for any text.
func expectOutput(cli *clitest.CLI, command, shown string) {
	out, code := shell(cli, command)
	cli.T.Logf("$ %s\n%s", command, out)
	if fails := strings.Contains(shown, "NOT SAFE") || strings.Contains(shown, "FAILED"); fails && code != 1 || !fails && code != 0 {
		cli.T.Errorf("the exit code is %d", code)
	}
	rest := strings.ReplaceAll(out, " (simulated broker)", "")
	for line := range strings.Lines(shown) {
		if line = strings.TrimSpace(line); line == "" || line == "..." {
			continue
		}
		pattern := figure.ReplaceAllString(strings.ReplaceAll(regexp.QuoteMeta(line), `\.\.\.`, ".*"), ` [\d.hms]+( faults?)?`)
		if at := regexp.MustCompile(`(?m)^ *` + pattern + `$`).FindStringIndex(rest); at != nil {
			rest = rest[at[1]:]
		} else {
			cli.T.Errorf("the output lacks the line %q", line)
		}
	}
}

func shell(cli *clitest.CLI, script string) (output string, code int) {
	c := exec.CommandContext(cli.T.Context(), "bash", "-ec", script)
	c.Dir, c.Env = cli.Dir, cli.Env
	out, err := c.CombinedOutput()
	if c.ProcessState == nil {
		cli.T.Fatal(err)
	}
	return string(out), c.ProcessState.ExitCode()
}

func TestGuidesQuoteTheExamples(t *testing.T) {
	var source strings.Builder
	for _, text := range readAll(t, "shop/*.py") {
		source.WriteString(text)
	}
	for _, block := range codeBlock.FindAllStringSubmatch(read(t, "../tutorial.md")+read(t, "../fixes.md"), -1) {
		if block[1] == "python" && !strings.Contains(source.String(), block[2]) {
			t.Errorf("no example has this code:\n%s", block[2])
		}
	}
}

func TestEachCauseHasAFix(t *testing.T) {
	page, causes := read(t, "../fixes.md"), 0
	for _, text := range readAll(t, "../../servicetest/verdict/*.go") {
		for _, cause := range regexp.MustCompile(`(?:&cause\{\s+word: +|Cause\w+ += )"(.+)"`).FindAllStringSubmatch(text, -1) {
			if causes++; !strings.Contains(page, "`"+cause[1]+"`") {
				t.Errorf("fixes.md lacks the cause %s", cause[1])
			}
		}
	}
	if causes == 0 {
		t.Error("found no cause in package verdict")
	}
}

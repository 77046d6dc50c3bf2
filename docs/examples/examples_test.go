//go:build linux && (amd64 || arm64)

package examples

import (
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"github.com/google/shlex"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
	"github.com/mqlab/mqlab/internal/short"
)

func TestMain(m *testing.M) {
	defer clitest.Cleanup()
	m.Run()
}

// buildServices builds the two services of the article into a folder.
func buildServices(t *testing.T, dir string) {
	t.Helper()
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", dir, "./sms", "./payment").CombinedOutput(); err != nil {
		t.Fatalf("go build: %v\n%s", err, out)
	}
}

// TestCasesOfTheArticle runs the commands of the manual, with and without the cure.
func TestCasesOfTheArticle(t *testing.T) {
	short.OnlyInFull(t)
	t.Parallel()
	page, err := os.ReadFile("../teach.md")
	if err != nil {
		t.Fatal(err)
	}
	programs := t.TempDir()
	buildServices(t, programs)
	for _, c := range []struct {
		program, cure, port string
		exit                int
		want                string
	}{
		{"sms", "", "18431", 1, `(?s)DUPLICATED  .*sms/main.go:\d+.*Result: arrived under two message IDs`},
		{"sms", "-cure", "18432", 0, `(?m)^SAFE: `},
		{"payment", "", "18433", 1, `(?s)LOST  .*payment/main.go:\d+.*\nbroken connections: \d+ of \d+ faults lost`},
		{"payment", "-cure", "18434", 0, `(?s)cancelled.*\nPASSED: `},
	} {
		t.Run(c.program+c.cure, func(t *testing.T) {
			t.Parallel()
			command := regexp.MustCompile(`mqlab (test (?:.*\\\n)*.*-- )\./` + c.program + `\n`).FindSubmatch(page)
			if command == nil {
				t.Fatal("the page has no command for the program")
			}
			text := strings.NewReplacer("\\\n", "", "8080", c.port).Replace(string(command[1]))
			args, err := shlex.Split(text + programs + "/" + c.program + " -listen 127.0.0.1:" + c.port + " " + c.cure)
			if err != nil {
				t.Fatal(err)
			}
			out, _ := clitest.New(t).Must(c.exit, args...)
			if !regexp.MustCompile(c.want).MatchString(out) {
				t.Errorf("the output lacks %s:\n%s", c.want, out)
			}
		})
	}
}

package testcmd

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/pflag"
)

func TestNextInTheFile(t *testing.T) {
	for next, want := range map[string]string{
		`b-{n}`: "b-{n} to a",
		`[{queue: r, message: 'b-{n}', header: "type: x"}]`: "b-{n} to r [type=x]",
		`[{"order": "b-{n}"}]`:                              `:6:13: next: an entry has the keys`,
		`[b]`:                                               "entry 1 has no {n}",
		`['b-{n}', {queue: r}]`:                             "entry 2 is empty",
		`[{topic: r, message: 'b-{n}'}]`:                    "needs a topic too",
		`[{send: 'emit {n}', message: b}]`:                  "takes no message",
		`[{request: 'POST nowhere/{n}'}]`:                   "needs a method and a URL",
		`'@missing.json'`:                                   "missing.json",
	} {
		path := filepath.Join(t.TempDir(), ConfigFile)
		text := "tests:\n  t:\n    queue: a\n    message: a-{n}\n    command: [run]\n    next: " + next + "\n"
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		tests, err := readConfig(path, new(pflag.FlagSet))
		got := fmt.Sprint(err)
		if err == nil {
			part := tests[0].lab().Scenario.Parts()[1]
			got = fmt.Sprint(part.Message, " to ", part.Destination.Name(), " ", part.Headers)
		}
		if !strings.Contains(got, want) {
			t.Errorf("next: %s gives %q, want %q", next, got, want)
		}
	}
}

package migrate

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/servicetest/history"
)

const valid = `{"schema": 1, "setup": {"probes": [{"kind": "sent", "text": "sent"}]},
"course": {"stage": "complete"},
"trials": [{}, {"fault": {"halt": {"after": "ack", "delay": "5ms"}}, "kind": "kill", "span": {"looksAfter": 1}}],
"messages": [{"number": "1", "trial": 0}, {"number": "2", "trial": 1, "ending": "acked"}],
"looks": [{"changed": {"1": 1}}]}`

func TestLoadAcceptsAFileFromWindows(t *testing.T) {
	text := strings.ReplaceAll(valid, "\n", "\r\n")
	for _, saved := range []string{"\ufeff" + text, "\xff\xfe" + strings.Join(strings.Split(text, ""), "\x00") + "\x00"} {
		path := filepath.Join(t.TempDir(), history.File)
		if err := os.WriteFile(path, []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := LoadHistory(path); err != nil {
			t.Error(err)
		}
	}
}

func TestParseNamesTheDamage(t *testing.T) {
	for want, change := range map[string][2]string{
		"schema 7, this mqlab reads 1 to 6":       {`"schema": 1`, `"schema": 7, "new": true`},
		"line 2: invalid character":               {`"complete"`, `complete`},
		"line 5: json: cannot unmarshal":          {`{"1": 1}`, `{"1": "once"}`},
		`unknown field "stalled"`:                 {`"kind": "kill"`, `"kind": "kill", "stalled": {}`},
		`"probes" is missing`:                     {`{"kind": "sent", "text": "sent"}`, ``},
		"neither a last look nor an obstacle":     {`"complete"`, `"faults"`},
		`the stage "done" is unknown`:             {`"complete"`, `"done"`},
		`trials[1]: the kind "melt" is unknown`:   {`"kill"`, `"melt"`},
		"trials[1] refers to a look":              {`"looksAfter": 1`, `"looksAfter": 2`},
		"trials[1] has no messages":               {`"trial": 1`, `"trial": 0`},
		"messages[1] refers to a trial":           {`"trial": 1`, `"trial": -1`},
		`messages[1]: the ending "ok" is unknown`: {`"acked"`, `"ok"`},
		`messages[1]: "guessed" must lie between`: {`"acked"`, `"acked", "guessed": 999`},
		"refers to a probe":                       {`{"changed"`, `{"probe": 1, "changed"`},
		"a count must not be":                     {`{"1": 1}`, `{"1": -1}`},
	} {
		t.Run(want, func(t *testing.T) {
			_, err := ParseHistory([]byte(strings.Replace(valid, change[0], change[1], 1)))
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("the error is %v, want %q", err, want)
			}
		})
	}
}

package testcmd

import (
	"encoding/json"
	"errors"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/console"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/compose"
)

// hazardValues are the settings that the flags of the deployment result in.
func hazardValues(f *testFlags) string {
	l := f.lab().Scenario
	b, _ := json.Marshal([]any{f.Choice, l.Test, l.Key}) // these types have no value that JSON refuses
	return string(b)
}

var plainTest = []string{"--topic", "t", "--group", "g", "--message", "m-{n}", "--probe", "sent"}

func fromFlags(args ...string) (*testFlags, error) {
	f := &testFlags{command: []string{"true"}}
	flags := f.flags()
	flags.SetOutput(io.Discard)
	if err := flags.Parse(slices.Concat(plainTest, args)); err != nil {
		return nil, err
	}
	return f, f.complete()
}

func fromFile(t *testing.T, text string) (*testFlags, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), ConfigFile)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	tests, err := readConfig(path, new(testFlags).flags())
	if err != nil {
		return nil, err
	}
	return tests[0], nil
}

func fromKey(t *testing.T, key string) (*testFlags, error) {
	t.Helper()
	return fromFile(t, "tests:\n  t: {topic: t, group: g, message: 'm-{n}', probe: sent, command: 'true', "+key+"}\n")
}

// A flag, its key in mqlab.yaml, and the file that init saves all give the same test.
func TestHazardFlags(t *testing.T) {
	all := `"strict":["` + strings.Join(hazardNames(), `","`) + `"]`
	for _, c := range []struct{ flags, key, want string }{
		{"--strict", "strict: true", all},
		{"--strict=all", "strict: all", all},
		{"--strict=false", "strict: false", `[{},`},
		{"--strict=resend,malformed", "strict: [resend, malformed]", `"strict":["resend","malformed"]`},
		{"--strict=resend --strict=Broker", "strict: 'resend, broker'", `"strict":["resend","broker"]`},
		{"--skip instances", "skip: instances", `"skip":["instances"]`},
		{"--skip crash,errors", "skip: [crash, errors]", `"skip":["crash","errors"]`},
		{"--stop group", "stop: group", `"stopGroup":true`},
		{"--instances 1", "instances: 1", `"instances":1`},
		{"--stop main", "stop: main", `"partitions":3`},
		{"--partitions 5", "partitions: 5", `"partitions":5`},
		{"--ordered", "ordered: true", `"ordered":true`},
		{"--ordered --key tea", "ordered: true, key: tea", `"tea"]`},
		{"--stop-signal SIGQUIT", "stop-signal: SIGQUIT", `"stop-signal":"SIGQUIT"`},
		{"--stop-signal 3", "stop-signal: 3", `"stop-signal":"3"`},
		{"--stop-grace 30s", "stop-grace: 30s", `"stop-grace":"30s"`},
		{"--ignore-events a,b --ignore-events *:81", "ignore-events: ['a,b', '*:81']", `"ignore-events":["a,b","*:81"]`},
	} {
		t.Run(c.flags, func(t *testing.T) {
			t.Chdir(t.TempDir())
			check := func(f *testFlags, err error) {
				t.Helper()
				if err != nil {
					t.Error(err)
				} else if got := hazardValues(f); !strings.Contains(got, c.want) {
					t.Errorf("the test lacks %s: %s", c.want, got)
				}
			}
			check(fromFlags(strings.Fields(c.flags)...))
			check(fromKey(t, c.key))
			if err := run(t, "init", c.flags); err != nil {
				t.Fatal(err)
			}
			saved, _ := readFile(ConfigFile) // an empty text fails below
			check(fromFile(t, saved.Text))
		})
	}
}

func TestBadHazardFlags(t *testing.T) {
	for _, c := range []struct{ flags, key, want string }{
		{"--strict=resent", "strict: [resent]", `there is no hazard "resent".*did you mean "resend"`},
		{"--skip all", "skip: all", `--skip: there is no hazard "all".*crash, shutdown, `},
		{"--skip true", "skip: true", `--skip: there is no hazard "true"`},
		{"--stop all", "stop: all", "--stop must be main or group"},
		{"--instances -1", "instances: -1", "--instances must be at least 1"},
		{"--instances two", "instances: two", "instances.*two"},
		{"--partitions -1", "partitions: -1", "--partitions must be between 1 and "},
		{"--partitions 100000", "partitions: 100000", "--partitions must be between 1 and "},
		{"--partitions 2 --broker pulsar=simulated", "partitions: 2, broker: pulsar=simulated", "a single partition"},
		{"--ordered=maybe", "ordered: maybe", "ordered.*maybe"},
		{"--ordered --key k-{n}", "ordered: true, key: 'k-{n}'", "--key must not contain"},
		{"--stop-signal SIGNONE", "stop-signal: SIGNONE", `"SIGNONE" is no stop signal`},
		{"--stop-signal 99", "stop-signal: 99", `"99" is no stop signal`},
		{"--timeout -5s", "settle: 5s, timeout: -5s", "--timeout must be between 0 and 24h"},
		{"--queue q --topic t", "queue: q", "--queue cannot be combined with --topic"},
		{"--send true", "send: add", "--message cannot be combined with --send"},
		{"--stop-grace -1s", "stop-grace: -1s", "--stop-grace must be between 0 and 24h"},
	} {
		t.Run(c.flags, func(t *testing.T) {
			t.Chdir(t.TempDir())
			want := regexp.MustCompile(c.want)
			for _, command := range []string{"test", "init"} {
				if err := run(t, command, c.flags); exit.Code(err) != exit.Usage || !want.MatchString(err.Error()) {
					t.Errorf("mqlab %s says: %v", command, err)
				}
			}
			if _, err := fromKey(t, c.key); err == nil || !want.MatchString(err.Error()) {
				t.Errorf("the key gives: %v", err)
			}
		})
	}
}

// run runs a command with the plain test and further flags.
func run(t *testing.T, command, flags string) error {
	t.Helper()
	return execute(t, slices.Concat([]string{command}, plainTest, strings.Fields(flags), []string{"--", "true"})...)
}

func execute(t *testing.T, args ...string) error {
	t.Helper()
	root := &cobra.Command{SilenceErrors: true, SilenceUsage: true}
	noBroker := func() (*compose.Opener, error) { return nil, errors.New("this test has no broker") } // init does without its dry run
	root.AddCommand((&Tester{Console: console.New(io.Discard, io.Discard), Opener: noBroker}).Commands()...)
	root.SetArgs(args)
	return root.ExecuteContext(t.Context())
}

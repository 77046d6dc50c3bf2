package main

import (
	"encoding/json"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/cmd/mqlab/report"
)

func savedHistory(t *testing.T, name string) string {
	t.Helper()
	path, err := filepath.Abs("../../assert/testdata/histories/" + name + ".json")
	if err != nil {
		t.Fatal(err)
	}
	return path
}

func (m *mqlab) read(file string) string {
	m.t.Helper()
	b, err := os.ReadFile(filepath.Join(m.dir, file))
	if err != nil {
		m.t.Fatal(err)
	}
	return string(b)
}

func TestConditionInJSONAndJUnit(t *testing.T) {
	t.Parallel()
	const condition = "no message is sent twice"
	m := newMqlab(t)
	m.must(exitHeld, "assert", savedHistory(t, "new-id"), "--json", "a.json", "--junit", "a.xml")
	var d report.Document
	if err := json.Unmarshal([]byte(m.read("a.json")), &d); err != nil {
		t.Fatal(err)
	}
	hazard := report.Hazard{ID: "resend", Status: "condition", Text: "only if " + condition, Tried: 1}
	if !slices.Contains(d.Test.Hazards, hazard) || !slices.Equal(d.Test.Conditions, []string{"resend"}) {
		t.Errorf("the hazards are %+v, and the conditions %v", d.Test.Hazards, d.Test.Conditions)
	}
	for file, wants := range map[string][]string{
		"a.json": {`"hazards": [`, `"conditions": [`, `"hazard": "resend"`, `"condition": "` + condition + `"`},
		"a.xml": {
			`<testsuites name="mqlab" tests="2" failures="0" errors="0"`,
			`<property name="hazard" value="resend">`, `<property name="condition" value="` + condition + `">`,
		},
	} {
		for _, want := range wants {
			if text := m.read(file); !strings.Contains(text, want) {
				t.Errorf("%s lacks %s:\n%s", file, want, text)
			}
		}
	}
}

func TestPageOpensWithTheHazards(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{
		"raced":  `<dt>instances</dt><dd class="bad"><b>1 of 1 fault duplicated a message</b><br>frozen before INSERT`,
		"new-id": `<dt>resend</dt><dd class="odd"><b>only if no message is sent twice</b><br>sent twice, with a new ID`,
		"safe":   `<dt>crash</dt><dd class="good"><b>ok (1 fault)</b></dd>`,
	} {
		page, _ := newMqlab(t).must(exitHeld, "show", savedHistory(t, name), "--html", "-")
		page = strings.NewReplacer("<bdi>", "", "</bdi>", "").Replace(page)
		list := regexp.MustCompile(`(?s)</h1>\s*<dl class="hazards">.*?</dl>`).FindString(page)
		if !strings.Contains(list, want) || strings.Count(list, "<dt>") != len(hazardNames()) {
			t.Errorf("%s: the list below the headline lacks a hazard or %s:\n%s", name, want, list)
		}
	}
}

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
	path := filepath.Join(t.TempDir(), configFile)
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
	t.Parallel()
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
			t.Parallel()
			check := func(f *testFlags, err error) {
				t.Helper()
				if err != nil {
					t.Error(err)
				} else if got := hazardValues(f); !strings.Contains(got, c.want) {
					t.Errorf("the test lacks %s: %s", c.want, got)
				}
			}
			args, m := strings.Fields(c.flags), newMqlab(t)
			check(fromFlags(args...))
			check(fromKey(t, c.key))
			m.must(exitHeld, slices.Concat([]string{"init"}, plainTest, args, []string{"--", "true"})...)
			check(fromFile(t, m.read(configFile)))
		})
	}
}

func TestBadHazardFlags(t *testing.T) {
	t.Parallel()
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
			t.Parallel()
			want, m := regexp.MustCompile(c.want), newMqlab(t)
			for _, command := range []string{"test", "init"} {
				args := slices.Concat([]string{command}, plainTest, strings.Fields(c.flags), []string{"--", "true"})
				if _, errs := m.must(exitUsage, args...); !want.MatchString(errs) {
					t.Errorf("mqlab %s says: %s", command, errs)
				}
			}
			if _, err := fromKey(t, c.key); err == nil || !want.MatchString(err.Error()) {
				t.Errorf("the key gives: %v", err)
			}
		})
	}
}

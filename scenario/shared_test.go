package scenario

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/scenario/source"
)

func mustLoad(t *testing.T, c *Catalogue, id string) *Lab {
	t.Helper()
	l, err := c.Load(id)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

const sectioned = `brokers: [kafka, pulsar]
summary: s
# common
consumer: {design: setnx, key: messageId}
destination: {name: d}

pulsar, kafka:
  # own
  consumer: {design: no-dedupe} # no key
kafka:
  lesson: |
    first

    # second
`

func TestSharedText(t *testing.T) {
	t.Parallel()
	const want = "summary: s\n# own\nconsumer: {design: no-dedupe} # no key\ndestination: {name: d}\nlesson: |\n  first\n\n  # second\n"
	if got := mustLoad(t, catalogueOf(t, map[string]string{"labs/any/x.yaml": sectioned}), "kafka/x").File.Text; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// The roles read only the saved text, so that text must have the meaning of the file.
func TestSharedLayouts(t *testing.T) {
	t.Parallel()
	const want = `{summary: s, lesson: "first\n\n# second\n", destination: {name: d}, consumer: {design: no-dedupe}}`
	for name, text := range map[string]string{
		"CRLF":             strings.ReplaceAll(sectioned, "\n", "\r\n"),
		"four spaces":      strings.ReplaceAll(sectioned, "  ", "    "),
		"indented":         "  " + strings.ReplaceAll(strings.TrimSpace(sectioned), "\n", "\n  "),
		"no final newline": strings.TrimSpace(sectioned),
		"document markers": "---\n" + sectioned + "...\n",
		"quoted keys":      strings.NewReplacer("\nkafka:", "\n'kafka':", "destination", `"destination"`).Replace(sectioned),
		"flow section":     "kafka: " + want + "\nsummary: other\n",
		"flow file":        "{\nsummary: other,\n\"kafka,pulsar\": " + want + "\n}",
	} {
		l := mustLoad(t, catalogueOf(t, map[string]string{"labs/any/x.yaml": text}), "kafka/x")
		saved := Lab{File: source.File{Text: l.File.Text}}
		if err := saved.Decode(); err != nil || source.Flow(saved.Scenario) != want {
			t.Errorf("%s: %v\n%s", name, err, l.File.Text)
		}
	}
}

func TestSharedMistakes(t *testing.T) {
	t.Parallel()
	const valid = "x: {want: 1}"
	for _, tt := range []struct{ scenario, expected, want string }{
		{"brokers: kafka", valid, "x.yaml:1:10: brokers must be a list"},
		{"brokers: [kafak]", valid, `x.yaml:1:11: no broker is named "kafak"; did you mean "kafka"?`},
		{"brokers: [kafka]", valid, "no entry applies to kafka"},
		{"- a", valid, "x.yaml:1:1: expected a mapping"},
		{"summary: [", valid, "labs/any/x.yaml:1:"},
		{"summry: s", valid, `"summary"? (on kafka, pulsar, rabbitmq, rocketmq)`},
		{"summary: s\nKafka:\n  count: 1", valid, `x.yaml:2:1: no broker is named "Kafka"`},
		{"kafka:\nsummary: s", valid, "x.yaml:1:1: a section must have indented entries"},
		{"# a\r\n# b\r\nsummary: s\r\nkafka:\r\n    count: x\r\n", valid, "x.yaml:5:12: expected a whole number, not a string (on kafka)\n    5 |     count: x"},
		{sectioned + "  consumer: {}", valid, `x.yaml:15:3: line 9 already sets "consumer" for kafka`},
		{sectioned + "rabbitmq: {count: 1}", valid, "x.yaml:15:1: the lab does not run on rabbitmq"},
		{sectioned, "rabbitmq:\n  " + valid, "expected/any/x.yaml:1:1: the lab does not run on rabbitmq"},
		{sectioned, "lagAfter: {}\n<left>After: {}", `x.yaml:2:1: line 1 already sets "lagAfter" for kafka`},
	} {
		c := catalogueOf(t, map[string]string{"labs/any/x.yaml": tt.scenario, "expected/any/x.yaml": tt.expected})
		ids, err := c.Match("*/x")
		if err == nil {
			_, err = c.LoadAll(ids)
		}
		if got := fmt.Sprint(err); !strings.Contains(got, tt.want) || strings.Count(got, "x.yaml") != 1 {
			t.Errorf("%q: got %s\nwant only %s", tt.scenario, got, tt.want)
		}
	}
}

func TestOwnFolderWins(t *testing.T) {
	t.Parallel()
	c := catalogueOf(t, map[string]string{
		"labs/any/x.yaml": sectioned, "expected/any/x.yaml": "kafka, pulsar:\n  <left>After: 1\n",
		"labs/kafka/x.yaml": "summary: own", "expected/pulsar/x.yaml": "kafka: 2\n",
		"labs/rabbitmq/x.yaml": "summary: unlisted", "labs/record/program/compose.yaml": "not a lab",
	})
	ids, err := c.Names()
	var got []string
	for _, id := range ids {
		l := mustLoad(t, c, id)
		got = append(got, id+" "+l.Scenario.Summary+" "+l.Expected.Text)
	}
	want := []string{"kafka/x own lagAfter:    1\n", "pulsar/x s kafka: 2\n", "rabbitmq/x unlisted "}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
	for file, id := range map[string]string{"any/x.yaml": "pulsar/x", "kafka/x.yaml": "kafka/x"} {
		found, err := c.LoadFile(filepath.Join(c.labsDir, file))
		if err != nil || len(found) != 1 {
			t.Fatalf("%s: %d labs, %v", file, len(found), err)
		}
		if got := found[0].Expected.Text; got != mustLoad(t, c, id).Expected.Text {
			t.Errorf("%s has the expected file %q", file, got)
		}
	}
	if _, err := c.Load("rocketmq/x"); !strings.Contains(fmt.Sprint(err), "is only for kafka, pulsar") {
		t.Errorf("an unlisted broker: %v", err)
	}
}

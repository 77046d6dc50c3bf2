package assert

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/jsonschema-go/jsonschema"

	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
)

// crashLab is consumer-crash with an added broker inspection.
func crashLab(t testing.TB) *scenario.Lab {
	t.Helper()
	l := loadLab(t, "rabbitmq/consumer-crash")
	l.Scenario.Steps = append(l.Scenario.Steps, scenario.Step{Name: "look", Inspect: "broker"})
	return l
}

func readText(t testing.TB, text string) (*Expected, error) {
	t.Helper()
	return read(crashLab(t), text)
}

func TestRead(t *testing.T) {
	e, err := readText(t, `
b: {count: {status: received, redelivered: true, attempt: 1}, in: [consumer-run2], want: 1, why: because}
a: {state: depth, at: {step: consumer-run1, checkpoint: before-offset-commit, message: order-1001}, of: orders.crash, want: {min: 1, max: 0x10}}
"received:orders.eu": {duration: {from: {step: producer, status: confirmed}, to: {step: consumer-run1, status: received, message: order-1002}}, want: {max: 1_000}}
c: {account: keys, want: {doubled: [order-1002, order-1001]}}
d: {sequence: attempt, in: [consumer-run1], want: [1, "2", true]}
`)
	if err != nil {
		t.Fatal(err)
	}
	n := func(i int64) *int64 { return &i }
	want := []Assertion{
		{Name: "b", Line: 2, Measure: "count", Where: Pairs{"status": "received", "redelivered": "true", "attempt": "1"}, In: []string{"consumer-run2"}, Want: Want{Value: int64(1)}, Why: "because"},
		{Name: "a", Line: 3, Measure: "state", Subject: "depth", At: At{"consumer-run1", "before-ack", "order-1001"}, Of: "orders.crash", Want: Want{Min: n(1), Max: n(16)}},
		{Name: "received:orders.eu", Line: 4, Measure: "duration", Span: Span{Mark{"producer", "confirmed", ""}, Mark{"consumer-run1", "received", "order-1002"}}, Want: Want{Max: n(1000)}},
		{Name: "c", Line: 5, Measure: "account", Subject: "keys", Want: Want{Value: Balance{Doubled: []string{"order-1001", "order-1002"}}}},
		{Name: "d", Line: 6, Measure: "sequence", Subject: "attempt", In: []string{"consumer-run1"}, Want: Want{Value: []string{"1", "2", "true"}}},
	}
	if diff := cmp.Diff(want, e.Assertions); diff != "" {
		t.Error(diff)
	}
}

// A fixture's name may differ from its business key.
func TestFixtureKeys(t *testing.T) {
	l := crashLab(t)
	l.Fixtures["poison-message"] = scenario.Fixture{Name: "poison-message", Envelope: scenario.Envelope{MessageID: "poison", AggregateID: "order-poison"}}
	e, err := read(l, "a: {account: keys, want: {lost: [poison-message, order-1001]}}")
	if err != nil {
		t.Fatal(err)
	}
	if got := e.Assertions[0].Want.String(); got != "lost order-1001,order-poison" {
		t.Errorf("got %q", got)
	}
}

// refusals are files that both the decoder and the schema must refuse, unless
// only the decoder can know (scenario, figures).
func refusals() []struct{ text, says, only string } {
	return []struct{ text, says, only string }{
		{"", "x.yaml:1:1: the file is empty", "decoder"},
		{"# only a comment\n", "the file is empty", "decoder"},
		{"{}", "an expected file must be a mapping", ""},
		{"[a]", "x.yaml:1:1", ""},
		{"a: 1\n---\nb: 2", "a second document", "decoder"},
		{"a: &x {exit: producer, want: 0}", "anchors and aliases", "decoder"},
		{"a: {exit: producer, want: 0}\na: {exit: producer, want: 0}", "x.yaml:2:1: ", "decoder"},
		{"a: {exit: producer, want: 0", "x.yaml:1:", "decoder"},
		{"a: null", "an assertion must be a mapping", ""},
		{"a: !!map {exit: producer, want: 0}", "tags are not part of the lab language", "decoder"},
		{"a b: {exit: producer, want: 0}", `not "a b"`, ""},
		{"a: {want: 0}", "a has no measure; choose from exit, count", ""},
		{"a: {cuont: {status: produced}, in: [producer], want: 0}", `unknown key "cuont"; did you mean "count"?`, ""},
		{"a: {exit: producer, count: {status: produced}, in: [producer], want: 0}", "two measures, exit and count", ""},
		{"a: {exit: producer}", "a: exit needs `want`", ""},
		{"a: {exit: producer, want: 0, in: [producer]}", "x.yaml:1:30: exit does not take `in`; its keys are want, why", ""},
		{"a: {exit: producer, want: 0, wyh: x}", `unknown key "wyh"; did you mean "why"`, ""},
		{"a: {exit: producr, want: 0}", `x.yaml:1:11: no step of this lab is named "producr"; did you mean "producer"?`, "decoder"},
		{"a: {exit: look, want: 0}", "runs no process", "decoder"},
		{"a: {exit: [producer], want: 0}", "expected a string, not a list", ""},
		{"a: {exit: '', want: 0}", "expected a string, not an empty string", ""},
		{"a: {exit: producer, want: 256}", "want must be an exit code from 0 to 255 here, not 256", ""},
		{"a: {exit: producer, want: {max: 255}}", "a bound of 255 says nothing", ""},
		{"a: {exit: producer, want: '0'}", "want must be an exit code from 0 to 255 here, not a string", ""},
		{"a: {exit: producer, want: none}", "here, not a string", ""},
		{"a: {exit: producer, want: }", "here, not nothing", ""},
		{"a: {exit: producer, want: [0]}", "here, not a list", ""},
		{"a: {exit: producer, want: 0.5}", "here, not 0.5", ""},
		{"a: {exit: producer, want: {}}", "want is empty", ""},
		{"a: {exit: producer, want: {mni: 1}}", `unknown key "mni"; did you mean "min" or "max"?`, ""},
		{"a: {exit: producer, want: {min: 1, not: 3}}", "cannot be combined with min or max", ""},
		{"a: {exit: producer, want: {min: 5, max: 3}}", "nothing is at least 5 and at most 3", "decoder"},
		{"a: {exit: producer, want: 0, why: 3}", "expected a string, not 3", ""},
		{"a: {count: {}, in: [producer], want: 0}", "expected pairs such as {status: received}", ""},
		{"a: {count: received, in: [producer], want: 0}", "expected pairs such as {status: received}", ""},
		{"a: {count: {status: recieved}, in: [producer], want: 0}", `x.yaml:1:21: no status word of this lab is named "recieved"; did you mean "received"?`, ""},
		{"a: {count: {statsu: received}, in: [producer], want: 0}", `no key of a log line is named "statsu"; did you mean "state" or "status"?`, ""},
		{"a: {count: {redelivered: yes}, in: [producer], want: 0}", `no value of redelivered is named "yes"`, ""},
		{"a: {count: {attempt: }, in: [producer], want: 0}", "expected a string, a number, or true or false, not nothing", ""},
		{"a: {count: {attempt: [1]}, in: [producer], want: 0}", "not a list", ""},
		{"a: {count: {aggregateId: order-101}, in: [producer], want: 0}", `no value of aggregateId is named "order-101"; did you mean "order-1001"`, "decoder"},
		{"a: {count: {checkpoint: after-commit}, in: [consumer-run1], want: 0}", `no checkpoint at which a step of this lab stops is named "after-commit"`, "decoder"},
		{"a: {count: {status: received}, want: 0}", "a: count needs `in`", ""},
		{"a: {count: {status: received}, in: [], want: 0}", "the list of steps is empty", ""},
		{"a: {count: {status: received}, in: producer, want: 0}", "expected a list of steps, not a string", ""},
		{"a: {count: {status: produced}, in: [producer, producer], want: 0}", `x.yaml:1:47: "producer" is listed twice`, ""},
		{"a: {count: {status: received}, in: [look], want: 0}", "runs no process", "decoder"},
		{"a: {count: {status: produced}, in: [producer], want: -1}", "want must be a non-negative number here, not -1", ""},
		{"a: {count: {status: produced}, in: [producer], want: {min: 0}}", "a bound of 0 says nothing about a non-negative number", ""},
		{"a: {count: {status: produced}, in: [producer], want: {max: -1}}", "a bound of -1 says nothing", ""},
		{"a: {count: {status: produced}, in: [producer], from: consumer-run1, want: 0}", "sends nothing", "decoder"},
		{"a: {count: {status: produced}, in: [producer], where: {attempt: 1}, want: 0}", "count does not take `where`", ""},
		{"a: {count: {status: row}, in: [consumer-run1], want: 0}", "never logs row; that status belongs to inspect-db", "decoder"},
		{"a: {distinct: mesageId, in: [producer], want: 0}", `did you mean "messageId"?`, ""},
		{"a: {distinct: messageId, per: consumr, in: [producer], want: 0}", `did you mean "consumer"?`, ""},
		{"a: {repeats: aggregateId, in: [producer], want: 0}", "choose from messageId", ""},
		{"a: {last: business_rows, in: [consumer-run2], want: 3}", "consumer never logs business_rows; look in lines with status=snapshot", "decoder"},
		{"a: {last: business_rows, in: [inspect-db], want: [3]}", "want must be a string, a number, or true or false here, not a list", ""},
		{"a: {last: business_rows, in: [inspect-db], want: ''}", "not an empty string", ""},
		{"a: {sequence: attempt, in: [producer], want: 1,2}", "want must be a list here, not", ""},
		{"a: {sequence: attempt, in: [producer], want: {min: 1}}", `unknown key "min"`, ""},
		{"a: {state: deph, at: end, want: 0}", `no figure of this broker is named "deph"; did you mean "depth"?`, "decoder"},
		{"a: {state: depth, want: 0}", "state needs `at`", ""},
		{"a: {state: depth, at: start, want: 0}", "expected end, or a mapping", ""},
		{"a: {state: depth, at: {checkpoint: before-ack}, want: 0}", "`step` is missing", ""},
		{"a: {state: depth, at: {step: consumer-run1, chekpoint: x}, want: 0}", `did you mean "checkpoint"?`, ""},
		{"a: {state: depth, at: {step: consumer-run1, checkpoint: befor-ack}, want: 0}", `"consumer-run1" does not stop at "befor-ack"; did you mean "before-ack"?`, "decoder"},
		{"a: {state: depth, at: {step: consumer-run1, checkpoint: after-ack}, want: 0}", `"consumer-run1" does not stop at "after-ack"`, "decoder"},
		{"a: {state: depth, at: {step: consumer-run1}, want: 0}", "state is not recorded at", "decoder"},
		{"a: {state: depth, at: {step: look, message: order-1001}, want: 0}", "message requires checkpoint", ""},
		{"a: {state: depth, at: {step: consumer-run1, checkpoint: before-ack, message: order-9}, want: 0}", `no message of this lab is named "order-9"`, "decoder"},
		{"a: {state: depth, at: end, of: orders, want: 0}", `no destination of this lab is named "orders"`, "decoder"},
		{"a: {state: depth, at: end, want: nil}", "want must be a whole number or none here", ""},
		{"a: {rows: {table: orders}, in: [producer], want: 0}", "never logs row; that status belongs to inspect-db", "decoder"},
		{"a: {rows: {status: row}, in: [inspect-db], want: 0}", "leave status out", ""},
		{"a: {duration: {from: {step: producer, status: confirmed}}, want: 0}", "`to` is missing", ""},
		{"a: {duration: {from: {step: producer}, to: {step: producer, status: done}}, want: 0}", "`status` is missing", ""},
		{"a: {duration: {from: {step: producer, status: posted}, to: {step: producer, status: done}}, want: 0}", `no status word of this lab is named "posted"`, ""},
		{"a: {last: business_rows, in: [inspect-db], want: {min: 0}}", "x.yaml:1:56: a bound of 0 says nothing about business_rows, a non-negative number", "decoder"},
		{"a: {want: {min: -1}, first: attempt, in: [consumer-run1]}", "a bound of -1 says nothing about attempt", "decoder"},
		{"a: {last: received, in: [consumer-run1], want: {not: x}}", "want must be received, a non-negative number here, not x", "decoder"},
		{"a: {last: received, in: [consumer-run1], want: {not: -1}}", "want must be received, a non-negative number here, not -1", "decoder"},
		{"a: {last: received, in: [consumer-run1], want: {not: 3.0}}", "want must be received, a non-negative number here, not 3.0", "decoder"},
		{"a: {last: amountCents, in: [inspect-db], want: {max: 9007199254740992}}", "a bound of 9007199254740992 says nothing about amountCents", ""},
		{"a: {last: redelivered, in: [consumer-run1], want: {not: 5}}", `no value of redelivered is named "5"`, "decoder"},
		{"a: {last: status, in: [consumer-run1], want: {not: dnoe}}", `no status word of this lab is named "dnoe"; did you mean "done"?`, "decoder"},
		{"a: {state: depth, at: end, want: {min: 0}}", "a bound of 0 says nothing about a whole number or none", ""},
		{"a: {state: depth, at: end, want: {not: -1}}", "not -1 says nothing about a whole number or none", ""},
		{"a: {state: depth, at: end, want: {not: x}}", "want must be a whole number or none here, not a string", ""},
		{"a: {count: {status: received}, in: [consumer-run1], want: {max: 9007199254740992}}", "a bound of 9007199254740992 says nothing about a non-negative number", ""},
		{"a: {rows: {table: orders}, in: [inspect-db], want: {min: -1}}", "a bound of -1 says nothing about a non-negative number", ""},
		{"a: {distinct: messageId, in: [consumer-run1], want: {not: -1}}", "want must be a non-negative number here, not -1", ""},
		{"a: {repeats: messageId, in: [consumer-run1], want: {not: x}}", "want must be a non-negative number here, not a string", ""},
		{"a: {sequence: attempt, in: [consumer-run1], want: {not: 1}}", "want must be a list here, not", ""},
		{"a: {count: {status: confirmed}, in: [consumer-run1, consumer-run2], want: 0}", "x.yaml:1:21: consumer never logs confirmed; that status belongs to producer", "decoder"},
		{"a: {in: [setup, consumer-run1], count: {status: produced}, want: 0}", "consumer or setup never logs produced", "decoder"},
		{"a: {distinct: messageId, where: {status: received}, in: [producer], want: 0}", "producer never logs received", "decoder"},
		{"a: {duration: {from: {step: consumer-run1, status: received}, to: {step: consumer-run2, status: prepared}}, want: 0}", "consumer never logs prepared; that status belongs to setup", "decoder"},
		{"a: {duration: {from: {step: producer, status: row}, to: {step: producer, status: done}}, want: 0}", "producer never logs row", "decoder"},
		{"a: {account: messages, want: even}", "choose from keys", ""},
		{"a: {account: keys, want: 0}", "want must be exactly-once (or even), or a mapping with lost, duplicated (or doubled), phantom, dead here", ""},
		{"a: {delivery-check: keys, want: {duplicated: [order-1001], doubled: [order-1002]}}", "duplicated and doubled mean the same", ""},
		{"a: {delivery-check: keys, account: keys, want: even}", "two measures", ""},
		{"a: {account: keys, want: {lost: []}}", "the list of messages is empty", ""},
		{"a: {account: keys, want: {gone: [order-1001]}}", `unknown key "gone"`, ""},
		{"a: {account: keys, want: {lost: [order-9]}}", `no message of this lab is named "order-9"`, "decoder"},
		{"a: {account: keys, want: {lost: [order-1001, order-1001]}}", "is listed twice", ""},
	}
}

func TestRefusals(t *testing.T) {
	for _, c := range refusals() {
		_, err := readText(t, c.text)
		if err == nil {
			t.Errorf("accepted: %s", c.text)
			continue
		}
		var at *source.FileError
		if !errors.As(err, &at) || at.File != "x.yaml" {
			t.Errorf("%s: not a FileError: %v", c.text, err)
		}
		if !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s\n gives %v\n want %q", c.text, err, c.says)
		}
	}
}

// All mistakes of a file are reported together, each with its position and an excerpt.
func TestAllMistakes(t *testing.T) {
	_, err := readText(t, `a: {exit: producr, want: 0}
b: {count: {status: recieved, redelivered: maybe}, in: [consumer-run3], wnat: 1}
c: {state: depth, at: {step: consumer-run1, checkpoint: nowhere}, want: [1]}
`)
	golden(t, "testdata/reports/mistakes.txt", fmt.Sprintln(err))
}

// The number of reported mistakes is limited.
func TestManyMistakes(t *testing.T) {
	var b strings.Builder
	for i := range 2_000 {
		fmt.Fprintf(&b, "a%d: {exit: nobody, want: 0}\n", i)
	}
	_, err := readText(t, b.String())
	if n := strings.Count(err.Error(), "nobody"); n < 50 || n > 150 {
		t.Errorf("%d mistakes reported", n)
	}
}

// The schema and the decoder agree, except for checks that need a scenario or a driver.
func TestSchema(t *testing.T) {
	b, err := Schema()
	if err != nil {
		t.Fatal(err)
	}
	var s jsonschema.Schema
	if err := s.UnmarshalJSON(b); err != nil {
		t.Fatal(err)
	}
	resolved, err := s.Resolve(nil)
	if err != nil {
		t.Fatal(err)
	}
	valid := func(text string) error {
		n, err := source.File{Text: text}.Parse()
		if err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		return resolved.Validate(plain(n))
	}
	for _, c := range refusals() {
		if err := valid0(c.only, valid, c.text); err == nil && c.only == "" {
			t.Errorf("the schema accepts %s", c.text)
		}
	}
	for _, text := range acceptable(t) {
		if _, err := readText(t, text); err != nil {
			t.Errorf("the decoder refuses %s: %v", text, err)
		}
		if err := valid(text); err != nil {
			t.Errorf("the schema refuses %s: %v", text, err)
		}
	}
}

// valid0 excludes the files that are not a single YAML document.
func valid0(only string, valid func(string) error, text string) error {
	if only != "" {
		return nil
	}
	return valid(text)
}

// plain converts a node to a JSON value.
func plain(n source.Node) any {
	switch n.Kind {
	case source.Map:
		m := map[string]any{}
		for _, e := range n.Entries {
			m[e.Key] = plain(e.Value)
		}
		return m
	case source.List:
		list := []any{}
		for _, item := range n.Items {
			list = append(list, plain(item))
		}
		return list
	case source.Number:
		if n.Whole {
			return n.Number
		}
		f, err := strconv.ParseFloat(n.Text, 64)
		if err != nil {
			return n.Text
		}
		return f
	case source.Bool:
		return n.Text == "true"
	case source.Text:
		return n.Text
	}
	return nil
}

func acceptable(t testing.TB) []string {
	t.Helper()
	texts := []string{
		loadLab(t, "rabbitmq/consumer-crash").Expected.Text,
		"a: {exit: producer, want: {not: 0}}",
		"a: {exit: producer, want: {min: 1, max: 254}}",
		"a: {count: {status: confirmed}, in: [producer], want: {max: 0}}",
		"a: {count: {redelivered: 'true'}, in: [consumer-run2], want: 1.0}",
		"a: {count: {attempt: 1.5}, in: [consumer-run1], from: producer, want: {min: 1}}",
		"a: {distinct: consumer, per: aggregateId, where: {status: received}, in: [consumer-run1], want: 1, why: sticky}",
		"a: {repeats: messageId, in: [consumer-run1], want: 0}",
		"a: {first: redelivered, where: {status: received}, in: [consumer-run1], want: false}",
		"a: {last: received, in: [consumer-run1], want: {min: -3, max: 4}}",
		"a: {last: received, in: [consumer-run1], want: {not: '3'}}",
		"a: {last: consumer, in: [consumer-run1], want: {not: x}}",
		"a: {state: depth, at: end, want: {min: 0, max: 9007199254740993}}",
		"a: {duration: {from: {step: producer, status: confirmed}, to: {step: consumer-run1, status: received}}, want: {min: 0}}",
		"a: {duration: {from: {step: producer, status: confirmed}, to: {step: consumer-run1, status: received}}, want: {not: -1}}",
		"a: {count: {status: confirmed}, in: [consumer-run1, producer], want: 3}",
		"a: {count: {status: failed}, in: [setup, inspect-db], want: 0}",
		"a: {sequence: attempt, in: [consumer-run1], want: []}",
		"a: {sequence: attempt, in: [consumer-run1], want: {not: [1, x, true]}}",
		"a: {state: depth, at: {step: look}, want: none}",
		"a: {state: depth, at: {step: consumer-run1, checkpoint: after-delivery, message: order-1001}, want: {not: none}}",
		"a: {state: depth, at: end, of: orders.crash, want: -1}",
		"a: {rows: {table: orders, amountCents: 19900}, in: [inspect-db], want: 1}",
		"a: {duration: {from: {step: producer, status: confirmed}, to: {step: consumer-run1, status: received}}, want: {max: 5000}}",
		"a: {account: keys, want: even}",
		"a: {delivery-check: keys, want: exactly-once}",
		"a: {delivery-check: keys, want: {duplicated: [order-1002]}}",
		"a: {account: keys, want: {lost: [order-1001], doubled: [order-1002], phantom: [order-77]}}",
	}
	return texts
}

package rocketmq

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/mqlab/mqlab/brokers"
)

// Ask finds both copies of a message and their traces, with plain names, and a single
// subscription for two members with different tags. The queue's owner skips messages with
// other tags.
func TestTools(t *testing.T) {
	at, d := fixture(t)
	d.Suffix, d.Settings = "run1", brokers.Settings{"trace": "true"}
	if err := (Driver{}).Prepare(t.Context(), at, d); err != nil {
		t.Fatal(err)
	}
	publish(t, at, d, brokers.Message{ID: "m0", Key: "k0", Type: "other"}, brokers.Message{ID: "m1", Key: "k1", Type: "mine"}, brokers.Message{ID: "m2", Key: "k1", Type: "other"})
	for instance, tag := range map[string]string{"1": "mine", "2": "other"} {
		c, err := (Driver{}).OpenConsumer(t.Context(), at, d, brokers.ConsumerOptions{Settings: brokers.Settings{"instance": instance, "tag": tag}})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close(t.Context()) //nolint:errcheck // never fails
		if instance == "1" {
			if err := receive(t, c).Ack(t.Context()); err != nil {
				t.Fatal(err)
			}
		}
	}
	found, err := (Driver{}).Ask(t.Context(), at, d, []string{"k1", "none"})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, f := range found {
		line := f.Word
		if f.Message != nil {
			line += " " + f.Message.ID
		}
		for _, field := range f.Fields {
			if field.Key != "brokerMessageId" && field.Key != "consumer" && field.Key != "tag" {
				line += " " + field.Value
			}
		}
		got = append(got, strings.TrimSpace(line))
	}
	want := []string{"found m1 orders 0 1", "found m2 orders 0 2", "traced k1 Pub orders-producer true", "traced k1 Pub orders-producer true",
		"traced k1 SubBefore readers", "traced k1 SubAfter readers true", "member readers", "member readers", "subscribes readers orders"}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func FuzzSteps(f *testing.F) {
	f.Add("Pub\x011\x01r\x01g\x01t\x01id\x01\x01k\x01h\x013\x011\x010\x01o\x01true\x01c\x02SubBefore\x011\x01r\x01g\x01q\x01id\x010\x01k\x01c\x02")
	f.Add("SubAfter\x01q\x01id\x011\x01true\x01k\x010\x011\x01g\x02SubAfter\x01q\x02")
	f.Fuzz(func(t *testing.T, body string) {
		for _, s := range steps([]byte(body)) {
			if !slices.Contains([]string{stored, taken, handled}, s.kind) || !strings.Contains(body, s.group) {
				t.Errorf("%q has the step %+v", body, s)
			}
		}
	})
}

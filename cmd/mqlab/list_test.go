package main

import (
	"strings"
	"testing"
)

func TestListBeginsWithTheCourse(t *testing.T) {
	t.Parallel()
	list := []listed{{Lab: "kafka/a-lab-of-mine"}, {Lab: "kafka/ack-first-crash"}, {Lab: "kafka/basic"}, {Lab: "kafka/broker-kill"}}
	for headings, want := range map[bool]string{
		false: "kafka/basic kafka kafka/ack-first-crash kafka kafka/broker-kill kafka kafka/a-lab-of-mine kafka",
		true:  "A course: kafka/basic kafka kafka/ack-first-crash kafka Operating a broker: kafka/broker-kill kafka Other labs: kafka/a-lab-of-mine kafka",
	} {
		var out strings.Builder
		if err := printList(&out, list, headings); err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(strings.Fields(out.String()), " "); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

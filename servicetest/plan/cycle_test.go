package plan

import (
	"slices"
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
)

func TestLaterMessagesGetTheirOwnFaults(t *testing.T) {
	p := &history.Profile{Next: []history.Next{{}, {Request: true}}}
	for part, ends := range [][2]string{{moment.Delivery, moment.Ack}, {moment.Delivery, moment.Ack}, {moment.Call, moment.Answer}} {
		write := moment.Moment{Verb: moment.Send, Target: "db", SQL: true, Operation: "UPDATE t", Numbers: []string{"1"}, Thread: 1, Part: part}
		p.One = append(p.One, moment.Moment{Verb: ends[0], Part: part}, write, moment.Moment{Verb: ends[1], Part: part})
	}
	p.Many = p.One
	faults := Later(p, new(history.Setup))
	for name, want := range map[string]bool{
		"message 2, the database is away during the work":  true,
		"message 2, a message that always fails, amid six": true,
		"message 2, after the ack":                         true,
		"message 3, after the answer":                      true,
		"message 3, after the ack":                         false,
	} {
		if got := slices.ContainsFunc(faults, func(f Fault) bool { return f.Name == name }); got != want {
			t.Errorf("%s: planned is %t", name, got)
		}
	}
}

package work

import (
	"testing"

	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/servicetest/history"
)

func TestRolledBackStatementIsNotTheLastWrite(t *testing.T) {
	d := Handler{pending: []*Item{{Message: &history.Message{Number: "7"}}}}
	d.done(moment.Moment{Verb: moment.Send, Text: "COMMIT"}, true)
	d.done(moment.Moment{Verb: moment.Send, Text: "UPDATE account", Undoable: true}, true)
	if w := d.pending[0].Work; d.Last != "COMMIT" || w.Began != "COMMIT" {
		t.Errorf("the last write is %q, and the message has %+v", d.Last, w)
	}
}

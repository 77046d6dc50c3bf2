package remoting

import (
	"testing"

	"github.com/mqlab/mqlab/brokers/standin"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// A half message is invisible until committed. Without a decision the broker asks another
// producer of the group. Only the group's first decision counts.
func TestHalfMessages(t *testing.T) {
	c := connect(t, standin.Options{})
	c.prepare()
	send := func(body string) {
		c.must(wire.SendMessage, []byte(body), "topic", "t", "queueId", 1, "properties", "TRAN_MSG\x01true\x02PGROUP\x01p\x02UNIQ_KEY\x01"+body+"\x02")
	}
	end := func(group string, decision int, place, offset string) int {
		return c.call(&wire.Frame{Code: wire.EndTransaction, Fields: success("producerGroup", group, "commitOrRollback", decision,
			"commitLogOffset", place, "tranStateTableOffset", offset).Fields}).Code
	}
	send("kept")
	send("dropped")
	if a := c.pull("t", "g", 1, 0); a.Code != wire.PullNotFound {
		t.Fatalf("a half message is visible: %d %s", a.Code, a.Body)
	}
	other := again(t, c.s)
	other.must(wire.Heartbeat, map[string]any{"clientID": "p1", "producerDataSet": []any{map[string]any{"groupName": "p"}}})
	for range 2 {
		q := other.next()
		ms, err := wire.Messages(q.Body)
		if err != nil || q.Code != wire.CheckTransaction || len(ms) != 1 || ms[0].Topic != "t" || ms[0].Queue != 1 {
			t.Fatalf("asked %d %v about %+v, %v", q.Code, q.Fields, ms, err)
		}
		place, offset, decision := q.Fields["commitLogOffset"], q.Fields["tranStateTableOffset"], wire.Commit
		if string(ms[0].Body) == "dropped" {
			decision = wire.Rollback
		}
		if code := end("somebody", decision, place, offset); code != wire.SystemError {
			t.Errorf("another group's decision: %d", code)
		}
		if code := end("p", decision, place, "77"); code != wire.SystemError {
			t.Errorf("a decision about another offset: %d", code)
		}
		if first, second := end("p", decision, place, offset), end("p", decision, place, offset); first != wire.Success || second != wire.SystemError {
			t.Errorf("the decision: %d, once more: %d", first, second)
		}
	}
	has(t, c.pull("t", "g", 1, 0), "kept")
	if a := c.pull("t", "g", 1, 1); a.Code != wire.PullNotFound {
		t.Errorf("pull after the committed message: %d %s", a.Code, a.Body)
	}
}

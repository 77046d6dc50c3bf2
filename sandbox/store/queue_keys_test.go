package store

import (
	"strings"
	"testing"

	"github.com/mqlab/mqlab/observe/operation"
	"github.com/mqlab/mqlab/scenario"
)

// useOf takes requests, in which a semicolon separates the commands.
func useOf(requests ...string) *KeyUse {
	u := NewKeyUse()
	for _, request := range requests {
		request, idle := strings.CutPrefix(request, "idle: ")
		request, queued := strings.CutPrefix(request, "queued: ")
		var ops []operation.Operation
		for command := range strings.SplitSeq(request, "; ") {
			words := strings.Fields(command)
			ops = append(ops, operation.Operation{Protocol: operation.Redis, Text: words[0], Args: words[1:], InTransaction: queued})
		}
		u.Note("", ops, idle)
	}
	return u
}

func TestAPrefixAloneGivesNoKeyToTheQueue(t *testing.T) {
	q := useOf(
		"HINCRBY shop:stock mug -1", "idle: HLEN shop:stock", "idle: SET shop:worker:7 alive",
		"DEL shop:job:1; ZADD shop:finished 1 1", "queued: HSET shop:job:1 state done", "queued: XACK shop:jobs g 1", "EXEC",
		"EVAL redis.call('INCR','shop:sold:'..ARGV[1]) 0 mug", "XACK shop:jobs g 1; INCR processed",
	).Complete(Queue{Server: "redis", Fetch: []string{"STREAMS", "shop:jobs", ">"}})
	for name, want := range map[string]bool{
		"shop:jobs": true, "shop:worker:#": true, "shop:job:#": true, "shop:finished": true, "shop:id": true,
		"shop:stock": false, "shop:sold:mug": false, "processed": false,
	} {
		if got := q.Has(Table{Kind: scenario.ProbeRedis, Store: "redis", Name: name}); got != want {
			t.Errorf("%s: got %t", name, got)
		}
	}
	if got := q.Pattern("shop:jobs"); got != "shop:jobs" {
		t.Errorf("the queue's records are called %s", got)
	}
	if later := useOf("idle: HINCRBY shop:stock mug -1").Complete(q); later.Keys["shop:stock"] {
		t.Error("a later run has given the stock to the queue")
	}
}

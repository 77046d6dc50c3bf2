package remoting

import (
	"encoding/binary"
	"strings"
	"testing"
	"time"

	"github.com/mqlab/mqlab/brokers/standin"
	wire "github.com/mqlab/mqlab/brokers/wire/remoting"
)

// Every request needs valid credentials and a signature over all fields and the body.
func TestSignature(t *testing.T) {
	c := connect(t, standin.Options{User: "key", Password: "secret"})
	for _, q := range []*wire.Frame{{Code: 106}, {Code: 106, Fields: map[string]string{"AccessKey": "key", "Signature": "bm8="}}} {
		if a := c.call(q); a.Code != wire.NoPermission {
			t.Errorf("%v: code %d", q.Fields, a.Code)
		}
	}
}

// Pull responses match those recorded from the real broker.
func TestPullOffsets(t *testing.T) {
	c := connect(t, standin.Options{})
	c.prepare()
	if a := c.pull("t", "g", 0, 0); a.Code != wire.PullNotFound || a.Remark != "NO_MESSAGE_IN_QUEUE" {
		t.Errorf("an empty queue: %d %s", a.Code, a.Remark)
	}
	c.produce(0, "one")
	for _, row := range []struct {
		from, code int
		next       string
	}{{0, wire.Success, "1"}, {1, wire.PullNotFound, "1"}, {2, wire.PullMoved, "1"}, {9, wire.PullMoved, "1"}, {-1, wire.PullMoved, "0"}} {
		a := c.pull("t", "g", 0, row.from)
		if a.Code != row.code || a.Fields["nextBeginOffset"] != row.next {
			t.Errorf("offset %d: code %d, next %s", row.from, a.Code, a.Fields["nextBeginOffset"])
		}
	}
	for what, got := range map[string]int{
		"a missing topic": c.pull("nope", "g", 0, 0).Code - wire.TopicMissing,
		"a missing queue": c.pull("t", "g", 5, 0).Code - wire.BadParameter,
		"a missing group": c.pull("t", "nobody", 0, 0).Code - wire.GroupMissing,
		"SQL":             c.pull("t", "g", 0, 0, "expressionType", "SQL92").Code - wire.SystemError,
		"no subscription": c.pull("t", "g", 0, 0, "sysFlag", 0).Code - wire.NotSubscribed,
	} {
		if got != 0 {
			t.Errorf("%s: the code is off by %d", what, got)
		}
	}
}

// A suspended pull ends only on a message in its own queue or on its timeout.
func TestLongPull(t *testing.T) {
	c := connect(t, standin.Options{})
	c.prepare()
	other := again(t, c.s)
	q := success("topic", "t", "consumerGroup", "g", "queueId", 1, "queueOffset", 0, "maxMsgNums", 32,
		"sysFlag", pullSubscribes|pullSuspends, "suspendTimeoutMillis", 20_000)
	q.Code = 11
	other.send(q)
	c.produce(0, "elsewhere")
	c.produce(1, "here")
	has(t, other.next(), "here")
	start := time.Now()
	a := c.pull("t", "g", 1, 1, "sysFlag", pullSubscribes|pullSuspends, "suspendTimeoutMillis", 50)
	if took := time.Since(start); a.Code != wire.PullNotFound || took < 50*time.Millisecond {
		t.Errorf("after %v: code %d %s", took, a.Code, a.Remark)
	}
}

// A nacked message returns after its level's delay with retry properties, and is
// dead-lettered at the group's retry limit.
func TestSendBack(t *testing.T) {
	c := connect(t, standin.Options{})
	c.prepare()
	c.must(17, nil, "topic", "%RETRY%g", "readQueueNums", 1, "writeQueueNums", 1, "perm", readWrite)
	c.produce(0, "work", "properties", "KEYS\x01k\x02")
	a := c.pull("t", "g", 0, 0)
	place := binary.BigEndian.Uint64(a.Body[28:])
	c.must(36, nil, "group", "g", "offset", place, "delayLevel", 1)
	if n := c.must(30, nil, "topic", scheduleTopic, "queueId", 0).Fields["offset"]; n != "1" {
		t.Errorf("%s messages are scheduled", n)
	}
	a = c.pull("%RETRY%g", "g", 0, 0, "sysFlag", pullSubscribes|pullSuspends, "suspendTimeoutMillis", 5000)
	has(t, a, "work")
	has(t, a, "RETRY_TOPIC\x01t\x02")
	if n := binary.BigEndian.Uint32(a.Body[72:]); n != 1 {
		t.Errorf("the message was reconsumed %d times", n)
	}
	c.must(36, nil, "group", "g", "offset", binary.BigEndian.Uint64(a.Body[28:]), "delayLevel", 1, "maxReconsumeTimes", 1)
	has(t, c.pull("%DLQ%g", "g", 0, 0), "work")
	if a := c.call(&wire.Frame{Code: 36, Fields: map[string]string{"group": "g", "offset": "7777"}}); a.Code != wire.SystemError {
		t.Errorf("a missing message: %d %s", a.Code, a.Remark)
	}
}

// Invalid and unsupported messages are refused.
func TestRefusedMessages(t *testing.T) {
	c := connect(t, standin.Options{})
	c.prepare()
	for _, row := range []struct {
		what, topic, properties string
		body                    []byte
		queue, code             int
	}{
		{"a missing topic", "nope", "", []byte("x"), 0, wire.TopicMissing},
		{"a missing queue", "t", "", []byte("x"), 7, wire.BadParameter},
		{"no body", "t", "", nil, 0, wire.SystemError},
		{"a large body", "t", "", make([]byte, maxBody+1), 0, wire.IllegalMessage},
		{"large properties", "t", "a\x01" + strings.Repeat("b", 33000) + "\x02", []byte("x"), 0, wire.IllegalMessage},
		{"a timer of a year", "t", "TIMER_DELAY_SEC\x0131536000\x02", []byte("x"), 0, wire.IllegalMessage},
		{"the schedule topic", scheduleTopic, "", []byte("x"), 0, wire.NoPermission},
	} {
		q := success("topic", row.topic, "queueId", row.queue, "properties", row.properties)
		q.Code, q.Body = 10, row.body
		if a := c.call(q); a.Code != row.code {
			t.Errorf("%s: %d %s", row.what, a.Code, a.Remark)
		}
	}
}

// The Java client sends with short names.
func TestShortNames(t *testing.T) {
	c := connect(t, standin.Options{})
	c.prepare()
	c.must(310, []byte("short"), "b", "t", "e", 0, "i", "KEYS\x01k\x02")
	a := c.pull("t", "g", 0, 0)
	has(t, a, "short")
	has(t, a, "KEYS\x01k\x02")
}

func TestBatch(t *testing.T) {
	c := connect(t, standin.Options{})
	c.prepare()
	batch := func(bodies ...string) (b []byte) {
		for _, body := range bodies {
			b = binary.BigEndian.AppendUint32(b, uint32(22+len(body)))
			b = binary.BigEndian.AppendUint32(append(b, make([]byte, 12)...), uint32(len(body)))
			b = append(b, body+"\x00\x00"...)
		}
		return b
	}
	for _, body := range [][]byte{batch("valid", ""), []byte("garbage")} {
		if a := c.call(&wire.Frame{Code: wire.SendBatch, Fields: map[string]string{"b": "t", "e": "1"}, Body: body}); a.Code == wire.Success {
			t.Errorf("batch %q was accepted", body)
		}
	}
	a := c.must(wire.SendBatch, batch("first", "second"), "b", "t", "e", 1, "m", true)
	got, err := wire.Messages(c.pull("t", "g", 1, 0).Body)
	if err != nil || len(got) != 2 || string(got[0].Body) != "first" || string(got[1].Body) != "second" {
		t.Fatalf("pulled %+v, %v", got, err)
	}
	if a.Fields["msgId"] != got[0].ID()+","+got[1].ID() || a.Fields["queueOffset"] != "0" {
		t.Errorf("answer %v", a.Fields)
	}
}

func TestLitePullFromMinOffset(t *testing.T) {
	c := connect(t, standin.Options{})
	c.prepare()
	c.produce(0, "first")
	from := c.must(wire.MinOffset, nil, "topic", "t").Fields["offset"]
	has(t, c.must(wire.LitePull, nil, "topic", "t", "consumerGroup", "g", "queueOffset", from, "sysFlag", pullSubscribes), "first")
}

// An offset is unset before the first commit and can move backwards.
func TestOffsets(t *testing.T) {
	c := connect(t, standin.Options{})
	c.prepare()
	ask := func(pairs ...any) *wire.Frame {
		q := success(append([]any{"consumerGroup", "g", "topic", "t", "queueId", 0}, pairs...)...)
		q.Code = 14
		return c.call(q)
	}
	if a := ask("setZeroIfNotFound", false); a.Code != wire.QueryNotFound {
		t.Errorf("before the first commit: %d %v", a.Code, a.Fields)
	}
	if a := ask(); a.Fields["offset"] != "0" {
		t.Errorf("before the first commit: %d %v", a.Code, a.Fields)
	}
	for _, n := range []string{"3", "1"} {
		c.must(15, nil, "consumerGroup", "g", "topic", "t", "queueId", 0, "commitOffset", n)
		if a := ask(); a.Fields["offset"] != n {
			t.Errorf("after the commit of %s: %v", n, a.Fields)
		}
	}
	if a := c.call(&wire.Frame{Code: 15, Fields: map[string]string{"consumerGroup": "nobody", "topic": "t"}}); a.Code != wire.GroupMissing {
		t.Errorf("a missing group: %d", a.Code)
	}
	before := c.must(29, nil, "topic", "t", "queueId", 0, "timestamp", 0).Fields["offset"]
	c.produce(0, "x")
	after := c.must(29, nil, "topic", "t", "queueId", 0, "timestamp", time.Now().Add(time.Hour).UnixMilli()).Fields["offset"]
	if before != "0" || after != "1" {
		t.Errorf("by time: %s, %s", before, after)
	}
}

// Members are notified when another member joins or disconnects.
func TestMembers(t *testing.T) {
	c := connect(t, standin.Options{})
	join := func(c *client, id string) {
		c.must(34, map[string]any{"clientID": id, "consumerDataSet": []any{map[string]any{"groupName": "g"}}})
	}
	join(c, "a")
	other := again(t, c.s)
	join(other, "b")
	if list := string(c.must(38, nil, "consumerGroup", "g").Body); !strings.Contains(list, `["a","b"]`) {
		t.Errorf("the members are %s", list)
	}
	other.nc.Close() //nolint:errcheck // the server sees EOF
	for {
		if a := c.next(); a.Code == wire.ConsumersChanged {
			break
		}
	}
	c.must(35, nil, "consumerGroup", "g", "clientID", "a")
	for c.call(&wire.Frame{Code: 38, Fields: map[string]string{"consumerGroup": "g"}}).Code == wire.Success {
		// The server may not have noticed b's disconnect yet.
	}
}

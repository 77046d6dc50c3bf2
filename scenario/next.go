package scenario

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"slices"
	"strconv"
	"strings"

	"github.com/mqlab/mqlab/internal/message"
	"github.com/mqlab/mqlab/scenario/fault"
)

// Next is a later message of a life cycle, such as the refund that follows a payment. It has the number of the
// first message, and takes the same way unless it names another.
type Next struct {
	Message string   `json:"message,omitempty" jsonschema:"the body; {n} is the number of the first message"`
	Base64  bool     `json:"base64,omitempty" jsonschema:"message is in Base64"`
	Headers []string `json:"headers,omitempty" jsonschema:"headers that add to those of the first message or replace them, each NAME=TEXT"`
	Queue   string   `json:"queue,omitempty" jsonschema:"another queue that the program reads"`
	Topic   string   `json:"topic,omitempty" jsonschema:"another topic that the program reads"`
	Request string   `json:"request,omitempty" jsonschema:"another request"`
	Send    string   `json:"send,omitempty" jsonschema:"instead of message: the command that sends it"`

	message.Route `json:",inline"`
}

// maxNext bounds the later messages of a life cycle.
const maxNext = 15

// Parts returns a scenario for each message of the life cycle, beginning with sc itself.
func (sc *Scenario) Parts() []*Scenario {
	parts := []*Scenario{sc}
	for _, n := range sc.Test.Next {
		part, test := *sc, *sc.Test
		part.Test, part.Seed, part.Send = &test, "", n.Send
		part.Message, part.Base64, part.Headers = n.Message, n.Base64, slices.Concat(sc.Headers, n.Headers)
		if n.Queue+n.Topic != "" {
			part.Destination.Queue, part.Destination.Topic = n.Queue, n.Topic
		}
		if n.Queue+n.Topic+n.Send+n.Request != "" {
			test.Request, test.Route = n.Request, message.Route{}
		}
		test.Route = n.Or(test.Route)
		parts = append(parts, &part)
	}
	return parts
}

// Inputs returns the queues or topics to which only later messages go.
func (sc *Scenario) Inputs() (names []string) {
	for _, part := range sc.Parts() {
		if name := part.Destination.Name(); name != sc.Destination.Name() {
			names = append(names, name)
		}
	}
	return names
}

// Follows reports whether the transport keeps a part behind an earlier one, as a queue or a partition does.
func (sc *Scenario) Follows(earlier *Scenario) bool {
	samePartitioner := sc.Destination.Topic == "" || (sc.Send == "") == (earlier.Send == "")
	return sc.Request()+earlier.Request() == "" && sc.Destination.Name() == earlier.Destination.Name() && samePartitioner
}

// Cycle generates the messages of a life cycle. They share their key. Their IDs differ, because a program would
// otherwise take the second message for a duplicate of the first.
func (sc *Scenario) Cycle(number int64) (cycle []Fixture) {
	for i, part := range sc.Parts() {
		f := part.Generate("", number)
		for _, earlier := range cycle {
			f.Part, f.Envelope.AggregateID = i, earlier.Envelope.AggregateID
			f.Envelope.MessageID = distinctID(f.Envelope.MessageID, earlier.Envelope.MessageID, i)
			for name, text := range f.Headers {
				if idHeader.MatchString(name) {
					f.Headers[name] = distinctID(text, earlier.Headers[name], i)
				}
			}
		}
		cycle = append(cycle, f)
	}
	return cycle
}

// distinctID changes the ID of a part if it is taken. Like otherID, it keeps the form of a UUID or a number.
func distinctID(id, taken string, part int) string {
	_, err := strconv.ParseUint(id, 10, 64)
	switch {
	case id != taken:
		return id
	case err == nil:
		return strconv.Itoa(part+1) + id
	case uuid.MatchString(id):
		return fmt.Sprintf("%08x", crc32.Update(uint32(part), crc32.IEEETable, []byte(id))) + id[8:]
	}
	return fmt.Sprintf("%s-part%d", id, part+1)
}

func (c *checker) next(t *Test) {
	if c.refuse(len(t.Next) > maxNext, "$.test.next", "next must not have more than %d messages", maxNext); len(t.Next) > maxNext {
		return
	}
	c.refuse(len(t.Next) > 0 && t.Ordered, "$.test.next", "next cannot be combined with ordered")
	for i, part := range c.sc.Parts()[1:] {
		why := cmp.Or(t.Next[i].wrongWay(c.sc), t.Next[i].wrongContent(part))
		c.refuse(why != "", fmt.Sprintf("$.test.next[%d]", i), "next: entry %d %s", i+1, why)
	}
}

// wrongWay says why a later message cannot take its way in a scenario, or returns "".
func (n Next) wrongWay(sc *Scenario) string {
	switch {
	case several(n.Queue != "", n.Topic != "", n.Request != ""), n.Send != "" && n.Request != "":
		return "must name only one of a queue, a topic and a request"
	case HasPlaceholder(n.Queue + n.Topic), strings.TrimSpace(n.Queue+n.Topic) != n.Queue+n.Topic:
		return "needs a fixed name for its queue or topic, without spaces around it"
	case n.Queue != "" && sc.Destination.Queue == "":
		return "names a queue, so the test needs a queue too"
	case n.Topic != "" && sc.Destination.Topic == "":
		return "names a topic, so the test needs a topic too"
	case n.Send != "" && sc.OnlyRequests():
		return "has send, but the program reads no queue or topic; use request"
	case n.Send+n.Request == "" && sc.Jobs():
		return "needs send, because only a command can put a job into the queue"
	}
	return ""
}

// wrongContent is wrongWay for the body, the headers and the request.
func (n Next) wrongContent(part *Scenario) string {
	_, _, short := ShortRequest(part.Request())
	switch byCommand := n.Send != "" || part.Request() != "" && !short; {
	case n.Message+n.Send+n.Request == "":
		return "is empty; it needs a message, a request or send"
	case byCommand && (n.Message != "" || n.Headers != nil):
		return "is sent by a command, which takes no message and no header"
	case part.template() == "":
		return "needs a message in Base64"
	case !validRequest(part.Request()):
		return "needs a method and a URL, such as POST http://localhost:8080/pay"
	case slices.ContainsFunc(n.Headers, func(h string) bool { return !isAssignment(h) }):
		return "has a header that is not NAME=TEXT on a single line"
	case !HasPlaceholder(part.Templates()):
		return "has no " + Placeholder + ", so mqlab cannot tell which life cycle it belongs to"
	}
	return ""
}

// part checks the message of the life cycle at which a fault aims.
func (c *checker) part(at string, f Injection) {
	kind, parts := f.Halt.Kind(), 1+len(c.sc.Test.Next)
	c.refuse(!between(f.Part, 0, parts), at+".part", "part must be between 1 and %d, the number of messages in a life cycle", parts)
	c.refuse(kind == fault.Swap && f.Part < 2, at, "swap requires `next`, and a `part` of at least 2")
	c.refuse(kind == fault.Collide && max(1, f.Part) >= parts, at, "collide requires a `part` that another message follows")
	c.refuse((f.Part > 1 && kind != fault.AlwaysFail || kind.Hazard == fault.Order) && f.Messages > 1, at, "a fault at a part takes a single life cycle: remove `messages`")
}

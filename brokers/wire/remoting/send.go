package remoting

import (
	"fmt"
	"slices"
)

// Sent returns the messages of a SendMessage, SendShort or SendBatch request, with bodies decompressed.
func Sent(f *Frame) ([]Message, error) {
	messages, err := SentRaw(f)
	for i := range messages {
		messages[i].decompress()
	}
	return messages, err
}

// SentRaw is like Sent but leaves the bodies compressed, as a broker stores them.
// It returns at least one message or an error.
func SentRaw(f *Frame) ([]Message, error) {
	if !slices.Contains([]int{SendMessage, SendShort, SendBatch}, f.Code) {
		return nil, fmt.Errorf("request %d is not a send request", f.Code)
	}
	name := func(long, short string) string {
		if f.Code == SendMessage {
			return long
		}
		return short
	}
	m := Message{
		Topic:      f.Fields[name("topic", "b")],
		Queue:      int32(f.Number(name("queueId", "e"))),
		Sys:        int32(f.Number(name("sysFlag", "f"))),
		Born:       f.Number(name("bornTimestamp", "g")),
		Flag:       int32(f.Number(name("flag", "h"))),
		Properties: ParseProperties(f.Fields[name("properties", "i")]),
		Reconsumed: int32(f.Number(name("reconsumeTimes", "j"))),
		Body:       f.Body,
	}
	if f.Code == SendBatch || f.Fields[name("batch", "m")] == "true" {
		return splitBatch(m)
	}
	return []Message{m}, nil
}

// splitBatch returns the messages in the body of batch (MessageDecoder.encodeMessages).
func splitBatch(batch Message) ([]Message, error) {
	var out []Message
	for r := (reader{b: batch.Body}); len(r.b) > 0 || len(out) == 0; {
		m := batch
		r.next(12) // length, magic and checksum
		m.Flag = int32(r.number(4))
		m.Body = r.next(int(r.number(4)))
		m.Properties = ParseProperties(string(r.next(int(r.number(2)))))
		if r.short {
			return nil, errMessage
		}
		out = append(out, m)
	}
	return out, nil
}

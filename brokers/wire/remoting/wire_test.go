package remoting

import (
	"bytes"
	"encoding/binary"
	"net/netip"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// Decoding never panics, keeps the raw bytes and survives a round trip.
func FuzzFrame(f *testing.F) {
	for _, c := range []*Frame{{Code: 10, Fields: map[string]string{"topic": "t"}, Body: []byte("x")}, {Code: 3, Remark: "no"}} {
		b, err := c.Append(nil)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(b)
	}
	f.Add([]byte{0, 0, 0, 4, 1, 0, 0, 0})
	f.Add([]byte{0xff, 0xff, 0xff, 0xff, 0, 0, 0, 9, '{', '}'})
	f.Fuzz(func(t *testing.T, raw []byte) {
		c, err := Read(bytes.NewReader(raw))
		if err != nil {
			return
		}
		if !bytes.HasPrefix(raw, c.Raw) || !bytes.HasSuffix(c.Raw, c.Body) {
			t.Errorf("%q was read as %q", raw, c.Raw)
		}
		b, err := c.Append(nil)
		if err != nil {
			t.Fatal(err)
		}
		again, err := Read(bytes.NewReader(b))
		if err != nil || again.Code != c.Code || !bytes.Equal(again.Body, c.Body) {
			t.Errorf("%v, %v: %v", c, again, err)
		}
	})
}

// FuzzMessages exercises the message and property decoders.
func FuzzMessages(f *testing.F) {
	f.Add([]byte("a\x01b\x02c\x01d"))
	f.Add(sample().Append(nil))
	f.Fuzz(func(t *testing.T, raw []byte) {
		if messages, err := Messages(raw); err == nil && (len(messages) == 0) != (len(raw) == 0) {
			t.Errorf("%d messages in %d bytes", len(messages), len(raw))
		}
		_, _ = Sent(&Frame{Code: SendBatch, Body: raw})
		ps := FormatProperties(ParseProperties(string(raw)))
		if got := FormatProperties(ParseProperties(ps)); got != ps {
			t.Errorf("%q and %q", ps, got)
		}
	})
}

func sample() *Message {
	return &Message{Topic: "t", Queue: 1, Flag: 2, Sys: bornHostV6, Offset: 3, Place: 4, Born: 5, Stored: 6, Reconsumed: 7,
		BornHost: netip.MustParseAddrPort("[2001:db8::1]:8"), StoreHost: netip.MustParseAddrPort("127.0.0.1:9"),
		Properties: map[string]string{"KEYS": "k", "a": ""}, Body: []byte("body")}
}

// Messages survive a round trip, and a truncated message is an error.
func TestMessages(t *testing.T) {
	other := sample()
	other.Topic, other.Sys, other.BornHost = "other", 0, other.StoreHost
	raw := other.Append(sample().Append(nil))
	got, err := Messages(raw)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]Message{*sample(), *other}, got, cmp.Comparer(func(a, b netip.AddrPort) bool { return a == b })); diff != "" {
		t.Error(diff)
	}
	if _, err := Messages(raw[:len(raw)-1]); err == nil {
		t.Error("a truncated message was accepted")
	}
	if id := got[0].ID(); id != "7F000001000000090000000000000004" {
		t.Errorf("got ID %s", id)
	}
}

// Messages decodes a body compressed by the Java client and a topic name longer than 127 bytes.
func TestCompressedAndLong(t *testing.T) {
	m := sample()
	m.Sys |= compressed
	m.Body = []byte("\x78\x9c\x4b\xca\x4f\xa9\x04\x00\x04\x1a\x01\xaf") // zlib of "body"
	raw := m.Append(nil)
	binary.BigEndian.PutUint32(raw[4:], longMagic)
	at := bytes.Index(raw, m.Body) + len(m.Body)
	raw = append(raw[:at:at], append([]byte{0}, raw[at:]...)...)
	binary.BigEndian.PutUint32(raw, uint32(len(raw)))
	got, err := Messages(raw)
	if err != nil || len(got) != 1 || string(got[0].Body) != "body" || got[0].Topic != "t" || got[0].Sys != bornHostV6 {
		t.Errorf("%+v, %v", got, err)
	}
}

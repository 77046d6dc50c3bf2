package pulsar

import (
	"bytes"
	"testing"
)

func TestFrame(t *testing.T) {
	raw := Append(nil, Send, Body(nil).Number(1, 7).Text(9, "x"), []byte("payload"))
	c, err := Read(bytes.NewReader(raw))
	if err != nil || c.Kind != Send || c.Number(1, 0) != 7 || c.Text(9) != "x" || string(c.Payload) != "payload" || !bytes.Equal(c.Raw, raw) {
		t.Errorf("%+v %v", c, err)
	}
	for n := range raw {
		if _, err := Read(bytes.NewReader(raw[:n])); err == nil {
			t.Errorf("%d of %d bytes were accepted as a frame", n, len(raw))
		}
	}
}

// A decoded frame keeps its raw bytes and can be encoded again.
func FuzzRead(f *testing.F) {
	f.Add(Append(nil, Connect, Body(nil).Text(1, "x").Number(4, 20), nil))
	f.Add(Append(nil, Send, Body(nil).Number(1, 1), []byte("\x0e\x01 and so on")))
	f.Add([]byte("\x00\x00\x00\x08\x00\x00\x00\x04\xff\xff\xff\xff"))
	f.Fuzz(func(t *testing.T, raw []byte) {
		c, err := Read(bytes.NewReader(raw))
		if err != nil {
			return
		}
		if !bytes.HasPrefix(raw, c.Raw) || !bytes.HasSuffix(c.Raw, c.Payload) {
			t.Errorf("%q was read as %q", raw, c.Raw)
		}
		Metadata(c.Payload)
	})
}

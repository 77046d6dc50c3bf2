package remoting

import (
	"bytes"
	"compress/zlib"
	"errors"
	"fmt"
	"io"
	"testing"

	"github.com/klauspost/compress/zstd"
	"github.com/pierrec/lz4/v4"
)

func TestSent(t *testing.T) {
	const head = "\x00\x00\x00\x1b" + "\x00\x00\x00\x00\x00\x00\x00\x00" + "\x00\x00\x00\x07" + "\x00\x00\x00\x01"
	const batch = head + "a\x00\x04k\x011\x02" + head + "b\x00\x04k\x012\x02"
	type fields = map[string]string
	for name, row := range map[string]struct {
		code       int
		fields     fields
		body, want string // want is empty for an error
	}{
		"long names":        {SendMessage, fields{"topic": "t", "sysFlag": "4", "flag": "7", "properties": "k\x011"}, "a", "t 4 7 1 a;"},
		"short names":       {SendShort, fields{"b": "t", "f": "4", "h": "7", "i": "k\x011"}, "a", "t 4 7 1 a;"},
		"batch":             {SendBatch, fields{"b": "t"}, batch, "t 0 7 1 a;t 0 7 2 b;"},
		"batch, long names": {SendMessage, fields{"topic": "t", "batch": "true"}, batch, "t 0 7 1 a;t 0 7 2 b;"},
		"corrupt zlib":      {SendShort, fields{"b": "t", "f": "1"}, "a", "t 1 0  a;"},
		"truncated batch":   {SendBatch, nil, batch[:len(batch)-1], ""},
		"empty batch":       {SendBatch, nil, "", ""},
		"pull":              {LitePull, nil, "a", ""},
	} {
		messages, err := Sent(&Frame{Code: row.code, Fields: row.fields, Body: []byte(row.body)})
		var got []byte
		for _, m := range messages {
			got = fmt.Appendf(got, "%s %d %d %s %s;", m.Topic, m.Sys, m.Flag, m.Properties["k"], m.Body)
		}
		if string(got) != row.want || (err != nil) != (row.want == "") {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, row.want)
		}
	}
}

// Sent and Messages decompress each codec of the Java client, up to maxFrame bytes.
func TestCodecs(t *testing.T) {
	encoder, err := zstd.NewWriter(nil)
	if err != nil {
		t.Fatal(err)
	}
	for sys, w := range map[int32]interface {
		io.WriteCloser
		Reset(io.Writer)
	}{0x101: lz4.NewWriter(nil), 0x201: encoder, 0x301: zlib.NewWriter(nil)} {
		for _, size := range []int{5000, maxFrame + 1} {
			var packed bytes.Buffer
			w.Reset(&packed)
			want, wantSys := bytes.Repeat([]byte("x"), size), int32(0)
			if _, err := w.Write(want); err != nil || w.Close() != nil {
				t.Fatalf("compress with sysFlag %#x: %v", sys, err)
			}
			if size > maxFrame {
				want, wantSys = packed.Bytes(), sys
			}
			stored := sample()
			stored.Sys, stored.Body, stored.BornHost = sys, packed.Bytes(), stored.StoreHost
			pulled, pullErr := Messages(stored.Append(nil))
			sent, sendErr := Sent(&Frame{Code: SendShort, Fields: map[string]string{"f": fmt.Sprint(sys)}, Body: packed.Bytes()})
			if err := errors.Join(pullErr, sendErr); err != nil {
				t.Fatal(err)
			}
			for _, m := range []Message{pulled[0], sent[0]} {
				if !bytes.Equal(m.Body, want) || m.Sys != wantSys {
					t.Errorf("sysFlag %#x, %d bytes: got sysFlag %#x, %d bytes", sys, size, m.Sys, len(m.Body))
				}
			}
		}
	}
}

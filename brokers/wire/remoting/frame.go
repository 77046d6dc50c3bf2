// Package remoting encodes and decodes RocketMQ's remoting protocol with JSON headers for
// the driver, the simulated broker and the proxy.
package remoting

import (
	"crypto/hmac"
	"crypto/sha1" // required by the protocol's signature
	"encoding/base64"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
)

// maxFrame bounds a frame, in bytes: com.rocketmq.remoting.frameMaxLength.
const maxFrame = 16 << 20

// The bits of a frame's flag.
const (
	Answer = 1
	OneWay = 2 // the sender expects no response
)

var (
	errFrame     = errors.New("invalid frame length")
	errSerialize = errors.New("the header's serialization is not JSON")
)

// Frame is a request or a response.
type Frame struct {
	Code      int               `json:"code"`
	Language  string            `json:"language"`
	Version   int               `json:"version"`
	Opaque    int32             `json:"opaque"` // request ID, echoed in the response
	Flag      int               `json:"flag"`
	Remark    string            `json:"remark,omitempty"`
	Fields    map[string]string `json:"extFields,omitempty"`
	Serialize string            `json:"serializeTypeCurrentRPC,omitempty"`

	Body []byte `json:"-"`
	Raw  []byte `json:"-"` // the whole frame, unchanged
}

// Number returns a numeric field, or 0 if the field is missing or not a number.
func (f *Frame) Number(name string) int64 {
	n, _ := strconv.ParseInt(f.Fields[name], 10, 64)
	return n
}

// Signature computes RocketMQ's ACL signature: HMAC-SHA1 over the values of all other
// fields, sorted by name, and the body.
func (f *Frame) Signature(secret string) string {
	mac := hmac.New(sha1.New, []byte(secret))
	for _, name := range slices.Sorted(maps.Keys(f.Fields)) {
		if name != "Signature" {
			_, _ = io.WriteString(mac, f.Fields[name])
		}
	}
	_, _ = mac.Write(f.Body)
	return base64.StdEncoding.EncodeToString(mac.Sum(nil))
}

// Sign adds an access key and the signature to a request.
func (f *Frame) Sign(key, secret string) {
	if f.Fields == nil {
		f.Fields = map[string]string{}
	}
	f.Fields["AccessKey"] = key
	f.Fields["Signature"] = f.Signature(secret)
}

// Read reads a frame: total length, header length, header and body. The first byte of the
// header length is the serialization type.
func Read(r io.Reader) (*Frame, error) {
	var lengths [8]byte
	if _, err := io.ReadFull(r, lengths[:]); err != nil {
		return nil, err
	}
	total, head := binary.BigEndian.Uint32(lengths[:]), binary.BigEndian.Uint32(lengths[4:])
	if head>>24 != 0 {
		return nil, errSerialize
	}
	badLengths := total < 4 || total > maxFrame || head > total-4
	if badLengths {
		return nil, errFrame
	}
	raw := append(make([]byte, 0, 4+total), lengths[:]...)[:4+total]
	if _, err := io.ReadFull(r, raw[8:]); err != nil {
		return nil, err
	}
	f := &Frame{Body: raw[8+head:], Raw: raw}
	if err := json.Unmarshal(raw[8:8+head], f); err != nil {
		return nil, fmt.Errorf("read the frame's header: %w", err)
	}
	return f, nil
}

// Append appends the encoded frame to b.
func (f *Frame) Append(b []byte) ([]byte, error) {
	head, err := json.Marshal(f)
	if err != nil {
		return b, err
	}
	b = binary.BigEndian.AppendUint32(b, uint32(4+len(head)+len(f.Body)))
	b = binary.BigEndian.AppendUint32(b, uint32(len(head)))
	return append(append(b, head...), f.Body...), nil
}

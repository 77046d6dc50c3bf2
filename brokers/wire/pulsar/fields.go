package pulsar

import (
	"errors"
	"maps"

	"google.golang.org/protobuf/encoding/protowire"
)

var errWire = errors.New("malformed Pulsar frame")

// Fields is a decoded message: the values of each field in their order.
type Fields struct {
	Numbers map[int][]uint64
	Blobs   map[int][][]byte
}

// Decode reads varints and byte strings and skips other wire types, which the commands do
// not use. The byte strings alias b.
func Decode(b []byte) (Fields, error) {
	f := Fields{map[int][]uint64{}, map[int][][]byte{}}
	for len(b) > 0 {
		num, typ, n := protowire.ConsumeTag(b)
		if n < 0 {
			return f, errWire
		}
		b = b[n:]
		switch typ {
		case protowire.VarintType:
			v, k := protowire.ConsumeVarint(b)
			f.Numbers[int(num)], n = append(f.Numbers[int(num)], v), k
		case protowire.BytesType:
			v, k := protowire.ConsumeBytes(b)
			f.Blobs[int(num)], n = append(f.Blobs[int(num)], v), k
		default:
			n = protowire.ConsumeFieldValue(num, typ, b)
		}
		if n < 0 {
			return f, errWire
		}
		b = b[n:]
	}
	return f, nil
}

// Number returns the last value of field n, or missing if the field is absent.
func (f Fields) Number(n int, missing uint64) uint64 {
	if v := f.Numbers[n]; len(v) > 0 {
		return v[len(v)-1]
	}
	return missing
}

// Flag returns the last value of field n as a bool, or false if absent.
func (f Fields) Flag(n int) bool { return f.Number(n, 0) != 0 }

// Has reports whether the field is present.
func (f Fields) Has(n int) bool { return len(f.Numbers[n]) > 0 || len(f.Blobs[n]) > 0 }

// Blob returns the last value of field n, or nil if absent.
func (f Fields) Blob(n int) []byte {
	if v := f.Blobs[n]; len(v) > 0 {
		return v[len(v)-1]
	}
	return nil
}

// Text is Blob as a string.
func (f Fields) Text(n int) string { return string(f.Blob(n)) }

// Without encodes the message again and leaves out some fields.
func (f Fields) Without(omitted ...int) (b Body) {
	numbers, blobs := maps.Clone(f.Numbers), maps.Clone(f.Blobs)
	for _, n := range omitted {
		delete(numbers, n)
		delete(blobs, n)
	}
	for n, values := range numbers {
		for _, v := range values {
			b = b.Number(n, v)
		}
	}
	for n, values := range blobs {
		for _, v := range values {
			b = b.Blob(n, v)
		}
	}
	return b
}

// Body is a message under construction.
type Body []byte

// Number appends a varint field.
func (b Body) Number(n int, v uint64) Body {
	return protowire.AppendVarint(protowire.AppendTag(b, protowire.Number(n), protowire.VarintType), v)
}

// Blob appends a bytes field or a nested message.
func (b Body) Blob(n int, v []byte) Body {
	return protowire.AppendBytes(protowire.AppendTag(b, protowire.Number(n), protowire.BytesType), v)
}

// Text appends a string field.
func (b Body) Text(n int, v string) Body { return b.Blob(n, []byte(v)) }

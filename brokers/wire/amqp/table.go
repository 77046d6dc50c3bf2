package amqp

import (
	"encoding/binary"
	"fmt"
	"math"
)

// maxDepth bounds the nesting of tables and arrays. RabbitMQ has no such
// bound, but no client needs more and recursion must end somewhere.
const maxDepth = 32

// Table is a field table. It keeps the order and the types of the wire.
type Table []Field

// Field is a named value: nil, a bool, an integer of 8 to 64 bits, a float, a
// string, a []byte, or one of Timestamp, Decimal, Array and Table.
type Field struct {
	Name  string
	Value any
}

// Timestamp is in seconds since 1970.
type Timestamp uint64

// Decimal is Value divided by ten to the power of Scale.
type Decimal struct {
	Scale uint8
	Value uint32
}

// Array is a list of field values.
type Array []any

// Fields builds a table from alternating names and values.
func Fields(pairs ...any) Table {
	t := make(Table, 0, len(pairs)/2)
	for i := 0; i < len(pairs); i += 2 {
		t = append(t, Field{Name: pairs[i].(string), Value: pairs[i+1]})
	}
	return t
}

// Get returns the first field of that name.
func (t Table) Get(name string) (any, bool) {
	for _, f := range t {
		if f.Name == name {
			return f.Value, true
		}
	}
	return nil, false
}

// Text returns the field if it is a string.
func (t Table) Text(name string) (string, bool) {
	v, _ := t.Get(name)
	s, ok := v.(string)
	return s, ok
}

// Flag reports whether the field is true.
func (t Table) Flag(name string) bool {
	v, _ := t.Get(name)
	return v == true
}

// With returns a copy in which the field has the value.
func (t Table) With(name string, value any) Table {
	out := append(make(Table, 0, len(t)+1), t...)
	for i, f := range out {
		if f.Name == name {
			out[i].Value = value
			return out
		}
	}
	return append(out, Field{Name: name, Value: value})
}

func (d *decoder) table(depth int) Table {
	t := Table{}
	d.nested(depth, func(in *decoder) {
		t = append(t, Field{Name: in.short(), Value: in.value(depth)})
	})
	return t
}

func (d *decoder) array(depth int) Array {
	a := Array{}
	d.nested(depth, func(in *decoder) { a = append(a, in.value(depth)) })
	return a
}

// nested reads the elements of a table or array. Any error inside is reported as a malformed table.
func (d *decoder) nested(depth int, element func(*decoder)) {
	in := decoder{b: d.long()}
	if depth > maxDepth {
		d.fail(SyntaxError, "field table nested too deeply")
		return
	}
	for len(in.b) > 0 {
		element(&in)
	}
	if in.err != nil {
		d.fail(SyntaxError, "malformed field table")
	}
}

func (d *decoder) value(depth int) any {
	switch kind := d.number(1); kind {
	case 't':
		return d.number(1) != 0
	case 'S':
		return string(d.long())
	case 'x':
		return append([]byte{}, d.long()...)
	case 'T':
		return Timestamp(d.number(8))
	case 'V':
		return nil
	case 'F':
		return d.table(depth + 1)
	case 'A':
		return d.array(depth + 1)
	default:
		return d.numeric(kind)
	}
}

// numeric reads a field value of a numeric kind and fails for any other kind.
func (d *decoder) numeric(kind uint64) any {
	switch kind {
	case 'b':
		return int8(d.number(1))
	case 'B':
		return uint8(d.number(1))
	case 's':
		return int16(d.number(2))
	case 'u':
		return uint16(d.number(2))
	case 'I':
		return int32(d.number(4))
	case 'i':
		return uint32(d.number(4))
	case 'l', 'L': // RabbitMQ reads both as signed
		return int64(d.number(8))
	case 'f':
		return math.Float32frombits(uint32(d.number(4)))
	case 'd':
		return math.Float64frombits(d.number(8))
	case 'D':
		return Decimal{uint8(d.number(1)), uint32(d.number(4))}
	default:
		d.fail(SyntaxError, "malformed field table")
		return nil
	}
}

func appendTable(b []byte, t Table) []byte {
	b, at := openLength(b)
	for _, f := range t {
		b = appendValue(appendShort(b, f.Name), f.Value)
	}
	return closeLength(b, at)
}

// openLength leaves room for a length that closeLength fills in.
func openLength(b []byte) ([]byte, int) { return append(b, 0, 0, 0, 0), len(b) }

func closeLength(b []byte, at int) []byte {
	binary.BigEndian.PutUint32(b[at:], uint32(len(b)-at-4))
	return b
}

func appendValue(b []byte, v any) []byte {
	switch x := v.(type) {
	case nil:
		return append(b, 'V')
	case bool:
		return appendArguments(append(b, 't'), []any{&x})
	case string:
		return appendLong(append(b, 'S'), x)
	case []byte:
		return appendLong(append(b, 'x'), x)
	case Timestamp:
		return binary.BigEndian.AppendUint64(append(b, 'T'), uint64(x))
	case Table:
		return appendTable(append(b, 'F'), x)
	case Array:
		b, at := openLength(append(b, 'A'))
		for _, e := range x {
			b = appendValue(b, e)
		}
		return closeLength(b, at)
	}
	return appendNumeric(b, v)
}

func appendNumeric(b []byte, v any) []byte {
	be := binary.BigEndian
	switch x := v.(type) {
	case int8:
		return append(b, 'b', byte(x))
	case uint8:
		return append(b, 'B', x)
	case int16:
		return be.AppendUint16(append(b, 's'), uint16(x))
	case uint16:
		return be.AppendUint16(append(b, 'u'), x)
	case int32:
		return be.AppendUint32(append(b, 'I'), uint32(x))
	case uint32:
		return be.AppendUint32(append(b, 'i'), x)
	case int64:
		return be.AppendUint64(append(b, 'l'), uint64(x))
	case float32:
		return be.AppendUint32(append(b, 'f'), math.Float32bits(x))
	case float64:
		return be.AppendUint64(append(b, 'd'), math.Float64bits(x))
	case Decimal:
		return be.AppendUint32(append(b, 'D', x.Scale), x.Value)
	}
	panic(fmt.Sprintf("no field encoding for %T", v)) // a programming error: decoded tables always encode
}

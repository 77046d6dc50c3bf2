package amqp

import "encoding/binary"

const maxShort = 255 // octets of a short string

// decoder reads octets. After the first failure every read returns a zero value, so
// callers need only check finish before using the results.
type decoder struct {
	b   []byte
	err *Error
}

func (d *decoder) fail(code uint16, text string) {
	if d.err == nil {
		d.err = Errorf(code, "%s", text)
	}
	d.b = nil
}

// finish reports the first failure, or that octets are left over.
func (d *decoder) finish() *Error {
	if len(d.b) > 0 {
		d.fail(FrameError, "octets left after the last argument")
	}
	return d.err
}

// take returns a part of the frame, not a copy; nil after a failure.
func (d *decoder) take(n uint64) []byte {
	if uint64(len(d.b)) < n {
		d.fail(FrameError, "arguments end too early")
		return nil
	}
	x := d.b[:n:n]
	d.b = d.b[n:]
	return x
}

// number reads a big-endian unsigned integer.
func (d *decoder) number(octets uint64) (n uint64) {
	for _, b := range d.take(octets) {
		n = n<<8 | uint64(b)
	}
	return n
}

func (d *decoder) short() string { return string(d.take(d.number(1))) }
func (d *decoder) long() []byte  { return d.take(d.number(4)) }

// arguments decodes into the given pointers. Adjacent booleans share an octet.
func (d *decoder) arguments(to []any) {
	bits, bit := uint8(0), 0
	for _, a := range to {
		flag, ok := a.(*bool)
		if !ok {
			d.argument(a)
			bit = 0
			continue
		}
		if bit == 0 {
			bits = uint8(d.number(1))
		}
		*flag = bits&(1<<bit) != 0
		bit++
	}
}

func (d *decoder) argument(to any) {
	switch a := to.(type) {
	case *uint8:
		*a = uint8(d.number(1))
	case *uint16:
		*a = uint16(d.number(2))
	case *uint32:
		*a = uint32(d.number(4))
	case *ID:
		*a = ID(d.number(4))
	case *uint64:
		*a = d.number(8)
	case *string:
		*a = d.short()
	case *[]byte:
		*a = append([]byte{}, d.long()...)
	case *Table:
		*a = d.table(0)
	}
}

// appendArguments is the reverse of arguments.
func appendArguments(b []byte, from []any) []byte {
	bit := 0
	for _, a := range from {
		flag, ok := a.(*bool)
		if !ok {
			b = appendArgument(b, a)
			bit = 0
			continue
		}
		if bit == 0 {
			b = append(b, 0)
		}
		if *flag {
			b[len(b)-1] |= 1 << bit
		}
		bit++
	}
	return b
}

func appendArgument(b []byte, from any) []byte {
	switch a := from.(type) {
	case *uint8:
		return append(b, *a)
	case *uint16:
		return binary.BigEndian.AppendUint16(b, *a)
	case *uint32:
		return binary.BigEndian.AppendUint32(b, *a)
	case *ID:
		return binary.BigEndian.AppendUint32(b, uint32(*a))
	case *uint64:
		return binary.BigEndian.AppendUint64(b, *a)
	case *string:
		return appendShort(b, *a)
	case *[]byte:
		return appendLong(b, *a)
	case *Table:
		return appendTable(b, *a)
	}
	return b
}

// appendShort truncates s to maxShort. In practice s always fits: names come from short
// strings, and Errorf shortens error texts.
func appendShort(b []byte, s string) []byte {
	s = s[:min(len(s), maxShort)]
	return append(append(b, byte(len(s))), s...)
}

func appendLong[T string | []byte](b []byte, s T) []byte {
	return append(binary.BigEndian.AppendUint32(b, uint32(len(s))), s...)
}

package operation

import "encoding/binary"

// attributeSizes holds the bytes of each type whose values do not begin with their length.
var attributeSizes = map[byte]int{0x01: 1, 0x02: 2, 0x03: 4, 0x04: 4, 0x05: 8, 0x06: 0, 0x08: 8, 0x09: 4, 0x0d: 2}

// cutAttributes returns the text of a query that begins with a list of attributes. The list has their number, a 1, and
// unless it is empty a bitmap of nulls, a 1, the types with the names, and the values. No SQL has a 1 as its second byte.
func cutAttributes(body []byte) (text []byte, found bool) {
	if len(body) < 2 || body[1] != 1 {
		return nil, false
	}
	count, nulls := int(body[0]), body[2:]
	if count == 0 {
		return body[2:], true
	}
	text, found = after(nulls, (count+7)/8+1)
	var types []byte
	for i := range count {
		if len(text) < 2 {
			return nil, false
		}
		if isNull := nulls[i/8]>>(i%8)&1 == 1; !isNull {
			types = append(types, text[0])
		}
		text, found = afterString(text[2:])
	}
	for _, kind := range types {
		if size, fixed := attributeSizes[kind]; fixed {
			text, found = after(text, size)
		} else {
			text, found = afterString(text)
		}
	}
	return text, found
}

func after(data []byte, size int) (rest []byte, ok bool) {
	if size >= len(data) {
		return nil, false
	}
	return data[size:], true
}

// afterString skips a length-encoded string of less than 64 KB, and reports whether anything follows it.
func afterString(data []byte) (rest []byte, ok bool) {
	const twoBytes = 0xfc
	switch {
	case len(data) > 2 && data[0] == twoBytes:
		return after(data, 3+int(binary.LittleEndian.Uint16(data[1:])))
	case len(data) > 0 && data[0] < twoBytes:
		return after(data, 1+int(data[0]))
	}
	return nil, false
}

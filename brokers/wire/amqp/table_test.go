package amqp

import (
	"bytes"
	"math"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// sample has every type of field.
func sample() Table {
	return Fields(
		"bool", true, "int8", int8(-1), "uint8", uint8(255), "int16", int16(-2), "uint16", uint16(65535),
		"int32", int32(-3), "uint32", uint32(math.MaxUint32), "int64", int64(math.MinInt64),
		"float32", float32(0.5), "float64", 1.25, "decimal", Decimal{2, 12345}, "string", "text", "bytes", []byte{0, 255},
		"time", Timestamp(1_700_000_000), "nil", nil, "table", Fields("k", Fields("deep", Array{"x", int32(1)})),
		"array", Array{Array{}, Table{}, "y"}, "", "",
	)
}

// parse reads a table and nothing else.
func parse(raw []byte) (Table, *Error) {
	d := &decoder{b: raw}
	t := d.table(0)
	return t, d.finish()
}

func TestTableRoundTrip(t *testing.T) {
	got, err := parse(appendTable(nil, sample()))
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(sample(), got); diff != "" {
		t.Error(diff)
	}
}

func TestTruncatedTable(t *testing.T) {
	raw := appendTable(nil, sample())
	for n := range len(raw) {
		if _, err := parse(raw[:n]); err == nil {
			t.Errorf("%d of %d octets were accepted as a table", n, len(raw))
		}
	}
}

func TestTableDepth(t *testing.T) {
	nested := Table{}
	for range maxDepth {
		nested = Fields("t", nested)
	}
	if _, err := parse(appendTable(nil, nested)); err != nil {
		t.Error(err)
	}
	if _, err := parse(appendTable(nil, Fields("t", nested))); err == nil || err.Code != SyntaxError {
		t.Error("one level more:", err)
	}
}

// Every decodable table survives a round trip.
func FuzzTable(f *testing.F) {
	f.Add(appendTable(nil, sample()))
	f.Add(appendTable(nil, nil))
	f.Add([]byte{0, 0, 0, 3, 1, 'k', 'F'})
	f.Add([]byte{0xFF, 0xFF, 0xFF, 0xFF})
	f.Add([]byte{0, 0, 0, 7, 1, 'a', 'A', 0xFF, 0xFF, 0xFF, 0xFF})
	f.Fuzz(func(t *testing.T, raw []byte) {
		first, err := parse(raw)
		if err != nil {
			return
		}
		once := appendTable(nil, first)
		second, err := parse(once)
		if err != nil {
			t.Fatal(err)
		}
		if twice := appendTable(nil, second); !bytes.Equal(once, twice) {
			t.Errorf("%q became %q", once, twice)
		}
	})
}

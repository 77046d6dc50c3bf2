package amqp

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// filled returns a method with non-zero arguments.
func filled(id ID) (Method, bool) {
	m := Method{ID: id}
	args, known := m.arguments()
	for i, a := range args {
		switch a := a.(type) {
		case *uint8:
			*a = 3
		case *uint16:
			*a = 0x0102
		case *uint32:
			*a = 0x01020304
		case *ID:
			*a = BasicAck
		case *uint64:
			*a = 0x0102030405060708
		case *string:
			*a = strings.Repeat("s", i+1)
		case *[]byte:
			*a = []byte("long")
		case *bool:
			*a = i%2 == 0
		case *Table:
			*a = sample()
		}
	}
	return m, known
}

// Every method survives a round trip and is rejected if truncated or extended.
func TestMethods(t *testing.T) {
	known := 0
	for class := ID(0); class <= 100; class++ {
		for number := ID(0); number <= 130; number++ {
			m, ok := filled(class<<16 | number)
			raw := m.Append(nil, 7)
			payload := raw[frameHead : len(raw)-1]
			got, err := ParseMethod(payload)
			if !ok {
				var e *Error
				if !errors.As(err, &e) || e.Code != CommandInvalid || e.Cause != m.ID {
					t.Errorf("%d.%d: %v", class, number, err)
				}
				continue
			}
			known++
			if err != nil {
				t.Fatalf("%d.%d: %v", class, number, err)
			}
			if diff := cmp.Diff(m, got, cmp.AllowUnexported(Method{})); diff != "" {
				t.Errorf("%d.%d: %s", class, number, diff)
			}
			for n := range payload {
				if _, err := ParseMethod(payload[:n]); err == nil {
					t.Errorf("%d.%d: %d of %d octets are enough", class, number, n, len(payload))
				}
			}
			if _, err := ParseMethod(append(bytes.Clone(payload), 0)); err == nil {
				t.Errorf("%d.%d: an octet is left over", class, number)
			}
		}
	}
	if known != 62 {
		t.Errorf("%d methods", known)
	}
}

// TestOnTheWire checks the order of packed booleans against a client's bytes.
func TestOnTheWire(t *testing.T) {
	got := Method{ID: QueueDeclare, Queue: "q", Durable: true, NoWait: true}.Append(nil, 1)
	want := []byte{FrameMethod, 0, 1, 0, 0, 0, 13, 0, 50, 0, 10, 0, 0, 1, 'q', 0b10010, 0, 0, 0, 0, frameEnd}
	if !bytes.Equal(got, want) {
		t.Errorf("% x\n% x", got, want)
	}
}

func TestErrorTextIsCut(t *testing.T) {
	e := Errorf(NotFound, "%s", strings.Repeat("x", 300))
	if len(e.Text) != 255 || !strings.HasSuffix(e.Text, "...") {
		t.Errorf("%d %s", len(e.Text), e.Text)
	}
}

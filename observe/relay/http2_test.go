package relay

import (
	"bytes"
	"io"
	"net"
	"testing"
	"time"

	"golang.org/x/net/http2"
)

func TestHTTP2LosesOnlyTheAnswerToTheRequest(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	r := New(t.Context(), []string{ln.Addr().String()})
	defer r.Close()
	address := r.Open(ln.Addr().String())
	program, err := net.Dial("tcp", address)
	check(err)
	server, err := ln.Accept()
	check(err)
	defer func() { _, _, _ = program.Close(), server.Close(), ln.Close() }()

	out := bytes.NewBufferString(http2.ClientPreface)
	framer := http2.NewFramer(out, nil)
	pass := func(from, to net.Conn) error {
		size, err := out.WriteTo(from)
		check(err)
		check(to.SetDeadline(time.Now().Add(time.Minute)))
		_, err = io.CopyN(io.Discard, to, size)
		return err
	}
	check(framer.WriteData(1, true, []byte("a long poll")))
	check(pass(program, server))
	r.LoseAnswer(address)
	for _, stream := range []uint32{3, 5} {
		check(framer.WriteData(stream, true, []byte("a request")))
		check(pass(program, server))
	}
	check(framer.WritePing(false, [8]byte{}))
	check(framer.WriteWindowUpdate(3, 9))
	check(framer.WriteData(1, true, nil))
	check(framer.WriteData(5, true, nil))
	check(pass(server, program))
	check(framer.WriteData(3, true, []byte("the answer")))
	if pass(server, program) == nil {
		t.Error("the answer has arrived")
	}
}

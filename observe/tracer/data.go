//go:build linux && (amd64 || arm64)

package tracer

import (
	"bytes"
	"strings"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/observe/operation"
)

// data returns the bytes that a call writes. Calls that copy from file to file have none.
func (c *call) data() []byte {
	switch c.number() {
	case unix.SYS_WRITE, unix.SYS_PWRITE64, unix.SYS_SENDTO:
		return c.read(c.arg(1), c.arg(2))
	case unix.SYS_WRITEV, unix.SYS_PWRITEV, unix.SYS_PWRITEV2:
		return c.vector(c.arg(1), c.arg(2))
	case unix.SYS_SENDMSG:
		return c.message(c.arg(1))
	case unix.SYS_SENDMMSG:
		var all []byte
		for i := range min(c.arg(2), maxMessages) {
			all = append(all, c.message(c.arg(1)+i*sizeofMmsghdr)...)
		}
		return all[:min(len(all), dataLimit)]
	}
	return nil
}

const (
	sizeofMmsghdr = 64
	maxMessages   = 1024 // UIO_MAXIOV, the limit of sendmmsg
)

// message reads the buffers of a struct msghdr.
func (c *call) message(at uint64) []byte { return c.vector(c.word(at+16), c.word(at+24)) }

// readable returns the beginning of data that a person can read, such as an SQL statement
// behind the header of a database's protocol.
func readable(data []byte) string {
	const head, limit = 60, 200
	if text, known := operation.Headline(data); known {
		return strings.Join(strings.Fields(strings.ToValidUTF8(text[:min(len(text), limit)], "")), " ")
	}
	longest := []byte(nil)
	start := data[:min(len(data), limit)]
	for at := 0; at < min(len(start), head); {
		run := start[at:]
		if end := bytes.IndexFunc(run, unreadable); end >= 0 {
			run = run[:end]
		}
		if len(run) > len(longest) {
			longest = run
		}
		at += len(run) + 1
	}
	if len(longest) < max(5, min(len(start), head)/3) {
		return ""
	}
	return strings.TrimSpace(strings.ToValidUTF8(string(longest), ""))
}

func unreadable(r rune) bool { return r < ' ' || r == 0x7f || r == '\uFFFD' }

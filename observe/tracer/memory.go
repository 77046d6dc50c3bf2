//go:build linux && (amd64 || arm64)

package tracer

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"

	"golang.org/x/sys/unix"
)

const (
	dataLimit = 64 << 10 // bytes of a change that are read
	pathLimit = 4 << 10  // PATH_MAX
	pageSize  = 4 << 10  // divides the larger pages of arm64
)

// call is a system call that a thread is about to make. which and args keep their values after
// the call has returned. Only the files arch_*.go name registers.
type call struct {
	thread int
	regs   unix.PtraceRegs
	which  uint64
	args   arguments
	opens  openFile // the latest result of opened
}

// openFile is a descriptor and its name.
type openFile struct {
	descriptor uint64
	name       string
}

type arguments [6]uint64

func (c *call) number() uint64 { return c.which }

func (c *call) arg(n int) uint64 { return c.args[n] }

// fail makes the call return an error without being executed.
func (c *call) fail(number unix.Errno) {
	*result(&c.regs) = uint64(-int64(number))
	c.become(noCall)
}

// read returns up to n bytes of the program's memory.
func (c *call) read(at uint64, n uint64) []byte {
	if at == 0 || n == 0 {
		return nil
	}
	b := make([]byte, min(n, dataLimit))
	local := []unix.Iovec{{Base: &b[0], Len: uint64(len(b))}}
	remote := []unix.RemoteIovec{{Base: uintptr(at), Len: len(b)}}
	got, err := unix.ProcessVMReadv(c.thread, local, remote, 0)
	if err != nil {
		got, _ = unix.PtracePeekData(c.thread, uintptr(at), b)
	}
	return b[:max(0, got)]
}

// write changes the program's memory, read-only pages included.
func (c *call) write(at uint64, b []byte) {
	_, _ = unix.PtracePokeData(c.thread, uintptr(at), b)
}

// word reads an integer or a pointer.
func (c *call) word(at uint64) uint64 {
	b := c.read(at, 8)
	if len(b) < 8 {
		return 0
	}
	return binary.NativeEndian.Uint64(b)
}

// text reads a string that ends with a zero byte.
func (c *call) text(at uint64) string {
	var text []byte
	for len(text) < pathLimit {
		page := c.read(at, pageSize-at%pageSize) // the next page may not exist
		if end := bytes.IndexByte(page, 0); end >= 0 {
			return string(append(text, page[:end]...))
		}
		if len(page) == 0 {
			break
		}
		text = append(text, page...)
		at += uint64(len(page))
	}
	return string(text)
}

// vector reads the buffers of an iovec array.
func (c *call) vector(at, count uint64) []byte {
	var all []byte
	for ; count > 0 && len(all) < dataLimit; count-- {
		all = append(all, c.read(c.word(at), c.word(at+8))...)
		at += 16
	}
	return all[:min(len(all), dataLimit)]
}

// descriptor returns the path in /proc that leads to an open file.
func (c *call) descriptor(argument int) string {
	return fmt.Sprintf("/proc/%d/fd/%d", c.thread, int32(c.arg(argument)))
}

// opened returns the name of an open file, such as /var/log/app.log or socket:[4711].
func (c *call) opened(argument int) string {
	if descriptor := c.arg(argument); c.opens.name == "" || c.opens.descriptor != descriptor {
		name, _ := os.Readlink(c.descriptor(argument))
		c.opens = openFile{descriptor, name}
	}
	return c.opens.name
}

// alive reads the call, and reports whether the thread still stands before it.
func (c *call) alive() bool {
	if unix.PtraceGetRegs(c.thread, &c.regs) != nil {
		return false
	}
	c.which, c.args = request(&c.regs)
	c.opens = openFile{}
	return true
}

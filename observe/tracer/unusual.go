//go:build linux && (amd64 || arm64)

package tracer

import (
	"encoding/binary"
	"os"

	"golang.org/x/sys/unix"
)

// decodeUnusual describes the changes that few programs make. known is false for all other calls.
func (l *loop) decodeUnusual(c *call) (change Change, lasts, known bool) {
	switch c.number() {
	case unix.SYS_MKNODAT:
		change, lasts = create(l.options.view(), c.path(int32(c.arg(0)), 1))
	case unix.SYS_FALLOCATE:
		change, lasts = l.allocate(c)
	case unix.SYS_IO_SUBMIT:
		change, lasts = l.submit(c)
	default:
		return Change{}, false, false
	}
	return change, lasts, true
}

// allocate describes a fallocate. Reserving space changes a file only if the file grows.
func (l *loop) allocate(c *call) (Change, bool) {
	const reserves = unix.FALLOC_FL_KEEP_SIZE | unix.FALLOC_FL_UNSHARE_RANGE
	mode, end := c.arg(1), c.arg(2)+c.arg(3)
	if mode&^reserves != 0 {
		return l.write(c, 0)
	}
	info, err := os.Stat(c.descriptor(0))
	if err != nil || mode&unix.FALLOC_FL_KEEP_SIZE != 0 || end <= uint64(info.Size()) {
		return Change{}, false
	}
	return truncate(c.opened(0), c.descriptor(0), end)
}

// The layout of the kernel's struct iocb, and its commands that write.
const (
	iocbCommand, iocbFile, iocbBuffer, iocbLength, sizeofIocb = 16, 20, 24, 32, 64
	iocbWrite, iocbWriteVector                                = 1, 8
)

// submit describes the first lasting write of an io_submit.
func (l *loop) submit(c *call) (Change, bool) {
	for i := range min(c.arg(1), maxMessages) {
		b := c.read(c.word(c.arg(2)+8*i), sizeofIocb)
		if len(b) < sizeofIocb {
			break
		}
		as := &call{thread: c.thread}
		switch binary.NativeEndian.Uint16(b[iocbCommand:]) {
		case iocbWrite:
			as.which = unix.SYS_PWRITE64
		case iocbWriteVector:
			as.which = unix.SYS_PWRITEV
		default:
			continue
		}
		as.args[0] = uint64(binary.NativeEndian.Uint32(b[iocbFile:]))
		as.args[1] = binary.NativeEndian.Uint64(b[iocbBuffer:])
		as.args[2] = binary.NativeEndian.Uint64(b[iocbLength:])
		if change, lasts := l.write(as, 0); lasts {
			return change, true
		}
	}
	return Change{}, false
}

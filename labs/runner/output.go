package runner

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/evidence"
)

// orphanTimeout is how long a grandchild may keep the output open after the process has exited.
const orphanTimeout = 2 * time.Second

// maxStderr limits the saved standard error of a process, in bytes, including the output of a
// user's program.
const maxStderr = 16 << 20

// output copies a process's standard output or standard error to a file.
type output struct {
	step, name string
	file       *os.File
	readEnd    *os.File
	writeEnd   *os.File
	line       func(evidence.LogLine)
	lost       func(error)
	most       int64 // maximum bytes to save; 0: no limit
	kept       int64
	full       bool  // a write has failed
	cut        bool  // another process kept the pipe open
	failed     error // the read error
}

// open creates the file and the pipe.
func (o *output) open(dir string) (err error) {
	if o.file, err = os.Create(filepath.Join(dir, o.name)); err == nil {
		o.readEnd, o.writeEnd, err = os.Pipe()
	}
	return err
}

func (o *output) close() error { return errors.Join(o.readEnd.Close(), o.file.Close()) }

// Read reads the pipe, and ignores the deadline once no process can write. mqlab was then only late, for
// example because of a busy disk, and the rest of the output is in the pipe.
func (o *output) Read(b []byte) (int, error) {
	n, err := o.readEnd.Read(b)
	if !errors.Is(err, os.ErrDeadlineExceeded) || !hasNoWriter(o.readEnd) {
		return n, err
	}
	if err := o.readEnd.SetReadDeadline(time.Time{}); err != nil {
		return 0, err
	}
	return o.readEnd.Read(b)
}

// hasNoWriter reports whether all processes have closed the other end of a pipe.
func hasNoWriter(pipe *os.File) (closed bool) {
	raw, err := pipe.SyscallConn()
	if err != nil {
		return false
	}
	err = raw.Control(func(fd uintptr) {
		state := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLIN}}
		_, err := unix.Poll(state, 0)
		closed = err == nil && state[0].Revents&unix.POLLHUP != 0
	})
	return err == nil && closed
}

// copy saves the output and passes each line to o.line, truncating lines that are too long to parse.
func (o *output) copy() {
	r := bufio.NewReaderSize(o, 64<<10)
	var text []byte
	for n := 1; ; {
		part, err := r.ReadSlice('\n')
		o.save(part)
		if room := evidence.MaxLine + 1 - len(text); room > 0 {
			text = append(text, part[:min(room, len(part))]...)
		}
		if errors.Is(err, bufio.ErrBufferFull) {
			continue
		}
		if len(text) > 0 {
			text = bytes.TrimSuffix(bytes.TrimSuffix(text, []byte("\n")), []byte("\r"))
			o.line(evidence.ReadLine(o.step, o.name, n, string(text)))
			text = text[:0]
			n++
		}
		switch {
		case err == nil:
			continue
		case errors.Is(err, os.ErrDeadlineExceeded):
			o.cut = true
		case !errors.Is(err, io.EOF):
			o.failed = fmt.Errorf("copy the output of %s: %w", o.step, err)
		}
		return
	}
}

// save reports the first write error to o.lost and discards later output, so that the process
// never blocks.
func (o *output) save(b []byte) {
	o.kept += int64(len(b))
	overLimit := o.most > 0 && o.kept > o.most
	if overLimit || o.full {
		return
	}
	if _, err := o.file.Write(b); err != nil {
		o.full = true
		o.lost(fmt.Errorf("save the output of %s: %w", o.step, err))
	}
}

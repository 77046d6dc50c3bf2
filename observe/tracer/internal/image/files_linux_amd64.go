package image

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// Sockets holds what only the calls of a process tell about its sockets, by names such as socket:[4711].
type Sockets struct {
	Peers   map[string]string // the other end of each socketpair(2)
	Options map[string][]Option
}

// Option holds the arguments of setsockopt(2).
type Option struct {
	Level, Name int
	Value       string
}

// file is an open file of an image.
type file struct {
	number  uint64
	flags   int
	watches []watch // of an epoll
	// create returns a new descriptor like that of the image.
	create func(*copies) (int, error)
}

type watch struct {
	number uint64
	event  unix.EpollEvent
}

// describeFiles leaves out the files that the copies may share.
func describeFiles(p Process) (files []file, _ error) {
	numbers, err := numbersIn(fmt.Sprintf("/proc/%d/fd", p.PID))
	for _, number := range numbers {
		name, noName := os.Readlink(fmt.Sprintf("/proc/%d/fd/%d", p.PID, number))
		if Incidental(name) {
			continue
		}
		text, noInfo := os.ReadFile(fmt.Sprintf("/proc/%d/fdinfo/%d", p.PID, number))
		own, noCopy := CopyDescriptor(p.PID, number)
		if err := cmp.Or(noCopy, noName, noInfo); err != nil {
			return nil, fmt.Errorf("inspect an open file: %w", err)
		}
		o := original{descriptor: own, name: name, info: string(text)}
		f := file{number: uint64(number), flags: int(o.field("flags", 8)), watches: o.watches()}
		f.create, err = o.creator(p, f.flags)
		if err = cmp.Or(err, unix.Close(own)); err != nil {
			return nil, fmt.Errorf("it has %s open: %w", name, err)
		}
		files = append(files, f)
	}
	return files, err
}

// original is the tracer's view of an open file.
type original struct {
	descriptor int
	name, info string // from /proc/PID/fd and fdinfo
}

func (o original) field(label string, base int) int64 {
	_, rest, _ := strings.Cut("\n"+o.info, "\n"+label+":")
	line, _, _ := strings.Cut(rest, "\n")
	n, _ := strconv.ParseInt(strings.TrimSpace(line), base, 64) // 0 if the kernel lacks the field
	return n
}

var watchLine = regexp.MustCompile(`(?m)^tfd:.*`)

func (o original) watches() (all []watch) {
	for _, line := range watchLine.FindAllString(o.info, -1) {
		var w watch
		var data uint64
		_, _ = fmt.Sscanf(line, "tfd: %d events: %x data: %x", &w.number, &w.event.Events, &data) // the kernel's format
		w.event.Fd, w.event.Pad = int32(data), int32(data>>32)
		all = append(all, w)
	}
	return all
}

var errUnusual = errors.New("mqlab cannot copy that")

func (o original) creator(p Process, flags int) (func(*copies) (int, error), error) {
	switch peer, paired := p.Sockets.Peers[o.name]; {
	case o.name == p.Output:
		return func(c *copies) (int, error) { return duplicate(int(c.Output.Fd())) }, nil
	case strings.HasSuffix(o.name, " (deleted)"), !strings.HasPrefix(o.name, "/") && o.waiting() > mostUnread:
	case strings.HasPrefix(o.name, "/"):
		return func(c *copies) (int, error) { return c.Root.reopen(o.name, flags, o.field("pos", 10)) }, nil
	case o.name == "anon_inode:[eventpoll]":
		return func(*copies) (int, error) { return unix.EpollCreate1(unix.EPOLL_CLOEXEC) }, nil
	case o.name == "anon_inode:[eventfd]":
		count, mode := o.field("eventfd-count", 16), o.field("eventfd-semaphore", 10)*unix.EFD_SEMAPHORE
		return func(*copies) (int, error) { return unix.Eventfd(uint(count), int(mode)|unix.EFD_CLOEXEC) }, nil
	case strings.HasPrefix(o.name, "pipe:"):
		const reader, writer = " for reading", " for writing"
		pipe := func(ends []int) error { return unix.Pipe2(ends, unix.O_CLOEXEC) }
		if flags&unix.O_ACCMODE == unix.O_WRONLY {
			return channel{o.name + writer, o.name + reader, true, pipe, nil}.create, nil
		}
		return channel{o.name + reader, o.name + writer, false, pipe, o.unread()}.create, nil
	case paired:
		kind, err := unix.GetsockoptInt(o.descriptor, unix.SOL_SOCKET, unix.SO_TYPE)
		pair := func(ends []int) error {
			made, err := unix.Socketpair(unix.AF_UNIX, kind|unix.SOCK_CLOEXEC, 0)
			copy(ends, made[:])
			return err
		}
		return withOptions(channel{o.name, peer, false, pair, o.unread()}.create, p.Sockets.Options[o.name]), err
	case strings.HasPrefix(o.name, "socket:") && o.isUnused():
		get := func(option int) int {
			value, _ := unix.GetsockoptInt(o.descriptor, unix.SOL_SOCKET, option) // every socket has these
			return value
		}
		domain, kind, protocol := get(unix.SO_DOMAIN), get(unix.SO_TYPE)|unix.SOCK_CLOEXEC, get(unix.SO_PROTOCOL)
		return withOptions(func(*copies) (int, error) { return unix.Socket(domain, kind, protocol) }, p.Sockets.Options[o.name]), nil
	}
	return nil, errUnusual
}

// mostUnread is what any new pipe can take without a reader.
const mostUnread = 4 << 10

// waiting counts the bytes in a pipe or a socket.
func (o original) waiting() int {
	size, _ := unix.IoctlGetInt(o.descriptor, unix.TIOCINQ) // 0 for other files
	return size
}

// unread takes those bytes.
func (o original) unread() []byte {
	data := make([]byte, o.waiting())
	if len(data) > 0 {
		_, _ = unix.Read(o.descriptor, data) // the bytes are there
	}
	return data
}

// isUnused reports whether a socket has neither an address nor a peer.
func (o original) isUnused() bool {
	if _, err := unix.Getpeername(o.descriptor); err == nil {
		return false
	}
	switch own, _ := unix.Getsockname(o.descriptor); own := own.(type) {
	case *unix.SockaddrInet4:
		return own.Port == 0
	case *unix.SockaddrInet6:
		return own.Port == 0
	case *unix.SockaddrUnix:
		return len(own.Name) <= len("@")
	}
	return false
}

func withOptions(create func(*copies) (int, error), options []Option) func(*copies) (int, error) {
	options = slices.Clone(options)
	return func(c *copies) (int, error) {
		own, err := create(c)
		for _, o := range options {
			_ = unix.SetsockoptString(own, o.Level, o.Name, o.Value) // has then failed in the image too
		}
		return own, err
	}
}

// copies makes the open files of one copy.
type copies struct {
	World
	ends map[string]int // of the channels so far, by name
}

func (c *copies) open(f file) (int, error) {
	own, err := f.create(c)
	if err == nil {
		_ = unix.SetNonblock(own, f.flags&unix.O_NONBLOCK != 0) // fails only for O_PATH
	}
	return own, err
}

// close also closes the end of a channel that the image has closed.
func (c *copies) close() {
	for _, end := range c.ends {
		_ = unix.Close(end) // nothing is left to write
	}
}

func duplicate(own int) (int, error) { return unix.FcntlInt(uintptr(own), unix.F_DUPFD_CLOEXEC, 0) }

// channel is one end of a pipe or of a pair of sockets.
type channel struct {
	name, peer string
	isSecond   bool // in the result of pair
	pair       func(ends []int) error
	unread     []byte
}

func (ch channel) create(c *copies) (int, error) {
	if _, known := c.ends[ch.name]; !known {
		ends := make([]int, 2)
		if err := ch.pair(ends); err != nil {
			return -1, err
		}
		if ch.isSecond {
			slices.Reverse(ends)
		}
		c.ends[ch.name], c.ends[ch.peer] = ends[0], ends[1]
	}
	if len(ch.unread) > 0 {
		if _, err := unix.Write(c.ends[ch.peer], ch.unread); err != nil {
			return -1, err
		}
	}
	return duplicate(c.ends[ch.name])
}

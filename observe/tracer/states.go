package tracer

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
)

// threadFile is one of the kernel's descriptions of a thread.
type threadFile struct {
	thread int
	name   string
}

func (f threadFile) path() string { return fmt.Sprintf("/proc/%d/task/%[1]d/%s", f.thread, f.name) }

// statusOf returns nothing if the thread has ended.
func statusOf(thread int) []byte {
	status, _ := os.ReadFile(threadFile{thread, "status"}.path())
	return status
}

// number finds an integer behind its label in a file of /proc.
func number(text []byte, label string) int {
	_, rest, _ := bytes.Cut(text, []byte(label))
	for word := range bytes.FieldsSeq(rest) {
		n, _ := strconv.Atoi(string(word)) // 0 is also the result without the label
		return n
	}
	return 0
}

// states reads the states of a program's threads. Each skip of the clock does that several times for every thread, and
// opening a file takes as long as reading it, so the files stay open.
type states struct {
	mu     sync.Mutex
	open   map[threadFile]int // descriptors
	closed bool

	lastBusy atomic.Int64 // a thread
}

// busy reports whether a thread runs, or waits for a processor, a disk or the tracer.
// The kernel writes the file stat faster than status. The state follows the thread's name, which is in brackets.
func (s *states) busy(thread int) bool {
	stat := s.read(threadFile{thread, "stat"})
	state := bytes.TrimSpace(stat[bytes.LastIndexByte(stat, ')')+1:])
	return len(state) > 0 && bytes.ContainsAny(state[:1], "RDt")
}

// anyBusy begins with the thread that was busy last time, and so mostly reads a single file.
func (s *states) anyBusy(threads []int) bool {
	if last := int(s.lastBusy.Load()); slices.Contains(threads, last) && s.busy(last) {
		return true
	}
	i := slices.IndexFunc(threads, s.busy)
	if i >= 0 {
		s.lastBusy.Store(int64(threads[i]))
	}
	return i >= 0
}

func (s *states) status(thread int) []byte { return s.read(threadFile{thread, "status"}) }

// read returns nothing if the thread has ended.
func (s *states) read(f threadFile) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	if fd, known := s.open[f]; known {
		if text := readAnew(fd); len(text) > 0 {
			return text
		}
		s.release(f) // another thread may have got the ID
	}
	if s.closed {
		return nil
	}
	fd, err := syscall.Open(f.path(), syscall.O_RDONLY|syscall.O_CLOEXEC, 0)
	if err != nil {
		return nil
	}
	if s.open == nil {
		s.open = map[threadFile]int{}
	}
	s.open[f] = fd
	return readAnew(fd)
}

func readAnew(fd int) (text []byte) {
	var chunk [4096]byte
	for {
		n, _ := syscall.Pread(fd, chunk[:], int64(len(text))) // fails if the thread has ended
		if text = append(text, chunk[:max(0, n)]...); n < len(chunk) {
			return text
		}
	}
}

func (s *states) release(f threadFile) {
	if fd, known := s.open[f]; known {
		_ = syscall.Close(fd)
		delete(s.open, f)
	}
}

// forget closes the files of a thread that has ended.
func (s *states) forget(thread int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range []string{"stat", "status", "syscall", "comm", "cmdline"} {
		s.release(threadFile{thread, name})
	}
}

// close closes all files once the program has ended.
func (s *states) close() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	for f := range s.open {
		s.release(f)
	}
}

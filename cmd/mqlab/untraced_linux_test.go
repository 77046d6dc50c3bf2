package main

import (
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
)

// forbidPtrace makes ptrace fail with EPERM in every process that the calling goroutine starts.
func forbidPtrace(t *testing.T) {
	t.Helper()
	runtime.LockOSThread() // the filter belongs to the thread, which ends with the test
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: unix.SYS_PTRACE, Jf: 1},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EPERM)},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
	}
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	if err := unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0); err != nil {
		t.Fatal(err)
	}
	if _, _, e := unix.Syscall(unix.SYS_PRCTL, unix.PR_SET_SECCOMP, unix.SECCOMP_MODE_FILTER, uintptr(unsafe.Pointer(&program))); e != 0 {
		t.Fatal(e)
	}
}

// Without tracing the proxy's moments still find duplicates, and no program is SAFE.
func TestWithoutTracing(t *testing.T) {
	t.Parallel()
	forbidPtrace(t)
	m := newMqlab(t)
	brief := []string{"--wait", "2s", "--outage", "2s"} // time cannot skip
	out, stderr := m.must(exit.Inconclusive, slices.Insert(m.testOf("transactional-dedupe"), 1, brief...)...)
	if !regexp.MustCompile(`^mqlab cannot see the program's writes(?s:.*) --image IMAGE -- `).MatchString(stderr) {
		t.Error(stderr)
	}
	if !regexp.MustCompile(`\n(INCONCLUSIVE|no verdict): crashes between writes were not tried: .*(ptrace|x86-64)`).MatchString(out) || !strings.Contains(out, "\nINCONCLUSIVE: ") {
		t.Error(out)
	}
	m.must(exit.Violated, slices.Insert(m.testOf("no-dedupe"), 1, brief...)...)
	if _, stderr := m.must(exit.Environment, slices.Insert(m.testOf("no-dedupe"), 1, "--sandbox")...); !strings.Contains(stderr, "must see every connection") {
		t.Error(stderr)
	}
}

package main

import (
	"os"
	"runtime"
	"strings"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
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

// Without tracing, the program would reach the user's own broker and take real messages.
func TestWithoutTracingNoProgramStarts(t *testing.T) {
	t.Parallel()
	forbidPtrace(t)
	m := newMqlab(t)
	const lab = "product: rabbitmq\nsummary: saved\ndestination: {queue: q}\nmessage: '{n}'\ntest: {command: [touch, started], probe: state}\n"
	clitest.WriteFile(t, m.dir+"/saved.yaml", lab)
	for _, command := range []string{
		"test --dry --queue q --message {n} -- touch started",
		"test --message {n} --setup ./setup -- touch started",
		"init --message {n} -- touch started",
		"record --broker rabbitmq -- touch started",
		"run saved.yaml",
	} {
		out, stderr := m.must(exit.Environment, strings.Fields(command)...)
		if _, err := os.Stat(m.dir + "/started"); err == nil || !strings.Contains(out+stderr, "Allow ptrace") {
			t.Errorf("%s has started the program, or names no cure: %s%s", command, out, stderr)
		}
	}
}

package process

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/mqlab/mqlab/internal/short"
)

// envParent makes the test binary start the command in the variable.
const envParent = "MQLAB_TEST_PARENT"

func TestMain(m *testing.M) {
	if command := os.Getenv(envParent); command != "" {
		parent(command)
	}
	if os.Getenv(envBusy) != "" {
		busy()
	}
	os.Exit(m.Run())
}

// envBusy makes the test binary keep many threads busy.
const envBusy = "MQLAB_TEST_BUSY"

func busy() {
	runtime.GOMAXPROCS(8)
	for range 8 {
		go func() { // ends with the process
			for {
				os.Getppid()
			}
		}()
	}
	select {}
}

// AwaitStopped must check every thread of a busy process, not just the first.
func TestAwaitStopped(t *testing.T) {
	short.Skip(t)
	t.Parallel()
	if runtime.GOOS != "linux" {
		t.Skip("only Linux shows the threads of a process")
	}
	p := exec.CommandContext(t.Context(), os.Args[0])
	p.Env = append(os.Environ(), envBusy+"=1")
	if err := p.Start(); err != nil {
		t.Fatal(err)
	}
	turn := func(s syscall.Signal, stopped bool) {
		t.Helper()
		if err := p.Process.Signal(s); err != nil {
			t.Fatal(err)
		}
		if err := AwaitStopped(t.Context(), p.Process.Pid, stopped); err != nil {
			t.Fatal(err)
		}
	}
	for i := range 100 {
		turn(syscall.SIGSTOP, true)
		threads, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/status", p.Process.Pid))
		if err != nil || len(threads) == 0 {
			t.Fatalf("threads %v: %v", threads, err)
		}
		for _, status := range threads {
			if b, err := os.ReadFile(status); err != nil || !strings.Contains(string(b), "State:\tT") {
				t.Fatalf("stop %d of %d threads: %v\n%.200s", i+1, len(threads), err, b)
			}
		}
		turn(syscall.SIGCONT, false)
	}
	if err := p.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	p.Wait() //nolint:errcheck // the process was killed
	if err := AwaitStopped(t.Context(), p.Process.Pid, true); err == nil {
		t.Error("AwaitStopped succeeded for an exited process")
	}
}

// parent starts a command, prints its pid and waits to be killed.
func parent(command string) {
	c := exec.Command("sh", "-c", command)
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	wait, err := Start(c)
	if err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
	fmt.Println(c.Process.Pid)
	fmt.Println(wait())
	os.Exit(0)
}

// A child dies with its parent even if the child ignores the SIGHUP that the kernel sends
// to orphans.
func TestStart(t *testing.T) {
	t.Parallel()
	if runtime.GOOS != "linux" {
		t.Skip("only Linux ends a process with its parent")
	}
	for name, stopped := range map[string]bool{"running": false, "stopped": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := exec.CommandContext(t.Context(), os.Args[0])
			p.Env = append(os.Environ(), envParent+"=trap '' HUP; exec sleep 1000")
			out, err := p.StdoutPipe()
			if err == nil {
				err = p.Start()
			}
			pid := 0
			if err == nil {
				_, err = fmt.Fscan(out, &pid)
			}
			if err != nil {
				t.Fatal(err)
			}
			for end := time.Now().Add(10 * time.Second); !strings.HasPrefix(command(pid), "sleep") && time.Now().Before(end); { // the trap is set
				time.Sleep(time.Millisecond)
			}
			if stopped {
				err = syscall.Kill(pid, syscall.SIGSTOP)
			}
			if err == nil {
				err = p.Process.Kill()
			}
			if err != nil {
				t.Fatal(err)
			}
			p.Wait() //nolint:errcheck // the process was killed
			for end := time.Now().Add(10 * time.Second); command(pid) != ""; time.Sleep(time.Millisecond) {
				if time.Now().After(end) {
					t.Fatalf("the child outlived its parent: %v", syscall.Kill(pid, syscall.SIGKILL))
				}
			}
		})
	}
}

// command returns a process's command line, or "" after its exit.
func command(pid int) string {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
	if err != nil {
		return ""
	}
	return string(b)
}

func TestStartFails(t *testing.T) {
	t.Parallel()
	if _, err := Start(exec.Command("/nowhere")); err == nil { //nolint:noctx // the command never starts
		t.Error("Start succeeded for a missing program")
	}
}

package native

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"go.uber.org/goleak"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/clitest"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/internal/process"
)

// TestMain lets the test binary act as the guard.
func TestMain(m *testing.M) {
	if os.Args[len(os.Args)-1] == "guard" {
		if err := Guard(os.Stdin, os.Stdout); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	goleak.VerifyTestMain(m, goleak.Cleanup(func(code int) {
		clitest.Cleanup()
		os.Exit(code)
	}))
}

// guardSleep starts a guard with sleep as its broker. The readiness check returns the pid as
// the version.
func guardSleep(t *testing.T) (o *compose.Opener, p *guarded, pid int) {
	t.Helper()
	o = &compose.Opener{State: t.TempDir(), Program: os.Args[:1]}
	p = guardShell(t, o, "echo $$ >pid; exec sleep 600")
	p.ready = func(context.Context) (string, error) {
		b, err := os.ReadFile(filepath.Join(p.dir, "pid"))
		if err != nil {
			return "", err
		}
		pid, err := strconv.Atoi(strings.TrimSpace(string(b)))
		if err != nil {
			return "", err
		}
		return strconv.Itoa(pid), syscall.Kill(pid, 0)
	}
	return o, p, awaitPID(t, p)
}

func guardShell(t *testing.T, o *compose.Opener, script string) *guarded {
	t.Helper()
	f, err := newFolder(o, "sleep")
	if err != nil {
		t.Fatal(err)
	}
	p, err := startGuarded(o, "sleep", f, guardSpec{Commands: [][]string{{"sh", "-c", script}}, Env: os.Environ()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := p.Release(); err != nil {
			t.Error(err)
		}
	})
	return p
}

func awaitPID(t *testing.T, p *guarded) int {
	t.Helper()
	version, err := p.awaitReady(t.Context(), compose.StartTimeout)
	if err != nil {
		t.Fatal(err)
	}
	pid, err := strconv.Atoi(version)
	if err != nil {
		t.Fatal(err)
	}
	return pid
}

// gone checks that nothing is left of a broker.
func gone(t *testing.T, p *guarded, pid int) {
	t.Helper()
	if err := syscall.Kill(pid, 0); !errors.Is(err, syscall.ESRCH) {
		t.Errorf("the broker %d is still running: %v", pid, err)
	}
	for _, path := range []string{p.dir, p.dir + lockSuffix} {
		if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s is left: %v", path, err)
		}
	}
}

// TestGuardActs sends every order, including orders that are invalid in the current state.
func TestGuardActs(t *testing.T) {
	t.Parallel()
	_, p, first := guardSleep(t)
	stopped := func(want bool) {
		t.Helper()
		if got, err := process.Stopped(first); err != nil || got != want {
			t.Errorf("stopped %v, want %v: %v", got, want, err)
		}
	}
	act := func(a brokers.Act, wrong string) {
		t.Helper()
		if err := p.Act(t.Context(), a); (err == nil) != (wrong == "") || err != nil && !strings.Contains(err.Error(), wrong) {
			t.Errorf("%s: %v, want %q", a, err, wrong)
		}
	}
	act(brokers.Pause, "")
	stopped(true)
	act(brokers.Resume, "")
	stopped(false)
	act(brokers.Start, "already running")
	act(brokers.Disconnect, "does not support")
	act(brokers.Restart, "")
	if second := awaitPID(t, p); second == first {
		t.Errorf("the broker %d was not started again", first)
	}
	act(brokers.Kill, "")
	act(brokers.Kill, "not running")
	act(brokers.Start, "")
	last := awaitPID(t, p)
	if err := p.Release(); err != nil {
		t.Fatal(err)
	}
	gone(t, p, last)
	act(brokers.Pause, "pause the broker")
}

// The log of a crashed broker is available after its folder is deleted.
func TestGuardTellsDeath(t *testing.T) {
	t.Parallel()
	p := guardShell(t, &compose.Opener{State: t.TempDir(), Program: os.Args[:1]}, "echo last words; exit 3")
	<-p.Died()
	if got := string(p.Log()); got != "last words\n" {
		t.Errorf("the log is %q", got)
	}
}

// A kept broker runs until its record is deleted.
func TestGuardKeeps(t *testing.T) {
	t.Parallel()
	o, p, pid := guardSleep(t)
	record := o.KeptFile("sleep")
	if err := errors.Join(os.MkdirAll(filepath.Dir(record), 0o700), os.WriteFile(record, nil, 0o600), p.Keep()); err != nil {
		t.Fatal(err)
	}
	k := p.Record()
	k.Product = "sleep"
	if u, err := (guards{}).Usage(t.Context(), o, &k); err != nil || u.PID != pid || !guardLives(o, &k) {
		t.Errorf("%+v: %v, want the broker %d to go on", u, err, pid)
	}
	if err := (guards{}).End(t.Context(), o, &k); err != nil {
		t.Fatal(err)
	}
	gone(t, p, pid)
}

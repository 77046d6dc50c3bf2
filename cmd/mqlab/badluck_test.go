package main

import (
	"bytes"
	"context"
	"net"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/mqlab/mqlab/cmd/mqlab/internal/exit"
	"github.com/mqlab/mqlab/cmd/mqlab/internal/products"
)

// The broker times out a frozen consumer and redelivers to another consumer. The frozen
// consumer finishes late, and its ack is refused.
func TestFrozenConsumer(t *testing.T) {
	t.Parallel()
	m := newMqlab(t)
	m.slow()
	m.must(0, "run", "rabbitmq/slow", "--labs", "mine", "--broker", "simulated")
}

// Errors about unusable addresses never show the password.
func TestUnreachable(t *testing.T) {
	t.Parallel()
	m := newMqlab(t)
	at := m.cli().Up("rabbitmq").URL()
	_, adminPort, _ := strings.Cut(at.Query().Get("management"), "http://127.0.0.1:")
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	closedPort := ln.Addr().String()
	if err := ln.Close(); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name, url, want string
		code            int
	}{
		{"closed port", "amqp://guest:hush-hush@" + closedPort + "/", "connection refused", exit.Environment},
		{"wrong password", strings.Replace(at.String(), "guest:guest", "guest:hush-hush", 1), "403", exit.Environment},
		{"no such vhost", strings.Replace(at.String(), "/?", "/hidden?", 1), "vhost", exit.Environment},
		{"no management", strings.Replace(at.String(), adminPort, "1", 1), "management API", exit.Environment},
		{"another kind of broker", "nats://guest:hush-hush@" + closedPort, "no driver", exit.Usage},
		{"not a URL", "amqp://guest:hush-hush@[::", "parse broker URL", exit.Usage},
	} {
		t.Run(c.name, func(t *testing.T) {
			stdout, stderr, code := m.run("run", "rabbitmq/basic", "--broker", c.url)
			all := stdout + stderr
			if code != c.code || !strings.Contains(all, c.want) {
				t.Errorf("exit %d, want %d with %q\n%s", code, c.code, c.want, all)
			}
			if strings.Contains(all, "hush-hush") {
				t.Errorf("the password was printed:\n%s", all)
			}
		})
	}
}

// TestNoPlaceToWrite covers a read-only folder and a full disk. Root ignores file modes, so
// the first case runs as another user.
func TestNoPlaceToWrite(t *testing.T) {
	t.Parallel()
	m := newMqlab(t)
	if _, stderr := m.must(exit.Environment, "run", "rabbitmq/basic", "--broker", "simulated", "--runs", "/proc/runs"); !strings.Contains(stderr, "mqlab: rabbitmq/basic: create the run folder: ") {
		t.Error(stderr)
	}
	if os.Getuid() != 0 {
		t.Skip("another uid and a small file system need root")
	}
	for _, d := range []string{m.dir, m.dir + "/.."} {
		if err := os.Chmod(d, 0o755); err != nil {
			t.Fatal(err)
		}
	}
	self, err := os.ReadFile(os.Args[0])
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(m.dir+"/mqlab", self, 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(m.dir+"/locked", 0o755); err != nil {
		t.Fatal(err)
	}
	home := t.TempDir()
	for _, d := range []string{home, home + "/.."} {
		if err := os.Chmod(d, 0o777); err != nil {
			t.Fatal(err)
		}
	}
	c := exec.CommandContext(t.Context(), m.dir+"/mqlab", "run", "rabbitmq/basic", "--broker", "simulated", "--runs", m.dir+"/locked")
	c.Env, c.Dir = []string{envMain + "=1", "MQLAB_STATE=" + home + "/state"}, home
	c.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 65534, Gid: 65534}}
	out, err := c.CombinedOutput()
	if c.ProcessState.ExitCode() != exit.Environment || !strings.Contains(string(out), "permission denied") {
		t.Errorf("read-only runs folder: %v, exit %d\n%s", err, c.ProcessState.ExitCode(), out)
	}
	full := m.dir + "/full"
	if err := os.Mkdir(full, 0o755); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.CommandContext(t.Context(), "mount", "-t", "tmpfs", "-o", "size=68k", "none", full).CombinedOutput(); err != nil {
		t.Skipf("a small file system cannot be mounted here: %v %s", err, out)
	}
	defer exec.CommandContext(context.Background(), "umount", "--lazy", full).Run() //nolint:errcheck // the folder is temporary
	stdout, stderr := m.must(exit.Environment, "run", "rabbitmq/basic", "--broker", "simulated", "--runs", full)
	if !strings.Contains(stdout+stderr, "no space left on device") {
		t.Errorf("full disk:\n%s%s", stdout, stderr)
	}
}

// Two mqlab processes can use the same kept broker concurrently.
func TestTwoAtOnce(t *testing.T) {
	t.Parallel()
	m := newMqlab(t)
	at := m.cli().Up("rabbitmq")
	var cs []*exec.Cmd
	var outs []*bytes.Buffer
	for range 2 {
		c, out := m.cli().Start("run", "rabbitmq/c*", "--parallel", "4")
		cs, outs = append(cs, c), append(outs, out)
	}
	for i, c := range cs {
		if err := c.Wait(); err != nil {
			t.Errorf("%v\n%s", err, outs[i])
		}
	}
	if left := queues(t, at); len(left) != 0 {
		t.Errorf("the broker has %v", left)
	}
}

// TestAnotherKind gives each driver the address of a broker of another kind.
func TestAnotherKind(t *testing.T) {
	t.Parallel()
	m := newMqlab(t)
	hosts := map[string]string{}
	for _, p := range products.All() {
		name := p.Driver.Name()
		m.must(0, "broker", "up", name, "--broker", "simulated")
		out, _ := m.must(0, "broker", "status", name)
		for _, word := range strings.Fields(out) {
			if _, rest, ok := strings.Cut(word, "://"); ok {
				_, rest, _ = strings.Cut("@"+rest, "@")
				host, _, _ := strings.Cut(rest[strings.LastIndex(rest, "@")+1:], "/")
				hosts[name], _, _ = strings.Cut(host, "?")
			}
		}
		if _, _, err := net.SplitHostPort(hosts[name]); err != nil {
			t.Fatalf("no address is in %q: %v", out, err)
		}
	}
	for _, p := range products.All() {
		for other, host := range hosts {
			if other == p.Driver.Name() {
				continue
			}
			t.Run(p.Driver.Name()+" at "+other, func(t *testing.T) {
				start := time.Now()
				stdout, stderr, code := m.run("run", p.Driver.Name()+"/basic", "--broker", p.Driver.Scheme()+"://someone:hush-hush@"+host)
				if code != exit.Environment || strings.Contains(stdout+stderr, "hush-hush") {
					t.Errorf("exit %d, want %d\n%s%s", code, exit.Environment, stdout, stderr)
				}
				if took := time.Since(start); took > 10*time.Second {
					t.Errorf("the command took %v", took)
				}
			})
		}
	}
	for name := range hosts {
		m.must(0, "broker", "down", name)
	}
}

package servers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/mqlab/mqlab/brokers/process"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/child"
)

// start returns a group with a server that is a child of its shell.
func start(t *testing.T) *Group {
	t.Helper()
	short.Skip(t)
	g := new(Group)
	t.Cleanup(g.Stop)
	ports, err := process.FreePorts(1)
	if err != nil {
		t.Fatal(err)
	}
	server := fmt.Sprintf("%d: python3 -m http.server --bind 127.0.0.1 %[1]d; true", ports[0])
	if err := g.Start(t.Context(), &labs.Test{Servers: []string{server}}, time.Minute); err != nil {
		t.Fatal(err)
	}
	return g
}

// The kernel closes the leash when mqlab is killed.
func TestServerEndsWithItsLeashAndIsMissed(t *testing.T) {
	g := start(t)
	if err := g.Check(t.Context()); err != nil {
		t.Fatal(err)
	}
	_ = g.servers[0].Leash.Close()
	for end := time.Now().Add(time.Minute); g.Check(t.Context()) == nil && time.Now().Before(end); {
		time.Sleep(pollEvery)
	}
	if err := g.Check(t.Context()); err == nil || !strings.Contains(err.Error(), "has gone away") {
		t.Errorf("the check returns %v", err)
	}
}

func TestServerThatOnlyClosesItsPortIsQuoted(t *testing.T) {
	g := new(Group)
	t.Cleanup(g.Stop)
	ports, err := process.FreePorts(1)
	if err != nil {
		t.Fatal(err)
	}
	server := fmt.Sprintf(`%d: python3 -c 'import socket; socket.create_server(("127.0.0.1", %[1]d)).accept()'; echo giving up; sleep 600`, ports[0])
	if err := g.Start(t.Context(), &labs.Test{Servers: []string{server}}, time.Minute); err != nil {
		t.Fatal(err)
	}
	for end := time.Now().Add(time.Minute); !strings.Contains(fmt.Sprint(err), "giving up"); time.Sleep(pollEvery) {
		if err = g.Check(t.Context()); time.Now().After(end) {
			t.Fatalf("the check returns %v", err)
		}
	}
}

// The process has lost mqlab's mark, like a server that rewrites its title. It holds a pipe open.
func TestStopEndsWhatTheSetUpLeftBehind(t *testing.T) {
	for range 20 {
		pipe := filepath.Join(t.TempDir(), "pipe")
		if err := syscall.Mkfifo(pipe, 0o600); err != nil {
			t.Fatal(err)
		}
		end, err := os.OpenFile(pipe, os.O_RDONLY|syscall.O_NONBLOCK, 0)
		if err != nil {
			t.Fatal(err)
		}
		g := new(Group)
		setup := fmt.Sprintf("exec 4>'%s' >/dev/null 2>&1; env -i sleep 60 &", pipe)
		err = g.Start(t.Context(), &labs.Test{Setup: setup}, time.Minute)
		g.Stop()
		_ = end.SetReadDeadline(time.Now().Add(20 * time.Second)) // macOS has no deadlines on such a pipe
		if _, unread := io.ReadAll(end); errors.Join(err, unread, end.Close()) != nil {
			t.Fatalf("the set-up returns %v, and the pipe ends with %v", err, unread)
		}
	}
}

func TestAnInterruptIsNotBlamedOnThePort(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	s := &server{Child: new(child.Child)}
	if err := s.await(ctx); !errors.Is(err, context.Canceled) || strings.Contains(err.Error(), "port") {
		t.Errorf("the error is %v", err)
	}
}

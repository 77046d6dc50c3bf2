//go:build linux && (amd64 || arm64)

package tracer

import (
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/mqlab/mqlab/internal/short"
)

func TestAProgramThatWaitsForTheTracerIsNotIdle(t *testing.T) {
	short.Skip(t)
	const program = `import socket
socket.gethostbyname("pay.example.test.")
with socket.create_server(("127.0.0.1", 0)) as own: socket.create_connection(own.getsockname())`
	var p *Process
	var looks atomic.Int32
	started := make(chan struct{})
	look := func(awaited string, waits func() bool) {
		for <-started; !waits(); {
			time.Sleep(time.Millisecond)
		}
		looks.Add(1)
		if idle, _ := p.Idle(); idle {
			t.Errorf("the program is idle while it waits for %s", awaited)
		}
	}
	p = must(Start(Options{
		Command: []string{"python3", "-c", program},
		Env:     os.Environ(),
		Route:   func(Destination) Route { return Route{} },
		Invent: func(string) bool {
			look("an address", func() bool { return !p.states.busy(p.PID()) })
			return true
		},
		Relay: func(string) string {
			look("a relay", func() bool { return true }) // the thread is held
			return ""
		},
	}))
	close(started)
	if <-p.Done(); looks.Load() != 2 {
		t.Errorf("the program has waited %d times, want 2", looks.Load())
	}
}

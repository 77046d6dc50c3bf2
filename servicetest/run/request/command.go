package request

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/tracer"
)

var checkTracer = sync.OnceValue(tracer.Check)

// run runs a command line. Under the tracer, the guide learns of each connection.
func run(ctx context.Context, command string, env []string, g Guide) error {
	start := runTraced
	if checkTracer() != nil {
		start = runUntraced
	}
	var output launch.Tail
	err := start(ctx, []string{"sh", "-c", command}, append(os.Environ(), env...), &output, g)
	if last := output.Lines(1); err != nil && last != "" {
		return fmt.Errorf("%w: %s", err, last)
	}
	return err
}

func runTraced(ctx context.Context, command, env []string, output io.Writer, g Guide) error {
	r, w, err := os.Pipe()
	if err != nil {
		return fmt.Errorf("start the command: %w", err)
	}
	defer r.Close() //nolint:errcheck // only read
	var clock *tracer.Clock
	if timed, ok := g.(interface{ Clock() *tracer.Clock }); ok {
		clock = timed.Clock()
	}
	t := tracer.Options{
		Clock:   clock,
		Command: command,
		Env:     env,
		Output:  w,
		Route:   func(tracer.Destination) tracer.Route { return tracer.Route{} },
		Greet:   func(tracer.Destination, []byte) bool { return true },
		Relay:   func(server string) string { return lead(server, g) },
		Change: func(c tracer.Change) {
			if c.Verb == "send" {
				g.Send()
			}
		},
	}
	defer confineCommand(ctx, &t, g)()
	p, err := tracer.Start(t)
	w.Close() //nolint:errcheck // the command has its own copy
	if err != nil {
		return fmt.Errorf("start the command: %w", err)
	}
	var reading sync.WaitGroup
	reading.Go(func() { _, _ = io.Copy(output, r) })
	select {
	case <-p.MainDone():
	case <-ctx.Done():
	}
	p.Kill()
	<-p.Done()
	_ = r.SetReadDeadline(time.Now().Add(time.Second)) // a daemon may have been given the pipe
	reading.Wait()
	if code, signal := p.Exit(); code != 0 || signal != 0 {
		return errors.New(launch.Ending(p))
	}
	return nil
}

// lead returns the address to which a connection for a server leads, or "" for that server itself.
func lead(server string, g Guide) string {
	to, err := netip.ParseAddrPort(server)
	if err != nil {
		return ""
	}
	if port := g.Connect(to); port != to.Port() {
		return netip.AddrPortFrom(to.Addr(), port).String()
	}
	return ""
}

var localPort = regexp.MustCompile(`(?:localhost|127\.0\.0\.1|\[::1\]):(\d{1,5})\b`)

// runUntraced takes the service's port from the command's text.
func runUntraced(ctx context.Context, command, env []string, output io.Writer, g Guide) error {
	if m := localPort.FindStringSubmatch(strings.Join(command, " ")); m != nil {
		if port, err := strconv.ParseUint(m[1], 10, 16); err == nil {
			g.Connect(local(uint16(port)))
		}
	}
	g.Send()
	c := exec.CommandContext(ctx, command[0], command[1:]...)
	c.Env, c.Stdout, c.Stderr, c.WaitDelay = env, output, output, time.Second
	c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	c.Cancel = func() error { return syscall.Kill(-c.Process.Pid, syscall.SIGKILL) }
	return c.Run()
}

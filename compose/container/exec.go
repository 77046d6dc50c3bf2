package container

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/moby/moby/api/pkg/stdcopy"
	"github.com/moby/moby/client"

	"github.com/mqlab/mqlab/brokers"
	known "github.com/mqlab/mqlab/sandbox/project"
)

// execPoll is how often a stream asks whether its process still runs. The proxies of some engines
// lose the end of a stream.
const execPoll = 2 * time.Second

// Stream is the standard input and output of a process in the tested container.
type Stream struct {
	io.Reader
	io.Writer
	stop  context.CancelFunc
	tasks sync.WaitGroup
}

// Close ends the stream. Close never fails, and may be repeated.
func (s *Stream) Close() error {
	s.stop()
	s.tasks.Wait()
	return nil
}

// Exec runs a wrapper in the tested container, as root, in the service's working
// folder. The wrapper gets the service's command line. The caller must close the stream before it
// reads stderr.
func (s *Stack) Exec(ctx context.Context, stderr io.Writer, wrapper ...string) (*Stream, error) {
	cli := s.engine.cli
	var process client.ExecCreateResult
	var attached client.ExecAttachResult
	err := s.engine.call(ctx, func(ctx context.Context) error {
		command, err := s.command(ctx)
		if err != nil {
			return err
		}
		process, err = cli.ExecCreate(ctx, s.name, client.ExecCreateOptions{
			User: "0:0", Cmd: slices.Concat(wrapper, command), AttachStdin: true, AttachStdout: true, AttachStderr: true})
		if err == nil {
			attached, err = cli.ExecAttach(ctx, process.ID, client.ExecAttachOptions{})
		}
		if err != nil {
			return fmt.Errorf("run mqlab in the container: %w; its last lines: %s", err, brokers.LastWords(s.Log()))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	ctx, stop := context.WithCancel(ctx)
	r, w := io.Pipe()
	stream := &Stream{Reader: r, Writer: attached.Conn, stop: stop}
	stream.tasks.Go(func() {
		_, err := stdcopy.StdCopy(w, stderr, attached.Reader)
		w.CloseWithError(err)
	})
	stream.tasks.Go(func() {
		s.awaitExit(ctx, process.ID)
		attached.Close()
		_ = w.Close() // never fails
	})
	return stream, nil
}

// awaitExit waits until a process has ended, or until ctx ends.
func (s *Stack) awaitExit(ctx context.Context, process string) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-s.Died():
			return
		case <-time.After(execPoll):
		}
		found, err := s.engine.cli.ExecInspect(ctx, process, client.ExecInspectOptions{})
		if err == nil && !found.Running && found.PID != 0 { // a process without a pid is still to start
			return
		}
	}
}

// command returns the command line of the tested service, as Compose has split it into words.
func (s *Stack) command(ctx context.Context) ([]string, error) {
	c, err := s.engine.cli.ContainerInspect(ctx, s.name, client.ContainerInspectOptions{})
	if err != nil {
		return nil, fmt.Errorf("inspect the service's container: %w", err)
	}
	line := slices.Concat(c.Container.Config.Entrypoint, c.Container.Config.Cmd)
	return withoutS6(line[min(len(known.Waiter()), len(line)):], s.say, func(path string) bool {
		_, err := s.engine.cli.ContainerStatPath(ctx, s.name, client.ContainerStatPathOptions{Path: path})
		return err == nil
	})
}

// withoutS6 takes s6-overlay from a command line. That supervisor runs only as process 1, and would
// restart a killed service behind mqlab's back.
func withoutS6(line []string, say func(string), exists func(path string) bool) ([]string, error) {
	switch folders := []string{"/package/admin/s6-overlay", "/etc/s6/init"}; { // versions 3 and 2
	case len(line) == 0:
		return nil, errors.New("the service has no command; put its command after --")
	case line[0] != "/init" || !slices.ContainsFunc(folders, exists):
		return line, nil
	case len(line) == 1:
		return nil, errors.New("the image starts its services with s6-overlay, which runs only as process 1; " +
			"put the consumer's own command after --")
	}
	say("the command runs without s6-overlay, and so without the image's init scripts and other services")
	return line[1:], nil
}

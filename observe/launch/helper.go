package launch

import (
	"context"
	"errors"
	"io"
	"os"
	"sync"
	"time"

	"github.com/mqlab/mqlab/observe/tracer"
)

// Traceable returns why programs cannot be traced here, or nil.
func Traceable() error { return checkTracer() }

// Helper is a traced command that is not under test, such as a server or a probe. Its descendants
// may outlive its main process.
type Helper struct {
	*tracer.Process
	pipes   []*os.File
	copying sync.WaitGroup
}

// StartHelper starts a command. If stderr is nil, stdout gets both streams. The caller must call Close.
func StartHelper(t tracer.Options, stdout, stderr io.Writer) (_ *Helper, err error) {
	h := new(Helper)
	if t.Output, err = h.pipe(stdout); err != nil {
		return nil, err
	}
	if stderr != nil {
		t.Errors, err = h.pipe(stderr)
	}
	if err == nil {
		h.Process, err = tracer.Start(t)
	}
	_, _ = t.Output.Close(), t.Errors.Close() // the command has its own copies
	if err != nil {
		h.copying.Wait()
		return nil, err
	}
	return h, nil
}

func (h *Helper) pipe(to io.Writer) (*os.File, error) {
	r, w, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	h.pipes = append(h.pipes, r)
	h.copying.Go(func() {
		defer r.Close() //nolint:errcheck // only read
		io.Copy(to, r)  //nolint:errcheck // ends with the command or with Close
	})
	return w, nil
}

// Wait waits for the main process, and returns an error unless that process has succeeded.
func (h *Helper) Wait(ctx context.Context) error {
	select {
	case <-h.MainDone():
	case <-ctx.Done():
		return ctx.Err()
	}
	if code, signal := h.Exit(); code == 0 && signal == 0 {
		return nil
	}
	if err := h.Refused(); err != nil {
		return err
	}
	return errors.New(Ending(h))
}

// Close kills all processes and waits for their output.
func (h *Helper) Close() {
	h.Kill()
	<-h.Done()
	for _, r := range h.pipes { // a daemon may have been given the pipe
		r.SetReadDeadline(time.Now().Add(time.Second)) //nolint:errcheck // fails if the pipe is closed already
	}
	h.copying.Wait()
}

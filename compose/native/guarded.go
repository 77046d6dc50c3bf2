package native

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/compose"
)

// guarded is a broker that runs under a guard.
type guarded struct {
	origin brokers.Origin
	dir    string
	log    string // the path of the broker's output
	guard  *exec.Cmd
	pipe   io.WriteCloser
	died   chan struct{}
	last   bytes.Buffer // the guard's final output; complete when died is closed
	once   sync.Once
	err    error

	ready   compose.Readiness
	acting  sync.Mutex
	orders  int         // the number of orders sent
	answers chan string // the guard's answers, each prefixed with its order's number
}

// startGuarded starts a guard, which takes ownership of the folder. The caller must wait for
// readiness. On error, the folder is deleted.
func startGuarded(o *compose.Opener, product string, f *folder, spec guardSpec) (*guarded, error) {
	spec.Dir, spec.Kept = f.dir, o.KeptFile(product)
	p, err := startGuard(o, f, spec)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start the guard: %w", err), f.remove())
	}
	return p, nil
}

func startGuard(o *compose.Opener, f *folder, spec guardSpec) (*guarded, error) {
	g := exec.Command(o.Program[0], append(append([]string(nil), o.Program[1:]...), "guard")...) //nolint:noctx // the guard exits when its pipe closes
	g.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	g.ExtraFiles = []*os.File{f.lock.File()} // guardLock
	pipe, err := g.StdinPipe()
	if err != nil {
		return nil, err
	}
	p := &guarded{dir: spec.Dir, log: filepath.Join(spec.Dir, logFile), guard: g, pipe: pipe, died: make(chan struct{}), answers: make(chan string, maxAnswers)}
	out, err := g.StdoutPipe()
	if err != nil {
		return nil, err
	}
	g.Stderr = g.Stdout
	if err := g.Start(); err != nil {
		return nil, err
	}
	go func() { // ends with the guard, which Release waits for
		p.listen(out)
		g.Wait() //nolint:errcheck // the broker's log says why
		close(p.died)
	}()
	f.lock.Close() //nolint:errcheck // the guard now holds the lock
	b, err := json.Marshal(spec)
	if err == nil {
		_, err = pipe.Write(append(b, '\n'))
	}
	if err != nil {
		return nil, errors.Join(err, p.Release())
	}
	return p, nil
}

// maxAnswers limits the number of unread answers.
const maxAnswers = 16

// listen forwards the guard's answers and saves its other output.
func (p *guarded) listen(out io.Reader) {
	r := bufio.NewReader(out)
	for {
		line, err := r.ReadString('\n')
		if answer, ok := strings.CutPrefix(line, answerMark); ok {
			select {
			case p.answers <- strings.TrimSpace(answer):
			default: // the buffer is full of answers to abandoned orders
			}
		} else {
			p.last.WriteString(line)
		}
		if err != nil {
			return
		}
	}
}

func (p *guarded) awaitReady(ctx context.Context, bound time.Duration) (version string, err error) {
	return p.ready.Await(ctx, bound, p.died, p.Log)
}

// Act performs an action on the broker's process and waits for completion. A start is complete
// when the broker passes its readiness check.
func (p *guarded) Act(ctx context.Context, a brokers.Act) error {
	p.acting.Lock()
	defer p.acting.Unlock()
	if a == brokers.Restart {
		if err := p.order(ctx, brokers.Stop); err != nil {
			return err
		}
		return p.begin(ctx)
	}
	if a == brokers.Start {
		return p.begin(ctx)
	}
	return p.order(ctx, a)
}

func (p *guarded) begin(ctx context.Context) error {
	if err := p.order(ctx, brokers.Start); err != nil {
		return err
	}
	if _, err := p.awaitReady(ctx, compose.StartTimeout); err != nil {
		return fmt.Errorf("start the broker again: %w", err)
	}
	return nil
}

// order sends an order to the guard and waits for the answer.
func (p *guarded) order(ctx context.Context, a brokers.Act) error {
	p.orders++
	if _, err := fmt.Fprintf(p.pipe, "%s %d\n", a, p.orders); err != nil {
		return fmt.Errorf("%s the broker: %w", a, err)
	}
	for {
		select {
		case answer := <-p.answers:
			number, text, _ := strings.Cut(answer, " ")
			switch {
			case number != fmt.Sprint(p.orders): // the answer to an abandoned order
			case text != "done":
				return errors.New(text)
			default:
				return nil
			}
		case <-p.died:
			return fmt.Errorf("%s the broker: the process has exited: %s", a, brokers.LastWords(p.Log()))
		case <-ctx.Done():
			return fmt.Errorf("%s the broker: %w", a, ctx.Err())
		}
	}
}

// Origin describes the broker and its provider.
func (p *guarded) Origin() brokers.Origin { return p.origin }

// Died returns a channel that is closed when the broker or its guard exits.
func (p *guarded) Died() <-chan struct{} { return p.died }

// Log returns the tail of the broker's log, or the guard's copy once the folder is deleted.
func (p *guarded) Log() []byte {
	select {
	case <-p.died:
		return p.last.Bytes()
	default:
	}
	return tail(p.log)
}

// Record returns the data that identifies a kept broker.
func (p *guarded) Record() compose.Kept {
	return compose.Kept{Dir: filepath.Base(p.dir), PID: p.guard.Process.Pid}
}

// Keep leaves the broker running after this process exits.
func (p *guarded) Keep() error {
	_, err := io.WriteString(p.pipe, keepWord+"\n")
	if err = errors.Join(err, p.pipe.Close()); err != nil {
		return fmt.Errorf("keep the broker: %w", err)
	}
	return nil
}

// Release stops the broker and waits for the clean-up.
func (p *guarded) Release() error {
	p.once.Do(func() {
		err := p.pipe.Close()
		<-p.died
		if err != nil && !errors.Is(err, os.ErrClosed) {
			p.err = fmt.Errorf("stop the broker: %w", err)
		}
		// A killed guard leaves its folder behind.
		p.err = errors.Join(p.err, sweep(filepath.Dir(p.dir)))
	})
	return p.err
}

// tail returns the last compose.MaxLog bytes of a file.
func tail(path string) []byte {
	f, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer f.Close() //nolint:errcheck // read-only
	if st, err := f.Stat(); err == nil && st.Size() > compose.MaxLog {
		if _, err := f.Seek(-compose.MaxLog, io.SeekEnd); err != nil {
			return nil
		}
	}
	b, err := io.ReadAll(io.LimitReader(f, compose.MaxLog))
	if err != nil {
		return nil
	}
	return b
}

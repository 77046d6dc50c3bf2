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
	last   bytes.Buffer // what the guard said at the end; complete when died is closed
	once   sync.Once
	err    error

	ready   compose.Readiness
	acting  sync.Mutex
	orders  int         // given so far
	answers chan string // of the guard, each with the number of its order
}

// startGuarded starts a guard over commands, which gets the folder. The caller
// waits for readiness; on an error the folder is gone.
func startGuarded(o *compose.Opener, product string, f *folder, spec guardSpec) (*guarded, error) {
	spec.Dir, spec.Kept = f.dir, o.KeptFile(product)
	p, err := startGuard(o, f, spec)
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start the guard: %w", err), f.remove())
	}
	return p, nil
}

func startGuard(o *compose.Opener, f *folder, spec guardSpec) (*guarded, error) {
	g := exec.Command(o.Program[0], append(append([]string(nil), o.Program[1:]...), "guard")...) //nolint:noctx // it ends with its pipe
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
	f.lock.Close() //nolint:errcheck // nothing was written; the guard has it
	b, err := json.Marshal(spec)
	if err == nil {
		_, err = pipe.Write(append(b, '\n'))
	}
	if err != nil {
		return nil, errors.Join(err, p.Release())
	}
	return p, nil
}

// maxAnswers bounds the answers that nobody has read.
const maxAnswers = 16

// listen takes the guard's answers and keeps what else it says.
func (p *guarded) listen(out io.Reader) {
	r := bufio.NewReader(out)
	for {
		line, err := r.ReadString('\n')
		if answer, ok := strings.CutPrefix(line, answerMark); ok {
			select {
			case p.answers <- strings.TrimSpace(answer):
			default: // nobody has waited for so many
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

// Act does something to the broker's process and returns when it is done: for
// a start when a message goes through.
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

// order tells the guard and waits for its answer.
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
			case number != fmt.Sprint(p.orders): // of an order that was given up
			case text != "done":
				return errors.New(text)
			default:
				return nil
			}
		case <-p.died:
			return fmt.Errorf("%s the broker: it has ended: %s", a, brokers.LastWords(p.Log()))
		case <-ctx.Done():
			return fmt.Errorf("%s the broker: %w", a, ctx.Err())
		}
	}
}

// Origin says where the broker came from.
func (p *guarded) Origin() brokers.Origin { return p.origin }

// Died is closed when the broker or its guard has ended.
func (p *guarded) Died() <-chan struct{} { return p.died }

// Log is the broker's output. The guard has said it when the folder is gone.
func (p *guarded) Log() []byte {
	select {
	case <-p.died:
		return p.last.Bytes()
	default:
	}
	return tail(p.log)
}

// Record is what is remembered of a kept broker.
func (p *guarded) Record() compose.Kept {
	return compose.Kept{Dir: filepath.Base(p.dir), PID: p.guard.Process.Pid}
}

// Keep lets the broker go on when this process ends.
func (p *guarded) Keep() error {
	_, err := io.WriteString(p.pipe, keepWord+"\n")
	if err = errors.Join(err, p.pipe.Close()); err != nil {
		return fmt.Errorf("keep the broker: %w", err)
	}
	return nil
}

// Release ends the broker and returns when nothing of it is left.
func (p *guarded) Release() error {
	p.once.Do(func() {
		err := p.pipe.Close()
		<-p.died
		if err != nil && !errors.Is(err, os.ErrClosed) {
			p.err = fmt.Errorf("end the broker: %w", err)
		}
		// A guard that was killed has left its folder.
		p.err = errors.Join(p.err, sweep(filepath.Dir(p.dir)))
	})
	return p.err
}

// tail is the end of a log.
func tail(path string) []byte {
	f, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer f.Close() //nolint:errcheck // it is only read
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

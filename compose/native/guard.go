package native

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/internal/process"
)

// guardSpec is the guard's first line of standard input.
type guardSpec struct {
	Dir      string     `json:"dir"`      // the broker's folder, removed at the end
	Kept     string     `json:"kept"`     // the path of the kept record; deleting the record stops the broker
	Commands [][]string `json:"commands"` // started in order in a shared process group; the last command is the broker
	Env      []string   `json:"env"`
}

// Each line after the spec is an order. keepWord tells the guard to leave the broker running
// when standard input closes. Every other order is a brokers.Act, which the guard answers with
// a line that begins with answerMark.
const (
	keepWord   = "keep"
	answerMark = "\x01"
)

// logFile, in the broker's folder, receives the broker's output.
const logFile = "broker.log"

// guardLock is the descriptor of the lock that the guard inherits and holds until exit. The
// broker must not inherit the lock.
const guardLock = 3

// keptEvery is how often the guard checks that the kept record still exists.
const keptEvery = 100 * time.Millisecond

// Guard implements the hidden command that supervises a broker process, so that even a SIGKILL
// of mqlab leaves no broker behind. The guard starts the broker. It kills the broker's process
// group when mqlab's pipe closes without a keep order, when the kept record is deleted, on
// SIGTERM, or when the broker exits.
func Guard(in io.Reader, out io.Writer) error {
	syscall.CloseOnExec(guardLock)
	r := bufio.NewReader(in)
	line, err := r.ReadBytes('\n')
	if err != nil {
		return fmt.Errorf("guard: read the spec: %w", err)
	}
	var spec guardSpec
	if err := json.Unmarshal(line, &spec); err != nil {
		return fmt.Errorf("guard: read the spec: %w", err)
	}
	// Ctrl-C on a terminal is for mqlab, which then closes the pipe.
	signal.Ignore(syscall.SIGINT, syscall.SIGHUP, syscall.SIGPIPE)
	end := make(chan os.Signal, 1)
	signal.Notify(end, syscall.SIGTERM)
	orders := make(chan string)
	go func() { // ends with the pipe
		defer close(orders)
		for {
			line, err := r.ReadString('\n')
			if err != nil {
				return
			}
			orders <- strings.TrimSpace(line)
		}
	}()
	g := &guarding{spec: spec, out: out, orders: orders, end: end}
	err = g.act(brokers.Start)
	for err == nil && g.obey() {
	}
	if err = errors.Join(err, g.group.end(), remove(spec.Dir)); err == nil {
		err = os.Remove(spec.Dir + lockSuffix)
	}
	return err
}

// guarding is the state of a running guard.
type guarding struct {
	spec  guardSpec
	out   io.Writer
	group *processGroup // nil while a lab has stopped the broker
	died  <-chan struct{}
	keep  bool
	over  bool // shutdown was requested during an order

	orders <-chan string
	end    <-chan os.Signal
	later  []string // orders queued during the current order
}

// obey handles the next event and reports whether the guard should continue.
func (g *guarding) obey() bool {
	if len(g.later) > 0 {
		order := g.later[0]
		g.later = g.later[1:]
		return g.take(order)
	}
	select {
	case <-g.end:
		return false
	case <-g.died:
		// Send mqlab the tail of the log before the folder is deleted.
		g.out.Write(tail(filepath.Join(g.spec.Dir, logFile))) //nolint:errcheck // mqlab may have exited
		return false
	case order, open := <-g.orders:
		switch {
		case !open && !g.keep:
			return false
		case !open:
			g.awaitForgotten()
			return false
		}
		return g.take(order)
	}
}

// awaitForgotten waits until the kept record is deleted or replaced, the broker exits, or
// SIGTERM arrives.
func (g *guarding) awaitForgotten() {
	record, err := os.Open(g.spec.Kept)
	if err != nil {
		return
	}
	defer record.Close() //nolint:errcheck // held open only to prevent reuse of the inode
	own, err := record.Stat()
	if err != nil {
		return
	}
	for {
		select {
		case <-g.end:
			return
		case <-g.died:
			return
		case <-time.After(keptEvery):
		}
		now, err := os.Stat(g.spec.Kept)
		replaced := err == nil && !os.SameFile(own, now)
		if errors.Is(err, fs.ErrNotExist) || replaced {
			return
		}
	}
}

// take executes an order, "ACT NUMBER". The answer repeats the number, because mqlab may have
// timed out and sent another order.
func (g *guarding) take(order string) bool {
	if order == keepWord {
		g.keep = true
		return true
	}
	act, number, _ := strings.Cut(order, " ")
	answer := "done"
	if err := g.act(brokers.Act(act)); err != nil {
		answer = err.Error()
	}
	fmt.Fprintf(g.out, "%s%s %s\n", answerMark, number, strings.ReplaceAll(answer, "\n", "; ")) //nolint:errcheck // mqlab may have exited
	return !g.over
}

// stopped waits for the broker's graceful shutdown, but returns early if the guard must exit.
func (g *guarding) stopped() error {
	late := time.After(compose.StopTimeout)
	for {
		select {
		case <-g.died:
			return nil
		case <-late:
			return fmt.Errorf("stop the broker: the process was still running %s after SIGTERM and was killed", compose.StopTimeout)
		case <-g.end:
			g.over = true
			return nil
		case order, open := <-g.orders:
			if !open {
				g.over = true
				return nil
			}
			g.later = append(g.later, order)
		}
	}
}

// act performs an action on the broker. A requested exit does not count as a crash.
func (g *guarding) act(a brokers.Act) (err error) {
	if down := g.group == nil; down != (a == brokers.Start) {
		return fmt.Errorf("%s the broker: the process is %s", a, map[bool]string{true: "not running", false: "already running"}[down])
	}
	switch a {
	case brokers.Start:
		g.group, g.died, err = g.spec.start()
		return err
	case brokers.Pause:
		return g.group.freeze(syscall.SIGSTOP, true)
	case brokers.Resume:
		return g.group.freeze(syscall.SIGCONT, false)
	case brokers.Stop:
		// A paused broker handles SIGTERM only after SIGCONT.
		err = errors.Join(g.group.signal(syscall.SIGTERM), g.group.signal(syscall.SIGCONT), g.stopped())
	case brokers.Kill:
	default:
		return fmt.Errorf("the guard does not support the action %q", a)
	}
	err = errors.Join(err, g.group.end())
	g.group, g.died = nil, nil
	return err
}

// processGroup holds the processes that the guard started.
type processGroup struct {
	id     int
	broker int // the broker's pid
	waits  sync.WaitGroup
}

func (s guardSpec) start() (*processGroup, <-chan struct{}, error) {
	g, died := &processGroup{}, make(chan struct{})
	log, err := os.OpenFile(filepath.Join(s.Dir, logFile), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return g, died, fmt.Errorf("guard: open the broker's log: %w", err)
	}
	defer log.Close() //nolint:errcheck // the children have their own descriptors
	for i, argv := range s.Commands {
		c := exec.Command(argv[0], argv[1:]...) //nolint:noctx // killed with its process group
		c.Env, c.Dir, c.Stdout, c.Stderr = s.Env, s.Dir, log, log
		c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pgid: g.id}
		wait, err := process.Start(c)
		if err != nil {
			return g, died, fmt.Errorf("guard: start %s: %w", argv[0], err)
		}
		if g.id == 0 {
			g.id = c.Process.Pid
		}
		g.broker = c.Process.Pid
		last := i == len(s.Commands)-1
		g.waits.Go(func() {
			wait() //nolint:errcheck // the broker's log has the reason
			if last {
				close(died)
			}
		})
	}
	return g, died, nil
}

// freezeTimeout limits a pause, which must wait for the broker's pending disk writes.
const freezeTimeout = 10 * time.Second

// freeze stops or resumes the group and waits until the broker's state has changed.
func (g *processGroup) freeze(s syscall.Signal, stopped bool) error {
	if err := g.signal(s); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), freezeTimeout)
	defer cancel()
	return process.AwaitStopped(ctx, g.broker, stopped)
}

// end kills the whole group and waits for the guard's direct children.
func (g *processGroup) end() error {
	if g == nil || g.id == 0 {
		return nil
	}
	err := g.signal(syscall.SIGKILL)
	g.waits.Wait()
	return err
}

func (g *processGroup) signal(s syscall.Signal) error {
	if err := syscall.Kill(-g.id, s); err != nil && !errors.Is(err, syscall.ESRCH) {
		return fmt.Errorf("guard: send %s to the broker: %w", s, err)
	}
	return nil
}

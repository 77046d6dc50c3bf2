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
	"github.com/mqlab/mqlab/brokers/process"
	"github.com/mqlab/mqlab/compose"
)

// guardSpec is the guard's first line of standard input.
type guardSpec struct {
	Dir      string     `json:"dir"`      // the broker's folder, removed at the end
	Kept     string     `json:"kept"`     // its record if it is kept, which ends with the record
	Commands [][]string `json:"commands"` // started in order in one process group; the last one is the broker
	Env      []string   `json:"env"`
}

// keepWord, as a line of its own after the first, makes the guard keep its
// broker when standard input ends. The other orders are brokers.Act; the guard
// answers each with a line that begins with answerMark.
const (
	keepWord   = "keep"
	answerMark = "\x01"
)

// logFile, in the broker's folder, is its output.
const logFile = "broker.log"

// guardLock is the descriptor of the lock that the guard inherits, and holds as
// long as it lives; its broker must not.
const guardLock = 3

// keptEvery is how often a guard looks for the record of its kept broker.
const keptEvery = 100 * time.Millisecond

// Guard is the hidden command between mqlab and a broker process: it starts the
// broker and ends it, with everything in its process group, when mqlab's end of
// the pipe closes before it was told to keep the broker, when the record of a
// kept one is gone, when SIGTERM comes, or when the broker itself ends. It works
// whatever way mqlab ends in, SIGKILL included.
func Guard(in io.Reader, out io.Writer) error {
	syscall.CloseOnExec(guardLock)
	r := bufio.NewReader(in)
	line, err := r.ReadBytes('\n')
	if err != nil {
		return fmt.Errorf("guard: read what to guard: %w", err)
	}
	var spec guardSpec
	if err := json.Unmarshal(line, &spec); err != nil {
		return fmt.Errorf("guard: read what to guard: %w", err)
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

// guarding is a guard at work.
type guarding struct {
	spec  guardSpec
	out   io.Writer
	group *processGroup // nil while the broker is down on order
	died  <-chan struct{}
	keep  bool
	over  bool // the end came while an order was carried out

	orders <-chan string
	end    <-chan os.Signal
	later  []string // orders that came while another one was carried out
}

// obey waits for one thing to happen and reports whether to go on.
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
		// The folder goes, so the reader of this pipe gets the end of the log.
		g.out.Write(tail(filepath.Join(g.spec.Dir, logFile))) //nolint:errcheck // a reader that is gone needs no reason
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

// awaitForgotten returns when the record of the kept broker is gone, or another
// broker's, or when there is no broker to keep any more.
func (g *guarding) awaitForgotten() {
	record, err := os.Open(g.spec.Kept)
	if err != nil {
		return
	}
	defer record.Close() //nolint:errcheck // it is open so that no other file gets its number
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
		if errors.Is(err, fs.ErrNotExist) || err == nil && !os.SameFile(own, now) {
			return
		}
	}
}

// take carries out one order, "ACT NUMBER", and answers it by its number: who
// gave it may have stopped waiting and given another one.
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
	fmt.Fprintf(g.out, "%s%s %s\n", answerMark, number, strings.ReplaceAll(answer, "\n", "; ")) //nolint:errcheck // a reader that is gone needs no answer
	return !g.over
}

// stopped waits for an orderly end. The end of the guard's own time is not put
// off by it.
func (g *guarding) stopped() error {
	late := time.After(compose.StopTimeout)
	for {
		select {
		case <-g.died:
			return nil
		case <-late:
			return fmt.Errorf("stop the broker: it went on for %s after SIGTERM and was killed", compose.StopTimeout)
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

// act does one thing to the broker. What ends it on order is not its death.
func (g *guarding) act(a brokers.Act) (err error) {
	if down := g.group == nil; down != (a == brokers.Start) {
		return fmt.Errorf("%s the broker: it %s", a, map[bool]string{true: "is down", false: "runs"}[down])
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
		// A paused broker takes SIGTERM only when it goes on.
		err = errors.Join(g.group.signal(syscall.SIGTERM), g.group.signal(syscall.SIGCONT), g.stopped())
	case brokers.Kill:
	default:
		return fmt.Errorf("the guard knows no order %q", a)
	}
	err = errors.Join(err, g.group.end())
	g.group, g.died = nil, nil
	return err
}

// processGroup is what the guard has started.
type processGroup struct {
	id     int
	broker int // its pid
	waits  sync.WaitGroup
}

func (s guardSpec) start() (*processGroup, <-chan struct{}, error) {
	g, died := &processGroup{}, make(chan struct{})
	log, err := os.OpenFile(filepath.Join(s.Dir, logFile), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return g, died, fmt.Errorf("guard: open the broker's log: %w", err)
	}
	defer log.Close() //nolint:errcheck // the children have their own
	for i, argv := range s.Commands {
		c := exec.Command(argv[0], argv[1:]...) //nolint:noctx // it is ended with its group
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
			wait() //nolint:errcheck // how the broker ended stands in its log
			if last {
				close(died)
			}
		})
	}
	return g, died, nil
}

// freezeTimeout bounds what takes as long as the broker's longest write to disk.
const freezeTimeout = 10 * time.Second

// freeze stops or resumes the group and returns when that is true of the broker.
func (g *processGroup) freeze(s syscall.Signal, stopped bool) error {
	if err := g.signal(s); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), freezeTimeout)
	defer cancel()
	return process.AwaitStopped(ctx, g.broker, stopped)
}

// end kills the whole group and waits for what the guard itself has started.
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

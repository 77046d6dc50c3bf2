package role

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/brokers/process"
	"github.com/mqlab/mqlab/cmd/mqlab/consumertest/launch"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs"
)

const (
	// subscribeTimeout bounds the start of a program, until it has subscribed. A Kafka
	// group waits up to a minute for a member that died while it joined.
	subscribeTimeout = 70 * time.Second
	// buryTimeout bounds the goodbye for a program that has ended: the group would wait
	// for it much longer.
	buryTimeout = 20 * time.Second
	// graceTimeout is what a program gets after SIGTERM, as from a container engine.
	graceTimeout = 10 * time.Second
	// lastWords is longer than a program needs to die of a signal that it does not handle.
	lastWords = 500 * time.Millisecond
	// elsewhere is how long a program may take from one subscription to the next.
	elsewhere = 5 * time.Second
	// mostEnds bounds how often a program is started again that has lost its broker.
	mostEnds = 10
	// restTime is longer than a producer needs from one message to the next, unless
	// it is slow; then an acknowledgement shows between two of them.
	restTime = 20 * time.Millisecond
	// takenTimeout bounds the wait for a broker to take an acknowledgement.
	takenTimeout = 5 * time.Second
)

// What a program did instead of subscribing.
var (
	errSilent     = errors.New("nothing to test: the command has not subscribed to anything")
	errEndedEarly = errors.New("nothing to test: the command ended before it had subscribed")
)

// foreign runs a consumer of somebody else's behind a proxy, which is its gate.
type foreign struct {
	*role
	proxy     *launch.Launcher
	door      *gate.Server             // for checkpoints that only the program knows
	finder    func(moment.Moment) bool // of a halt before a moment
	finding   sync.Mutex
	slowed    sync.Map      // files whose first change was delayed
	finishing atomic.Bool   // the program was told to end
	failed    chan error    // something without which the run proves nothing
	ready     chan struct{} // closed when the program has subscribed
	once      sync.Once
	striking  sync.Mutex                    // held by who ends the program
	armed     atomic.Pointer[labs.Envelope] // the message in hand when the program is to end at a write of its own
	writes    atomic.Int64                  // what it has changed since the first delivery; below 0: nobody can tell
	acks      atomic.Int64                  // how often it has acknowledged
	end       atomic.Pointer[string]        // how the program has ended; nil while it runs
	others    atomic.Int64                  // deliveries of messages that are not the run's
	again     atomic.Bool                   // a message came again
	held      atomic.Bool                   // it was kept waiting with a message in hand: another instance may have done it
	received  atomic.Int64                  // deliveries of the run's messages
}

// command ends the program when the runner asks for the end, and itself when the
// program has ended.
func (r *role) command(ctx context.Context) error {
	protocol := r.o.Protocol(r.lab.Product)
	if protocol == nil {
		return fmt.Errorf("%w: no proxy speaks the protocol of %s, so a command cannot consume from it", brokers.ErrRefused, r.lab.Product)
	}
	c := &foreign{role: r, failed: make(chan error, 1), ready: make(chan struct{})}
	err := launch.CheckCommand(c.step.Command)
	if err == nil {
		c.proxy, err = launch.OpenFor(ctx, c.step.Command, *protocol, c.o.Address.URL(), c, c.step.Env)
	}
	if err != nil {
		return err
	}
	defer c.proxy.Close()
	if err := c.proxy.Untraced; err != nil {
		if needsTracing(c.step.Halt) {
			return fmt.Errorf("halt at a write of the command: %w", err)
		}
		c.writes.Store(-1)
	}
	door, err := gate.Listen(ctx)
	if err != nil {
		return err
	}
	defer door.Close() //nolint:errcheck // the program has ended
	c.door = door
	over, err := c.start(ctx, strings.Join(c.proxy.Environment.Replaced, ","))
	if err != nil {
		return err
	}
	err = c.watch(ctx, over)
	r.killProgram()
	c.proxy.Close() // nothing follows the last line
	c.bury()
	if err == nil {
		c.log.line("done", labs.Pair{Key: c.dest.Kind(), Value: c.dest.Name()}, number("received", c.received.Load()), number("writes", c.writes.Load()),
			number("others", c.others.Load()))
	}
	return err
}

// bury lets the broker forget the program, which has ended.
func (c *foreign) bury() {
	ctx, cancel := context.WithTimeout(context.Background(), buryTimeout)
	defer cancel()
	done, err := c.proxy.Bury(ctx)
	if err != nil {
		c.log.line("buried", labs.Pair{Key: "error", Value: err.Error()})
	} else if done != "" {
		c.log.line("buried", labs.Pair{Key: "done", Value: done})
	}
}

// start starts the program in a process group of its own.
func (c *foreign) start(ctx context.Context, replaced string) (ended func() error, err error) {
	p, err := c.proxy.Start(ctx, c.traced(launch.Options{Command: c.step.Command, Env: append(c.welcome(ctx), c.mark()), Output: c.o.Err}))
	if err != nil {
		return nil, err
	}
	c.end.Store(nil)
	c.program.Store(int64(p.PID()))
	c.log.line("started", number("pid", int64(p.PID())), number("port", int64(c.proxy.Port())), labs.Pair{Key: "replaced", Value: replaced})
	return func() error {
		<-p.MainDone()
		how := launch.Ending(p)
		c.end.Store(&how)
		if err := p.Refused(); err != nil {
			c.Refused(err)
		}
		if code, signal := p.Exit(); code != 0 || signal != 0 {
			return errors.New(how)
		}
		return nil
	}, nil
}

// welcome lets the program come to the gate itself if the scenario names a checkpoint
// that no proxy can see, and returns the environment that leads there.
func (c *foreign) welcome(ctx context.Context) []string {
	own := slices.DeleteFunc(c.lab.Scenario.Stops(c.step), func(cp gate.Checkpoint) bool {
		return cp == gate.AfterDelivery || cp == gate.BeforeAck || cp == gate.AfterAck
	})
	if len(own) == 0 {
		return nil
	}
	g := &gate.Guest{Stop: own, Gone: func() {}}
	g.Came = func(a gate.Arrival) {
		go func() { // ends with the decision; its threads come one by one
			if e, ours := c.which(&wire.Delivery{ID: a.Message, Body: []byte(a.Message + " " + a.Key)}); ours {
				c.stop(ctx, a.Checkpoint, e) //nolint:errcheck // the end of the role, which ends the program
			}
			g.Decide(a.N, gate.Pass) //nolint:errcheck // the program may be gone
		}()
	}
	return c.door.Expect(g)
}

// mark is an entry in the program's environment, which whoever it starts inherits.
func (r *role) mark() string { return labs.EnvRun + "=" + r.o.Run + "/" + r.step.Name }

// family lists the program's processes, also those that have left its group.
func (r *role) family() []int {
	pid := int(r.program.Load())
	all := process.Marked(r.mark())
	if pid != 0 && !slices.Contains(all, pid) {
		all = append(all, pid)
	}
	return all
}

// killProgram ends the program with all its children.
func (r *role) killProgram() {
	if r.program.Load() != 0 {
		r.signalProgram(syscall.SIGKILL)
		process.EndMarked(r.mark())
	}
}

// signalProgram reaches the group first, for which it takes no search.
func (r *role) signalProgram(s syscall.Signal) {
	pid := int(r.program.Load())
	if pid == 0 {
		return
	}
	syscall.Kill(-pid, s) //nolint:errcheck // it may have ended
	for _, p := range r.family() {
		if group, err := syscall.Getpgid(p); err == nil && group != pid {
			syscall.Kill(p, s) //nolint:errcheck // as above
		}
	}
}

// watch waits for the end of the program, or the word to end it.
func (c *foreign) watch(ctx context.Context, ended func() error) error {
	over := make(chan error, 1)
	go func() { over <- ended() }() // ends with the program
	slow := time.NewTimer(c.patience())
	defer slow.Stop()
	signals, unwatch := stopSignals()
	defer unwatch()
	ready, running, ends := c.ready, over, 0
	for {
		select {
		case <-ready:
			ready = nil
			slow.Stop()
		case <-slow.C:
			return fmt.Errorf("%w within %s", errSilent, c.patience())
		case err := <-c.failed:
			return err
		case err := <-running:
			ends++
			again, why := c.ended(err, ends)
			if why != nil {
				return why
			}
			if !again {
				over <- err
				running = nil
				continue
			}
			c.bury()
			next, err := c.start(ctx, "")
			if err != nil {
				return err
			}
			go func() { over <- next() }() // as above
		case <-c.gate.Finishing():
			return c.finish(ctx, over)
		case <-signals:
			c.log.line("stopping", labs.Pair{Key: c.dest.Kind(), Value: c.dest.Name()})
			return c.finish(ctx, over)
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// ended decides after the so many-th end of the program whether it is started again, as
// any platform does; without a reason why not, another instance goes on.
func (c *foreign) ended(err error, times int) (again bool, why error) {
	c.undisputed()
	if e := c.armed.Load(); e != nil && strings.HasPrefix(how(err), "signal: ") {
		c.die(*e)
	}
	select {
	case why := <-c.failed:
		return false, why
	default:
	}
	c.log.line("ended", labs.Pair{Key: "exit", Value: how(err)})
	select {
	case <-c.ready:
	default:
		if c.proxy.Guess() || err != nil && times == 1 { // a busy broker can refuse the first time
			return true, nil
		}
		return false, fmt.Errorf("%w: %s", errEndedEarly, how(err))
	}
	if c.held.Load() && c.step.Freeze != nil {
		return false, nil
	}
	if !c.loses() || times > mostEnds {
		return false, fmt.Errorf("the command ended by itself: %s", how(err))
	}
	return true, nil
}

// loses reports whether the plan takes the program's connections away, of which it
// may end: then it is started again.
func (c *foreign) loses() bool {
	return c.step.Halt != nil && c.step.Halt.How == labs.HowCut || c.lab.Scenario.OwnBroker()
}

func how(err error) string {
	if err == nil {
		return "exit status 0"
	}
	return err.Error()
}

// patience is what the program gets to subscribe; a run that ends before could not say
// what it waited for.
func (c *foreign) patience() time.Duration {
	return min(subscribeTimeout, cmp.Or(c.lab.Scenario.Timeout.Std(), labs.DefaultTimeout)*2/3)
}

// undisputed returns if nobody is about to end the program: who does says so, and the
// role with it.
func (c *foreign) undisputed() {
	c.striking.Lock()
	defer c.striking.Unlock()
}

// finish ends the program in order when its work is done.
func (c *foreign) finish(ctx context.Context, over <-chan error) error {
	if c.again.Load() || c.received.Load() == 0 { // after a death it may have work of its own to take up
		select {
		case <-c.ready:
		case <-time.After(c.patience()):
		case <-ctx.Done():
		}
	}
	doubt := 0
	if c.held.Load() {
		doubt = 10
	} else if c.again.Load() {
		doubt = 1
	}
	if err := c.settled(ctx, doubt); err != nil {
		return err
	}
	c.finishing.Store(true)
	c.armed.Store(nil) // this is not the signal that was planned
	c.signalProgram(syscall.SIGTERM)
	c.signalProgram(syscall.SIGCONT)
	select {
	case <-over: //nolint:errcheck // it ended as it was told, whatever it says
	case <-time.After(graceTimeout):
		c.killProgram()
		<-over //nolint:errcheck // as above
		c.log.line("ended", labs.Pair{Key: "exit", Value: fmt.Sprintf("killed: SIGTERM did not end it within %s", graceTimeout)})
	}
	c.undisputed()
	return nil
}

package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/observe/launch"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/scenario"
)

const (
	// subscribeTimeout limits the time from a program's start to its subscription. A Kafka group
	// waits up to a minute for a member that died while joining.
	subscribeTimeout = 70 * time.Second
	// leaveTimeout limits the request that removes a dead program from its group. Without the
	// request, the group would wait much longer.
	leaveTimeout = 20 * time.Second
	// graceTimeout is the grace period after SIGTERM, as in a container engine.
	graceTimeout = 10 * time.Second
	// signalDelay is longer than a program needs to die of an unhandled signal.
	signalDelay = 500 * time.Millisecond
	// subscriptionGap is the longest expected time between two subscriptions of a program.
	subscriptionGap = 5 * time.Second
	// maxRestarts limits the restarts of a program that has lost its broker.
	maxRestarts = 10
	// restTime is longer than the usual gap between a producer's messages. With a slower producer,
	// an acknowledgement is visible within the gap.
	restTime = 20 * time.Millisecond
	// takenTimeout limits the wait for the broker to apply an acknowledgement.
	takenTimeout = 5 * time.Second
)

// Errors for a program that never subscribed.
var (
	ErrSilent     = errors.New("nothing to test: the command has not subscribed to anything")
	ErrEndedEarly = errors.New("nothing to test: the command ended before it had subscribed")
)

// consumer runs an external consumer program behind a proxy, which provides the checkpoints.
type consumer struct {
	*Role
	proxy       *launch.Launcher
	programGate *gate.Server             // serves the checkpoints that the program reports itself
	finder      func(moment.Moment) bool // matches the moment named by halt.before
	finding     sync.Mutex
	slowed      sync.Map      // files whose first change was delayed
	finishing   atomic.Bool   // the program was asked to exit
	failed      chan error    // receives an error that invalidates the run
	ready       chan struct{} // closed when the program has subscribed
	once        sync.Once
	striking    sync.Mutex                        // held by the goroutine that kills the program
	armed       atomic.Pointer[scenario.Envelope] // the current message, once a halt at a write or moment is armed
	writes      atomic.Int64                      // writes since the first delivery; negative without tracing
	acks        atomic.Int64                      // acknowledgements forwarded to the broker
	end         atomic.Pointer[string]            // the program's exit status; nil while running
	others      atomic.Int64                      // deliveries of messages from outside this run
	again       atomic.Bool                       // a message may have been redelivered
	held        atomic.Bool                       // the program was paused on a message, which another instance may have handled
	received    atomic.Int64                      // deliveries of the run's messages
}

// Consume runs the step's program until the runner asks the role to finish or the program
// exits for good.
func (r *Role) Consume(ctx context.Context) error {
	protocol := r.Protocol(r.Lab.Product)
	if protocol == nil {
		return fmt.Errorf("%w: no proxy speaks the protocol of %s, so a command cannot consume from it", brokers.ErrRefused, r.Lab.Product)
	}
	c := &consumer{Role: r, failed: make(chan error, 1), ready: make(chan struct{})}
	err := launch.CheckCommand(c.Step.Command)
	if err == nil {
		c.proxy, err = launch.OpenFor(ctx, c.Step.Command, *protocol, c.Address.URL(), c, c.Step.Env)
	}
	if err != nil {
		return err
	}
	defer c.proxy.Close()
	if err := c.proxy.Untraced; err != nil {
		if needsTracing(c.Step.Halt) {
			return fmt.Errorf("halt at a write of the command: %w", err)
		}
		c.writes.Store(-1)
	}
	programGate, err := gate.Listen(ctx)
	if err != nil {
		return err
	}
	defer programGate.Close() //nolint:errcheck // the program has ended
	c.programGate = programGate
	over, err := c.start(ctx, strings.Join(c.proxy.Environment.Replaced, ","))
	if err != nil {
		return err
	}
	err = c.watch(ctx, over)
	r.Kill()
	c.proxy.Close() // the proxy must not log after the done line
	c.leaveGroup()
	if err == nil {
		c.Log("done", scenario.Pair{Key: c.Destination.Kind(), Value: c.Destination.Name()}, number("received", c.received.Load()), number("writes", c.writes.Load()),
			number("others", c.others.Load()))
	}
	return err
}

// leaveGroup removes the dead program from its consumer group.
func (c *consumer) leaveGroup() {
	ctx, cancel := context.WithTimeout(context.Background(), leaveTimeout)
	defer cancel()
	done, err := c.proxy.Bury(ctx)
	if err != nil {
		c.Log("buried", scenario.Pair{Key: "error", Value: err.Error()})
	} else if done != "" {
		c.Log("buried", scenario.Pair{Key: "done", Value: done})
	}
}

// start starts the program in a process group of its own.
func (c *consumer) start(ctx context.Context, replaced string) (ended func() error, err error) {
	p, err := c.proxy.Start(ctx, c.traced(launch.Options{Command: c.Step.Command, Env: append(c.gateEnv(ctx), c.mark()), Output: c.Err}))
	if err != nil {
		return nil, err
	}
	c.end.Store(nil)
	c.group.Store(int64(p.PID()))
	c.Log("started", number("pid", int64(p.PID())), number("port", int64(c.proxy.Port())), scenario.Pair{Key: "replaced", Value: replaced})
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

// gateEnv returns the environment that connects the program to the gate. The result is nil
// unless the scenario uses a checkpoint that the proxy cannot observe.
func (c *consumer) gateEnv(ctx context.Context) []string {
	own := slices.DeleteFunc(c.Lab.Scenario.Stops(c.Step), func(cp gate.Checkpoint) bool {
		return cp == gate.AfterDelivery || cp == gate.BeforeAck || cp == gate.AfterAck
	})
	if len(own) == 0 {
		return nil
	}
	g := &gate.Guest{Stop: own, Gone: func() {}}
	g.Came = func(a gate.Arrival) {
		go func() { // exits after the decision; each thread of the program arrives separately
			if e, ours := c.identify(&wire.Delivery{ID: a.Message, Body: []byte(a.Message + " " + a.Key)}); ours {
				c.stop(ctx, a.Checkpoint, e) //nolint:errcheck // an error means that the role is ending, which kills the program
			}
			g.Decide(a.N, gate.Pass) //nolint:errcheck // the program may be gone
		}()
	}
	return c.programGate.Expect(g)
}

// watch supervises the program until an error occurs or the role is asked to finish. On an empty destination, that
// request may come before the program has subscribed or failed to, so watch waits for that too. After a fault, the
// program may have unfinished work to resume.
func (c *consumer) watch(ctx context.Context, ended func() error) error {
	over := make(chan error, 1)
	go func() { over <- ended() }() // ends with the program
	slow := time.NewTimer(c.patience())
	defer slow.Stop()
	signals := make(chan os.Signal, 1)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT)
	defer signal.Stop(signals)
	ready, finishing, running, ends := c.ready, c.Gate.Finishing(), over, 0
	for ready != nil || finishing != nil {
		select {
		case <-ready:
			ready = nil
			slow.Stop()
		case <-slow.C:
			if finishing != nil {
				return fmt.Errorf("%w within %s", ErrSilent, c.patience())
			}
			ready = nil // no message waits for the program
		case err := <-c.failed:
			return err
		case err := <-running:
			ends++
			again, why := c.shouldRestart(err, ends)
			if why != nil {
				return why
			}
			if !again {
				over <- err
				running = nil
				continue
			}
			c.leaveGroup()
			next, err := c.start(ctx, "")
			if err != nil {
				return err
			}
			go func() { over <- next() }() // as above
		case <-finishing:
			finishing = nil
		case <-signals:
			c.Log("stopping", scenario.Pair{Key: c.Destination.Kind(), Value: c.Destination.Name()})
			finishing = nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return c.finish(ctx, over)
}

// shouldRestart decides whether to restart the program after its n-th exit, as a supervisor
// would. The result false, nil means that another instance takes over.
func (c *consumer) shouldRestart(err error, n int) (again bool, why error) {
	c.awaitStrike()
	if e := c.armed.Load(); e != nil && strings.HasPrefix(exitStatus(err), "signal: ") {
		c.die(*e)
	}
	select {
	case why := <-c.failed:
		return false, why
	default:
	}
	c.Log("ended", scenario.Pair{Key: "exit", Value: exitStatus(err)})
	select {
	case <-c.ready:
	default:
		firstFailure := err != nil && n == 1 // a busy broker can refuse the first connection
		if c.proxy.Guess() || firstFailure {
			return true, nil
		}
		return false, fmt.Errorf("%w: %s", ErrEndedEarly, exitStatus(err))
	}
	if c.held.Load() && c.Step.Freeze != nil {
		return false, nil
	}
	if !c.disconnects() || n > maxRestarts {
		return false, fmt.Errorf("the command ended by itself: %s", exitStatus(err))
	}
	return true, nil
}

// disconnects reports whether the scenario breaks the program's connections. A program that
// exits in such a scenario is restarted.
func (c *consumer) disconnects() bool {
	return c.Step.Halt != nil && c.Step.Halt.How == scenario.HowCut || c.Lab.Scenario.OwnBroker()
}

func exitStatus(err error) string {
	if err == nil {
		return "exit status 0"
	}
	return err.Error()
}

// patience returns the time limit for subscribing. The limit is below the run's timeout, so
// that the error can name the cause.
func (c *consumer) patience() time.Duration {
	return min(subscribeTimeout, cmp.Or(c.Lab.Scenario.Timeout.Std(), scenario.DefaultTimeout)*2/3)
}

// awaitStrike blocks while another goroutine is killing the program. That goroutine logs the
// crash and exits the role.
func (c *consumer) awaitStrike() {
	c.striking.Lock()
	defer c.striking.Unlock()
}

// finish waits for the program's work to settle, then stops the program gracefully.
func (c *consumer) finish(ctx context.Context, over <-chan error) error {
	doubt := 0
	if c.held.Load() {
		doubt = 10
	} else if c.again.Load() {
		doubt = 1
	}
	if err := c.awaitStable(ctx, doubt); err != nil {
		return err
	}
	c.finishing.Store(true)
	c.armed.Store(nil) // the following signal is not the planned fault
	c.signalProgram(syscall.SIGTERM)
	c.signalProgram(syscall.SIGCONT)
	select {
	case <-over: //nolint:errcheck // any exit status is fine after SIGTERM
	case <-time.After(graceTimeout):
		c.Kill()
		<-over //nolint:errcheck // as above
		c.Log("ended", scenario.Pair{Key: "exit", Value: fmt.Sprintf("killed: SIGTERM did not end it within %s", graceTimeout)})
	}
	c.awaitStrike()
	return nil
}

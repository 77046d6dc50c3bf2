package explore

import (
	"context"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
	"github.com/mqlab/mqlab/gate/wire"
	"github.com/mqlab/mqlab/labs/explore/ledger"
	"github.com/mqlab/mqlab/labs/explore/timing"
	"github.com/mqlab/mqlab/labs/history"
)

// supervisor starts and stops the instances of the program, as its platform would.
type supervisor struct {
	*shared
	command   []string
	open      func(context.Context, wire.Watcher) (Launcher, error)
	launcher  Launcher
	safeguard *safeguard
	program   *ledger.Instance // the latest instance
	other     *ledger.Instance // an earlier instance that a fault keeps running; mostly nil
	relay     []string         // the servers whose connections lead through mqlab, for the next start
	stacks    *launch.Stacks   // for the next start; nil until the verdict stands
	accepted  int              // connections to the proxy before the latest start
	exits     int              // how often an instance has ended by itself
	lastEnd   string           // the last line and exit status of the latest instance that ended by itself
}

// connect prepares the source and opens the proxy.
func (s *supervisor) connect(ctx context.Context) error {
	if err := launch.CheckCommand(s.command); err != nil {
		return history.Obstacle{Err: err}
	}
	if err := s.source.Prepare(ctx); err != nil {
		return err
	}
	return ledger.Read(s.ledger, func(r *ledger.Records) error { // a connection can arrive at once
		launcher, err := s.open(ctx, s.ledger.Watcher(nil))
		if err != nil {
			return history.Obstacle{Err: err}
		}
		s.launcher, r.Proxy = launcher, launcher
		if err := launcher.Tracing(); err != nil {
			s.profile.Process.Untraced = err.Error()
		}
		return nil
	})
}

// start starts an instance and does not wait for its subscription.
func (s *supervisor) start(ctx context.Context) error {
	if err := s.contact().Forbidden; err != nil {
		return history.Obstacle{Err: err}
	}
	i := &ledger.Instance{Relayed: s.relay != nil, Stacks: s.stacks}
	w := s.ledger.Watcher(i)
	options := launch.Options{
		Command:  s.command,
		Output:   w,
		Watcher:  w,
		Relay:    s.relay,
		Away:     w.Away,
		Stacks:   s.stacks,
		Listen:   w.Listening,
		Answered: w.Answered,
		Reading:  w.Reading,
		Change:   func(m moment.Moment, data []byte) { w.Changed(ctx, m, data) },
	}
	if err := s.mode.equip(ctx, s, &options, w); err != nil {
		return err
	}
	err := ledger.Read(s.ledger, func(r *ledger.Records) (err error) { // the instance's first moment waits for the lock
		s.accepted = s.launcher.Accepted()
		if i.Process, err = s.launcher.Start(ctx, options); err != nil {
			return history.Obstacle{Err: err}
		}
		s.program = i
		r.Started(i)
		r.Note(i, "started", "pid", strconv.Itoa(i.Process.PID()), "port", strconv.Itoa(s.launcher.Port()))
		return nil
	})
	if err == nil && !s.profile.Traced() { // each request waits for its port instead
		w.Listening(0, 0)
	}
	return err
}

// stop ends the program in order. The next wait starts the program again.
func (s *supervisor) stop(ctx context.Context) error {
	s.terminate(ctx, s.program)
	return s.reap(ctx)
}

func (s *supervisor) terminate(ctx context.Context, i *ledger.Instance) {
	if !i.Ended() {
		s.ledger.With(func(*ledger.Records) { i.Retiring = true })
		i.Process.Signal(s.ledger.StopSignal, true)
		s.finish(ctx, i, s.plannedGrace())
	}
}

// plannedGrace returns the grace period of a stop that is no fault.
func (s *supervisor) plannedGrace() time.Duration {
	if s.profile.Process.Stubborn {
		return timing.StubbornGrace
	}
	return s.profile.Process.Grace
}

// finish waits for the end of an instance, and kills the instance after the grace period.
func (s *supervisor) finish(ctx context.Context, i *ledger.Instance, grace time.Duration) {
	if !timing.Until(ctx, s.clock, grace, i.Ended) {
		s.profile.Process.Stubborn = s.profile.Process.Stubborn || ctx.Err() == nil
		i.Process.Kill()
	}
	<-i.Process.Done()
}

// reap waits until the signalled program has ended and the broker has taken its last commands.
func (s *supervisor) reap(ctx context.Context) error {
	s.finish(ctx, s.program, s.profile.Process.Grace)
	closing, cancel := context.WithTimeout(ctx, timing.CloseTimeout)
	defer cancel()
	if s.launcher.Closed(closing) != nil {
		return history.Obstacle{Err: launch.ErrOutsider}
	}
	s.launcher.Flush()
	s.safeguard.realign()
	s.ledger.With(func(r *ledger.Records) { s.program.Reaped, r.Contact.Subscribed = true, false })
	return s.source.AfterDeath(ctx, s.launcher)
}

// keepRunning restarts a program that has ended. The longer the program makes no progress, the
// longer is the pause between two starts. keepRunning reports whether the program had ended by itself.
func (s *supervisor) keepRunning(ctx context.Context, stalled time.Duration) (ended bool, err error) {
	if err := s.buryOther(ctx); err != nil {
		return false, err
	}
	p := s.program
	switch {
	case !p.Ended():
		return false, nil
	case p.Reaped:
		return false, s.start(ctx)
	case s.since(p.Started) < timing.RestartPause(stalled):
		return false, nil
	}
	unclaimed := false // no fault is going to restart the program
	s.ledger.With(func(r *ledger.Records) {
		unclaimed = p.Killed && !r.Current.JustStruck()
		if ended = !p.Killed && !p.Stopping; ended {
			r.Note(p, "ended", "exit", launch.Ending(p.Process))
			s.exits, s.lastEnd = s.exits+1, s.lastLine(p)
		}
	})
	if unclaimed {
		return false, s.reap(ctx)
	}
	if !ended { // the fault has struck since the waiter last looked
		return false, nil
	}
	if err := s.source.AfterDeath(ctx, s.launcher); err != nil {
		return true, err
	}
	return true, s.start(ctx)
}

// longestTrace bounds the lines that an exception takes.
const longestTrace = 200

// stackFrame matches the lines that Java, .NET, Node.js and libpq print below an exception.
var stackFrame = regexp.MustCompile(`^(\s|[}\]]|Node\.js v|(LINE \d+|DETAIL|HINT|CONTEXT): )`)

// lastLine returns the last telling output and the exit status of an ended instance. It needs the lock.
func (s *supervisor) lastLine(i *ledger.Instance) string {
	return strings.TrimSpace(lastTelling(s.lastLines(i, longestTrace)) + " (" + launch.Ending(i.Process) + ")")
}

func lastTelling(output string) (last string) {
	for line := range strings.Lines(output) {
		if !stackFrame.MatchString(line) {
			last = strings.TrimSpace(line)
		}
	}
	return last
}

// lastLines returns the end of an instance's output, without secrets. It needs the lock.
func (s *shared) lastLines(i *ledger.Instance, n int) string {
	return new(launch.Tail(s.hide(string(i.Output)))).Lines(n)
}

// complaint matches a line that reports an error.
var complaint = regexp.MustCompile(`(?i)error|exception|panic|fatal|fail|refused|denied|cannot|unable`)

// errorsOf returns the lines of some instances that report an error. It needs the lock.
func (s *shared) errorsOf(instances []*ledger.Instance) (all []string) {
	for _, i := range instances {
		for line := range strings.Lines(s.lastLines(i, len(i.Output))) {
			if complaint.MatchString(line) && !stackFrame.MatchString(line) && !accessLog.MatchString(line) {
				all = append(all, strings.TrimSpace(line))
			}
		}
	}
	return all
}

// guess leads the ports on which no server answers to the proxy; see launch.Launcher.Guess.
func (s *supervisor) guess() bool {
	return (s.profile.Source.Subscribes() || s.profile.Source.Outlet) && s.launcher.Guess()
}

// accessLog matches the line in which a web server logs a request and its status.
var accessLog = regexp.MustCompile(`HTTP/[\d.]+\S* \d{3}\b`)

// startSecond starts an instance beside the running instance.
func (s *supervisor) startSecond(ctx context.Context) error {
	s.other = s.program
	return s.start(ctx)
}

// buryOther gives the messages of the earlier instance to the latest, if the earlier has ended.
func (s *supervisor) buryOther(ctx context.Context) error {
	if s.other == nil || !s.other.Ended() {
		return nil
	}
	s.other = nil
	s.ledger.With(func(r *ledger.Records) { r.Contact.Subscribed = s.program.Assigned })
	return s.source.AfterDeath(ctx, s.launcher)
}

// killed reports whether mqlab has killed the latest instance.
func (s *supervisor) killed() bool {
	return ledger.Read(s.ledger, func(*ledger.Records) bool { return s.program.Killed })
}

// idle reports whether all threads of all instances sleep.
func (s *supervisor) idle() bool { return s.program.Idle() && (s.other == nil || s.other.Idle()) }

// evict drops the program's connections and its membership, as a broker does after a timeout.
func (s *supervisor) evict(ctx context.Context) error {
	s.launcher.Forsake()
	s.ledger.With(func(r *ledger.Records) { r.Contact.Subscribed = false })
	ctx, cancel := context.WithTimeout(ctx, timing.LeaveTimeout)
	defer cancel()
	_, err := s.launcher.Bury(ctx)
	return err
}

// close ends all instances and all connections.
func (s *supervisor) close(ctx context.Context) {
	var instances []*ledger.Instance
	s.ledger.With(func(r *ledger.Records) {
		r.Disarm()
		r.Release()
		instances = r.Instances
	})
	for _, i := range instances {
		s.terminate(ctx, i)
	}
	if s.launcher != nil {
		s.launcher.Close()
		if s.source.Err() == nil {
			s.source.AfterDeath(context.WithoutCancel(ctx), s.launcher) //nolint:errcheck // a membership also expires
		}
	}
	s.source.Close(ctx)
}

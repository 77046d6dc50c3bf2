package consumertest

import (
	"context"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/moment"
)

const (
	// graceTimeout is the time to end after SIGTERM, as in Docker.
	graceTimeout = 10 * time.Second
	// closeTimeout bounds the wait for the connections of an ended program to close.
	closeTimeout = 10 * time.Second
)

// instance is one start of the program.
type instance struct {
	launch.Process
	started   time.Time
	buried    bool
	connected int // connections to the proxy before this start

	// Guarded by the session's lock.
	killed, stopping bool // by a fault
	used             bool // the instance has got a message
	subscriptions    int
	rewrites         line // changes about earlier messages before the subscription
	output           tail
}

func (i *instance) ended() bool {
	select {
	case <-i.Done():
		return true
	default:
		return false
	}
}

func (i *instance) idle() bool {
	idle, _ := i.Idle()
	return idle
}

// start starts the program and does not wait for its subscription.
func (s *session) start(ctx context.Context) error {
	s.mu.Lock() // the program's first moment waits for s.program
	defer s.mu.Unlock()
	connected := s.launcher.Accepted()
	p, err := s.launcher.Start(ctx, launch.Options{Command: s.command, Output: s,
		Change: func(m moment.Moment, data []byte) { s.changed(ctx, m, data) }})
	if err != nil {
		return obstacle{err}
	}
	s.program = &instance{Process: p, started: time.Now(), connected: connected}
	s.instances = append(s.instances, s.program)
	s.current.restarted = s.current.struck()
	s.current.note(nil, "started", "pid", strconv.Itoa(p.PID()), "port", strconv.Itoa(s.launcher.Port()))
	return nil
}

// stop ends the program in order. The next call to await starts the program again.
func (s *session) stop(ctx context.Context) error {
	s.terminate(ctx, s.program)
	return s.bury(ctx)
}

func (s *session) terminate(ctx context.Context, i *instance) {
	if i.ended() {
		return
	}
	i.Signal(syscall.SIGTERM, true)
	grace := graceTimeout
	if s.habits.stubborn {
		grace = leastSettle
	}
	s.finish(ctx, i, grace)
}

// finish waits for the end of an instance, and kills the instance after the grace period.
func (s *session) finish(ctx context.Context, i *instance, grace time.Duration) {
	if !until(ctx, grace, i.ended) {
		s.habits.stubborn = true
		i.Kill()
	}
	<-i.Done()
}

// bury waits until the signalled program has ended and the broker has taken its last commands.
func (s *session) bury(ctx context.Context) error {
	s.finish(ctx, s.program, graceTimeout)
	closing, cancel := context.WithTimeout(ctx, closeTimeout)
	defer cancel()
	if s.launcher.Closed(closing) != nil {
		return obstacle{launch.ErrOutsider}
	}
	s.launcher.Flush()
	s.program.buried = true
	s.locked(func() { s.subscribed = false })
	return s.leaveGroup(ctx)
}

// supervise restarts a program that has ended, as its platform would. The longer the program
// makes no progress, the longer is the pause between two starts. supervise reports whether
// the program had ended by itself.
func (s *session) supervise(ctx context.Context, stalled time.Duration) (ended bool, err error) {
	switch p := s.program; {
	case !p.ended():
		return false, nil
	case p.buried:
		return false, s.start(ctx)
	case time.Since(p.started) < min(stalled/2, time.Second):
		return false, nil
	}
	struck := false
	s.locked(func() {
		if struck = s.program.killed || s.program.stopping; !struck {
			s.current.note(nil, "ended", "exit", launch.Ending(s.program))
			s.lastEnd = strings.TrimSpace(s.lastWords(1) + " (" + launch.Ending(s.program) + ")")
		}
	})
	if struck { // the fault has struck since await last looked
		return false, nil
	}
	if s.habits.topic {
		closing, cancel := context.WithTimeout(ctx, idleTimeout)
		defer cancel()
		s.launcher.Closed(closing) //nolint:errcheck // a second instance may be connected
		if err := s.leaveGroup(ctx); err != nil {
			return true, err
		}
	}
	return true, s.start(ctx)
}

package runner

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/mqlab/mqlab/evidence"
	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/scenario"
)

// lookAhead is how many processes wait at the gate for their steps. Starting a process takes
// longer than the work of most steps.
const lookAhead = 2

// spawnAhead starts the processes of the next steps.
func (x *execution) spawnAhead(ctx context.Context) {
	next := slices.DeleteFunc(slices.Clone(x.steps), func(s *stepRun) bool {
		needsProcess := s.Broker == "" && s.Inspect != scenario.InspectBroker
		return s.started || !needsProcess
	})
	for _, s := range next[:min(len(next), lookAhead)] {
		x.spawn(ctx, s)
	}
}

// spawn starts a step's process, at most once. Until the step's turn, the gate does not welcome
// the process, and the run loop hears nothing of the process.
func (x *execution) spawn(ctx context.Context, s *stepRun) {
	if s.child != nil || x.ending {
		return
	}
	turn := make(chan struct{})
	post := func(f func()) {
		select {
		case <-turn:
			x.events.post(f)
		case <-x.events.over:
		}
	}
	s.guest = &gate.Guest{
		Step: s.Name,
		Stop: x.sc.Stops(s.Step),
		Turn: turn,
		Gone: func() {},
		Came: func(a gate.Arrival) { post(func() { x.arrived(ctx, s, a) }) },
	}
	broker := scenario.EnvBroker + "=" + x.Control.Origin().Address.Secret()
	env := slices.Concat(x.Env, x.gateServer.Expect(s.guest), []string{broker}, x.serviceEnv())
	var err error
	s.child, err = startChild(x.ev.Dir(), s.Name, x.argv(s.Step), env,
		func(l evidence.LogLine) { post(func() { x.logged(ctx, s, l) }) },
		func(err error) { post(func() { x.lose(err) }) },
		func(e exit) { post(func() { x.stepEnded(ctx, s, e) }) })
	if err != nil {
		x.lose(err)
	}
}

// dismiss ends the processes whose turn never came, and removes their empty logs. The run loop
// must have ended.
func (x *execution) dismiss() (err error) {
	for _, s := range x.steps {
		if s.started || s.child == nil {
			continue
		}
		err = errors.Join(err, s.child.signal(syscall.SIGKILL))
		<-s.child.done
		logs := filepath.Join(x.ev.Dir(), s.Name)
		err = errors.Join(err, os.Remove(logs+scenario.OutSuffix), os.Remove(logs+evidence.ErrSuffix))
	}
	return err
}

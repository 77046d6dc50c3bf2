package testcmd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/linux"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/compose/container"
	"github.com/mqlab/mqlab/gate/tunnel"
	"github.com/mqlab/mqlab/labs/explore"
	"github.com/mqlab/mqlab/labs/source"
)

// entered is a running service with mqlab in its container.
type entered struct {
	*tunnel.Link // to that mqlab
	stack        *container.Stack
	complaints   bytes.Buffer // the standard error of that mqlab
}

// enter starts a test's service, and mqlab in the service's container. The caller must call leave.
func (a *Tester) enter(ctx context.Context, o *compose.Opener, t *explore.Test) (*entered, error) {
	servers, err := t.Driver.(brokers.Locator).Servers(ctx, t.Broker.Origin().Address)
	if err != nil {
		return nil, fmt.Errorf("make the broker reachable from a container: %w", err)
	}
	test, e := t.Lab.Scenario.Test, &entered{}
	e.stack, err = o.Providers[compose.Container].(*container.Provider).Up(ctx, o, container.Service{
		Name: test.Compose, File: test.ComposeFile, Image: test.Image, Command: test.Command, Product: t.Lab.Product,
		Wrapper:    []string{container.Program, "inside", insideWait},
		Executable: func(architecture string) ([]byte, error) { return linux.Executable(o.Program[0], architecture) },
	})
	if err != nil {
		return nil, fmt.Errorf("start the service: %w", err)
	}
	test.StopSignal = cmp.Or(test.StopSignal, e.stack.Stop().Signal)
	test.StopGrace = cmp.Or(test.StopGrace, source.Duration(min(e.stack.Stop().Grace, source.MaxDuration)))
	if t.Setup.Emulated = e.stack.Emulated(); t.Setup.Emulated != "" {
		a.Say("the best verdict is INCONCLUSIVE: %s", t.Setup.Emulated)
	}
	if err := e.connect(ctx, a.Build, servers); err != nil {
		return nil, errors.Join(err, e.leave())
	}
	return e, nil
}

// connect starts mqlab in the container, and exchanges the greetings.
func (e *entered) connect(ctx context.Context, build string, servers []string) error {
	stream, err := e.stack.Exec(ctx, &e.complaints, container.Program, "inside", insideServe)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, compose.StartTimeout)
	defer cancel()
	if e.Link, err = tunnel.Host(ctx, stream, servers); err != nil {
		return errors.Join(err, stream.Close())
	}
	defer context.AfterFunc(ctx, func() { _ = stream.Close() })()
	ours, theirs := greeting{Build: build, Settings: e.stack.Settings()}, greeting{}
	if err := errors.Join(json.NewEncoder(e).Encode(ours), json.NewDecoder(e).Decode(&theirs)); err != nil {
		return fmt.Errorf("greet the mqlab in the container: %w", err)
	}
	if theirs.Build != ours.Build {
		return fmt.Errorf("this mqlab is %s, and its Linux executable is %s; build both from the same commit",
			ours.Build, theirs.Build)
	}
	return nil
}

// leave removes the service. The error includes the complaints of the mqlab in the container.
func (e *entered) leave() (err error) {
	if e.Link != nil {
		err = e.Close()
	}
	if e.complaints.Len() > 0 {
		err = fmt.Errorf("in the container: %s", brokers.LastWords(e.complaints.Bytes()))
	}
	return errors.Join(err, e.stack.Down())
}

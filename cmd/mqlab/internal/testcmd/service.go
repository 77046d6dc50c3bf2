package testcmd

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/cmd/mqlab/linux"
	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/compose/container"
	"github.com/mqlab/mqlab/observe/mock"
	"github.com/mqlab/mqlab/observe/tunnel"
	"github.com/mqlab/mqlab/sandbox/project"
	"github.com/mqlab/mqlab/scenario"
	"github.com/mqlab/mqlab/scenario/source"
	"github.com/mqlab/mqlab/servicetest"
)

// service is the running copy of a project. Neither a search nor a test changes its files or its databases, so one
// copy can serve both.
type service struct {
	*container.Stack
	opener *compose.Opener
	mocks  map[string]string // the place in the container of each mock's file
}

// startService starts a test's service and its dependencies, without the brokers of some products.
func (a *Tester) startService(ctx context.Context, test *scenario.Test, products ...string) (_ *service, err error) {
	s := &service{mocks: map[string]string{}}
	if s.opener, err = a.Opener(); err != nil {
		return nil, err
	}
	var files []string
	for _, text := range test.Mocks {
		m, _ := mock.Parse(text)              // the test has been checked
		if paths := m.Paths(); paths != nil { // or else the file may be one of the container
			files, s.mocks[m.File] = append(files, paths...), filepath.Join(container.HostFiles, paths[0])
		}
	}
	s.Stack, err = containers(s.opener).Up(ctx, s.opener, container.Service{
		Name: test.Compose, File: test.ComposeFile, Image: test.Image, Command: test.Command, Products: products,
		Files: slices.Compact(slices.Sorted(slices.Values(files))),
		Executable: func(architecture string) (map[string][]byte, error) {
			return linux.Files(s.opener.Program[0], architecture)
		},
	})
	if err != nil {
		return nil, errors.Join(fmt.Errorf("start the service: %w", err), s.opener.Close())
	}
	return s, nil
}

func containers(o *compose.Opener) *container.Provider {
	return o.Providers[compose.Container].(*container.Provider)
}

// stop accepts nil.
func (s *service) stop() error {
	if s == nil {
		return nil
	}
	return errors.Join(s.Down(), s.opener.Close())
}

// withImages lets the sandboxes of a plain command use the compose file in the working folder. The caller must call done.
func (a *Tester) withImages(ctx context.Context, o *compose.Opener) (_ context.Context, done func()) {
	if a.found != nil {
		return project.With(ctx, a.found.images), func() {}
	}
	images := &container.Images{Provider: containers(o), Opener: o}
	return project.With(ctx, images), func() { a.Mention(images.Close()) }
}

// takeService returns the service that the search has started, or a new one.
func (a *Tester) takeService(ctx context.Context, l *scenario.Lab) (*service, error) {
	var s *service
	if a.found != nil {
		s, a.found.service = a.found.service, nil
	}
	if s != nil && s.Suits(l.Product) {
		return s, nil
	}
	if err := s.stop(); err != nil {
		return nil, err
	}
	return a.startService(ctx, l.Scenario.Test, l.Product)
}

// enter starts a test's service, and mqlab in the service's container. found gets the service's settings. The caller
// must call Leave.
func (a *Tester) enter(ctx context.Context, t *servicetest.Test, found func(settings []string), report func(error)) (*servicetest.Entered, error) {
	s, err := a.takeService(ctx, t.Lab)
	if err != nil {
		return nil, err
	}
	found(s.Settings())
	test := t.Lab.Scenario.Test
	test.StopSignal = cmp.Or(test.StopSignal, s.Stop().Signal)
	test.StopGrace = cmp.Or(test.StopGrace, source.Duration(min(s.Stop().Grace, source.MaxDuration)))
	if t.Setup.Emulated = s.Emulated(); t.Setup.Emulated != "" {
		a.Say("the best verdict is INCONCLUSIVE: %s", t.Setup.Emulated)
	}
	first := true
	v, err := s.visit(ctx, greeting{Build: a.Build}, &Host{open: func(string) (brokers.Control, error) {
		if first { // the container asks for no other before it has this one
			first = false
			return t.Broker, nil
		}
		control, _, err := t.NewBroker(ctx)
		return control, err
	}})
	if err != nil {
		return nil, errors.Join(err, s.stop())
	}
	return &servicetest.Entered{ReadWriteCloser: v, Origins: s.Origins(), Explain: s.Explain, Leave: func() { report(errors.Join(v.leave(), s.stop())) }}, nil
}

// visit is an mqlab in a service's container.
type visit struct {
	*tunnel.Link
	host       *Host
	complaints bytes.Buffer // its standard error
}

// visit starts mqlab in the container, and exchanges the greetings. The caller must call leave.
func (s *service) visit(ctx context.Context, ours greeting, h *Host) (*visit, error) {
	v := &visit{host: h}
	stream, err := s.Exec(ctx, &v.complaints, project.Program, "inside", insideServe)
	if err != nil {
		return nil, err
	}
	limited, cancel := context.WithTimeout(ctx, compose.StartTimeout)
	defer cancel()
	if v.Link, err = tunnel.Host(limited, stream); err != nil {
		return nil, errors.Join(err, stream.Close(), v.leave())
	}
	h.serve(ctx, v.Link)
	defer context.AfterFunc(limited, func() { _ = stream.Close() })()
	ours.Settings, ours.Container, ours.Mocks = s.Settings(), s.Inside(), s.mocks
	var theirs greeting
	if err = errors.Join(json.NewEncoder(v).Encode(ours), json.NewDecoder(v).Decode(&theirs)); err != nil {
		err = fmt.Errorf("greet the mqlab in the container: %w", err)
	} else if theirs.Build != ours.Build {
		err = fmt.Errorf("this mqlab is %s, and its Linux executable is %s; build both from the same commit", ours.Build, theirs.Build)
	}
	if err != nil {
		return nil, errors.Join(err, v.leave())
	}
	return v, nil
}

// leave ends the mqlab in the container. The error includes its complaints.
func (v *visit) leave() (err error) {
	if v.Link != nil {
		err = errors.Join(v.Close(), v.host.close())
	}
	if v.complaints.Len() > 0 {
		err = fmt.Errorf("in the container: %s", brokers.LastWords(v.complaints.Bytes()))
	}
	return err
}

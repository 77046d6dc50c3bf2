package sandbox

import (
	"context"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/observe/confine"
	"github.com/mqlab/mqlab/observe/mock"
	"github.com/mqlab/mqlab/observe/tracer"
	"github.com/mqlab/mqlab/sandbox/files"
	"github.com/mqlab/mqlab/sandbox/network"
	"github.com/mqlab/mqlab/sandbox/project"
	"github.com/mqlab/mqlab/scenario"
)

// inside is the sandbox as its fence sees it; see launch.Sandbox.
type inside struct {
	*network.Network
	sandbox *Sandbox
}

func (i inside) Book() *mock.Book { return &i.sandbox.book }

func (i inside) MovesPorts() bool { return i.sandbox.MovesPorts }

func (i inside) View() confine.View {
	if i.sandbox.files == nil { // the sandbox is still being opened
		return confine.View{}
	}
	return i.sandbox.files.View()
}

// Login serves connect.Route.Private.
func (i inside) Login(server, database string) (scenario.Probe, bool) {
	if s := i.Server(server); s != nil {
		return s.Login(i.sandbox.ctx, database)
	}
	return scenario.Probe{}, false
}

func (i inside) Confine(t *tracer.Options) {
	s, server := i.sandbox, i.sandbox.starting.Load()
	t.Rules = &confine.Rules{View: i.View(), Server: server != nil, MayAsk: s.mayAsk, Connecting: i.Connecting, Busy: i.Busy, Follow: i.Follow}
	t.Rules.OwnNetwork = s.Test.InContainer()
	t.Rules.MayWrite = func(path string) bool {
		if isCache, allowed := s.Caches.Writes(path); isCache {
			return allowed
		}
		allowed, matters := s.files.MayWrite(path), !incidental().MatchString(path)
		if matters && !allowed {
			s.notes.refuse(path, "it is read-only here, so let the program write below the working folder or $TMPDIR")
		} else if matters && server != nil && !files.Passing(path) && !bookkeeping().MatchString(path) {
			server.keepsFiles.Store(true)
		}
		return allowed
	}
	t.Command, t.Env = s.files.Adapt(t.Command, t.Env)
	if server == nil {
		t.Env = s.Caches.Variables(t.Command, t.Env)
	}
}

// KeepCaches ends the start that has filled Config.Caches. No program may be running.
func (s *Sandbox) KeepCaches(ctx context.Context, killed bool) error {
	description, err := s.Caches.Keep(ctx, s.files.View(), killed)
	if description != "" {
		s.Say("starts", description+"; --no-quick-start turns this off")
	}
	return err
}

var (
	// incidental matches the files that runtimes can do without.
	incidental = lazy.Regexp(`/(__pycache__|\.cache|\.npm|hsperfdata_[^/]*|\.(java|attach)_pid[^/]*)(/|$)`)
	// bookkeeping matches the files in which a server keeps no data.
	bookkeeping = lazy.Regexp(`\.(log|out|pid|lock|sock)$|/mqlab-server-\w+$`)
)

// mayAsk keeps all names from DNS, except those of --reach and of the test's containers.
func (s *Sandbox) mayAsk(host string) bool {
	if in := project.InsideOf(s.ctx); in != nil {
		return in.Knows(s.ctx, host)
	}
	return host == "localhost" || slices.ContainsFunc(s.Test.Reach, func(address string) bool {
		return strings.HasPrefix(strings.ToLower(address), host+":")
	})
}

package launch

import (
	"context"
	"crypto/tls"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/mqlab/mqlab/observe/mock"
	"github.com/mqlab/mqlab/observe/moment"
	"github.com/mqlab/mqlab/observe/tracer"
)

// mocked is a service that a mock stands in for. It is the wire.Certifier of that mock.
type mocked struct {
	mock.Service
	answer   []byte
	mappings *mock.Mappings
	trust    *trust

	asked, accepted atomic.Bool // a certificate
	bypassed        atomic.Bool // the program has tried to reach the real service
}

func (m *mocked) Certificate(serverName string) (*tls.Certificate, error) {
	m.asked.Store(true)
	m.trust.mu.Lock()
	defer m.trust.mu.Unlock()
	return m.trust.authority.Issue(m.Host, serverName)
}

func (m *mocked) Trusted() { m.accepted.Store(true) }

// Mock leads the programs' requests for some services to mocks. Call Mock before Start. texts are
// as for mock.Parse.
func (l *Launcher) Mock(texts []string) error {
	for _, text := range texts {
		if l.Untraced != nil {
			return fmt.Errorf("--mock needs tracing, or the program would reach the real service: %w", l.Untraced)
		}
		s, err := mock.Parse(text)
		m := &mocked{Service: s, trust: &l.trust}
		if err == nil {
			m.answer, m.mappings, err = s.Answers()
		}
		if err == nil {
			err = l.trust.establish()
		}
		if err == nil {
			err = l.Fence.site().shareAuthority(&l.trust)
		}
		if err != nil {
			return fmt.Errorf("--mock: %w", err)
		}
		l.mocked = append(l.mocked, m)
	}
	return nil
}

// Mocked returns the requests that the mocks have carried out; see mock.Book.Rows.
func (l *Launcher) Mocked(filter string) []string { return l.Fence.site().book(l).Rows(filter) }

// Unmocked returns why a program cannot use a mock, or nil.
func (l *Launcher) Unmocked() error {
	for _, m := range l.mocked {
		switch {
		case m.bypassed.Load():
			return fmt.Errorf("the program tries to reach %s past the mock, and was refused; "+
				"it must use no proxy for that host, and must ask DNS for the name", m.Service)
		case m.asked.Load() && !m.accepted.Load():
			return fmt.Errorf("the program does not accept mqlab's certificate for %s; "+
				"give it the CA file, as in --env 'CA_FILE=%s'", m.Service, caFile)
		}
	}
	return nil
}

// mocks returns the launcher's own mocks, or else those that all commands of its site share.
func (l *Launcher) mocks() []*mocked {
	if l.mocked == nil {
		return l.Fence.site().sharedMocks()
	}
	return l.mocked
}

// serveMocks opens the mocks of an instance, and leads its connections there.
func (l *Launcher) serveMocks(ctx context.Context, t *tracer.Options, i *instance, o Options) error {
	mocks := l.mocks()
	if mocks == nil {
		return nil
	}
	book := l.Fence.site().book(l)
	if isHelper := o.Change == nil; isHelper {
		book = &l.book
	}
	for _, m := range mocks {
		s := &mock.Server{Service: m.Service, Answer: m.answer, Mappings: m.mappings, Missed: l.Missed, Book: book, Keys: l.Keys, Certifier: m}
		if l.Clock != nil {
			s.Skipped = l.Clock.TimersAhead
		}
		s.Before = func(at moment.Moment, data []byte) mock.Fault {
			return i.exchange(func(thread int) {
				if at.Thread = thread; o.Change != nil && l.Drained(ctx) == nil {
					o.Change(at, data)
				}
			})
		}
		if o.Answered != nil {
			s.After = func(at moment.Moment) { o.Answered(at, nil) }
		}
		if err := s.Listen(ctx); err != nil {
			return err
		}
		i.mocks = append(i.mocks, s)
	}
	route, greet := t.Route, t.Greet
	t.Env = unique(append(t.Env, l.mockVariables(t.Env)...))
	t.Invent = func(name string) bool {
		return slices.ContainsFunc(mocks, func(m *mocked) bool { return m.Host == name })
	}
	t.Route = func(to tracer.Destination) tracer.Route {
		switch s, away := i.mockAt(to), i.relay.Away; {
		case s == nil:
			return route(to)
		case away != nil && away(mock.Prefix+s.String()):
			return tracer.Route{Refuse: true}
		default:
			return tracer.Route{To: s.AddressFor(to.Addr.Port())}
		}
	}
	t.Greet = func(to tracer.Destination, data []byte) bool {
		return i.mockAt(to) != nil || !l.bypasses(data) && greet(to, data)
	}
	return nil
}

// bypasses reports whether the first bytes of a connection are meant for a real service that has a mock.
func (l *Launcher) bypasses(first []byte) bool {
	i := slices.IndexFunc(l.mocked, func(m *mocked) bool { return m.Addressed(first) })
	if i >= 0 {
		l.mocked[i].bypassed.Store(true)
	}
	return i >= 0
}

// mockVariables keep HTTP clients away from their proxy, and give them the CA file.
func (l *Launcher) mockVariables(env []string) (variables []string) {
	direct := valueOf(env, "no_proxy") + "," + valueOf(env, "NO_PROXY")
	for _, m := range l.mocks() {
		direct += "," + m.Host
	}
	direct = strings.Join(strings.FieldsFunc(direct, func(r rune) bool { return r == ',' }), ",")
	for _, name := range []string{"REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE", "AWS_CA_BUNDLE"} {
		variables = append(variables, name+"="+valueOf(env, "SSL_CERT_FILE"))
	}
	return append(variables, "no_proxy="+direct, "NO_PROXY="+direct)
}

func (i *instance) mockAt(to tracer.Destination) *mock.Server {
	if n := slices.IndexFunc(i.mocks, func(s *mock.Server) bool { return s.At(to.Addr, to.Name) }); n >= 0 {
		return i.mocks[n]
	}
	return nil
}

// exchange lets a fault strike at a request to a mock. A negative number stands for the thread.
func (i *instance) exchange(announce func(thread int)) mock.Fault {
	thread, fault, alive := -int(i.exchanges.Add(1)), mock.None, !i.killed.Load()
	i.sending.Store(thread, &fault)
	defer i.sending.Delete(thread)
	if announce(thread); alive && i.killed.Load() {
		return mock.Reset
	}
	return fault
}

// spoil sets the fault of a request to a mock, and reports whether the thread stands for such a request.
func (i *instance) spoil(thread int, fault mock.Fault) bool {
	held, _ := i.sending.Load(thread)
	target, isMock := held.(*mock.Fault)
	if isMock {
		*target = fault
	}
	return isMock
}

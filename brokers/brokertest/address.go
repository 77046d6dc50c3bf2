package brokertest

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

func addressCases() []testCase {
	return []testCase{
		{name: "wrong-password", run: wrongPassword},
		{name: "elsewhere", run: elsewhere},
		{name: "closed-port", run: closedPort},
		{name: "silent-server", run: silentServer},
		{name: "tls", run: encrypted},
	}
}

// failFastLimit bounds calls that must fail without waiting for a response.
const failFastLimit = 2 * time.Second

// entry is a driver method that connects to the broker.
type entry struct {
	name string
	open func(context.Context, brokers.Address) error
}

// entries returns every connecting method. The callers expect failure, so each entry
// closes a client that opens unexpectedly.
func (sc *scene) entries() []entry {
	d := sc.s.Driver
	return []entry{
		{"probe", func(ctx context.Context, at brokers.Address) error { _, err := d.Probe(ctx, at); return err }},
		{"prepare", func(ctx context.Context, at brokers.Address) error { return d.Prepare(ctx, at, sc.dest) }},
		{"remove", func(ctx context.Context, at brokers.Address) error { return d.Remove(ctx, at, sc.dest) }},
		{"producer", func(ctx context.Context, at brokers.Address) error {
			p, err := d.OpenProducer(ctx, at, sc.dest, brokers.ProducerOptions{})
			if err == nil {
				return p.Close(ctx)
			}
			return err
		}},
		{"consumer", func(ctx context.Context, at brokers.Address) error {
			c, err := d.OpenConsumer(ctx, at, sc.dest, sc.consumerOptions("c", 1))
			if err == nil {
				return c.Close(ctx)
			}
			return err
		}},
		{"inspector", func(ctx context.Context, at brokers.Address) error {
			i, err := d.OpenInspector(ctx, at)
			if err == nil {
				return i.Close()
			}
			return err
		}},
	}
}

// enter calls every entry with an address that must fail. The calls run concurrently
// because some brokers delay their response to a wrong password.
func (sc *scene) enter(ctx context.Context, at brokers.Address) []error {
	entries := sc.entries()
	errs := make([]error, len(entries))
	var wg sync.WaitGroup
	for n, e := range entries {
		wg.Go(func() { errs[n] = e.open(ctx, at) })
	}
	wg.Wait()
	for n, e := range entries {
		if errs[n] == nil {
			sc.Errorf("%s: succeeded, want an error", e.name)
			continue
		}
		sc.checkNoPassword(at, errs[n])
	}
	return errs
}

// wantAllFail expects the same kind of error from every entry.
func (sc *scene) wantAllFail(at brokers.Address, kind error) {
	sc.Helper()
	for n, err := range sc.enter(sc.ctx, at) {
		sc.want(sc.entries()[n].name, err, kind)
		sc.say("%s: %s", sc.entries()[n].name, class(err))
	}
}

// checkNoPassword fails the case if any formatting of err reveals the password.
func (sc *scene) checkNoPassword(at brokers.Address, err error) {
	sc.Helper()
	user := at.URL().User
	password, _ := user.Password()
	ambiguous := password == "" || password == user.Username() || len(password) < 4
	if ambiguous {
		return // the password could match ordinary text
	}
	_, encoded, _ := strings.Cut(user.String(), ":")
	for _, form := range []string{password, encoded, url.QueryEscape(password), url.PathEscape(password)} {
		for _, text := range []string{err.Error(), fmt.Sprintf("%+v", err), fmt.Sprintf("%#v", err)} {
			if strings.Contains(text, form) {
				sc.Errorf("an error reveals the password: %s", strings.ReplaceAll(text, form, "[password]"))
			}
		}
	}
}

func wrongPassword(sc *scene) {
	u := sc.s.Address.URL()
	if u.User == nil {
		sc.skip("the address has no password")
	}
	// This password needs URL encoding, so it can leak in two forms.
	u.User = url.UserPassword(u.User.Username(), "wr/ng p@ss?"+rand.Text())
	sc.wantAllFail(Address(sc, u.String()), brokers.ErrRefused)
}

func elsewhere(sc *scene) {
	if sc.s.Elsewhere == "" {
		sc.skip("Subject.Elsewhere is not set")
	}
	u := sc.s.Address.URL()
	u.Path = sc.s.Elsewhere
	sc.wantAllFail(Address(sc, u.String()), brokers.ErrRefused)
}

// encrypted uses TLS between the driver and a proxy. The driver trusts the proxy's
// certificate because SSL_CERT_FILE is set before the system roots are first loaded.
func encrypted(sc *scene) {
	if runtime.GOOS == "windows" || runtime.GOOS == "darwin" {
		sc.skip("this system does not read root certificates from a file")
	}
	file := filepath.Join(sc.TempDir(), "authority.pem")
	sc.must(os.WriteFile(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate().Certificate[0]}), 0o600))
	sc.Setenv("SSL_CERT_FILE", file)
	sc.prepare()
	u := sc.s.Address.URL()
	query := u.Query()
	query.Set("tls", "true")
	u.RawQuery = query.Encode()
	through, _ := sc.cut(Address(sc, u.String()))
	_, err := sc.s.Driver.Probe(sc.ctx, through)
	sc.must(err)
	sc.send(sc.producerAt(through), "m1")
	sc.ack(sc.receive(sc.consumerAt(through, "c", 1), "m1"))
	sc.say("a message went through TLS")
}

// certificate returns httptest's certificate for 127.0.0.1.
func certificate() tls.Certificate {
	s := httptest.NewUnstartedServer(nil)
	s.StartTLS()
	defer s.Close()
	return s.TLS.Certificates[0]
}

// closedPort uses a port that was free a moment ago.
func closedPort(sc *scene) {
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	sc.must(err)
	sc.must(ln.Close())
	start := time.Now()
	sc.wantAllFail(moved(sc.T, sc.s.Address, ln.Addr().String()), brokers.ErrConnectionLost)
	if took := time.Since(start); took > failFastLimit {
		sc.Errorf("failed only after %v", took)
	}
}

// silentServer accepts connections but never responds. The driver must honor the caller's
// context rather than its own timeouts.
func silentServer(sc *scene) {
	ln, err := net.Listen("tcp", "127.0.0.1:0") // only the kernel accepts connections
	sc.must(err)
	defer ln.Close() //nolint:errcheck // test cleanup
	ctx, cancel := context.WithTimeout(sc.ctx, 200*time.Millisecond)
	defer cancel()
	start := time.Now()
	for n, err := range sc.enter(ctx, moved(sc.T, sc.s.Address, ln.Addr().String())) {
		if !errors.Is(err, context.DeadlineExceeded) && !errors.Is(err, brokers.ErrConnectionLost) {
			sc.Errorf("%s: got error %v, want an expired context or a lost connection", sc.entries()[n].name, err)
		}
	}
	if took := time.Since(start); took > failFastLimit {
		sc.Errorf("the context ended after 200 ms, the last entry returned after %v", took)
	}
	sc.say("every entry ends with its context")
}

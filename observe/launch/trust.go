package launch

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"software.sslmate.com/src/go-pkcs12"

	"github.com/mqlab/mqlab/internal/tempdir"
	"github.com/mqlab/mqlab/observe/wire"
)

// The placeholders for the files with mqlab's certificate authority.
const (
	caFile     = "${broker.ca}"
	trustStore = "${broker.truststore}"
)

// ErrDistrust means that the program speaks TLS and has accepted none of the proxy's certificates.
var ErrDistrust = errors.New("the program speaks TLS and does not accept mqlab's certificate; pass " + caFile + " as its CA file, or " +
	trustStore + " as its Java trust store (password changeit), as in --env 'CA_FILE=" + caFile + "'")

// trust makes programs trust the proxy. The authority is created when a program names a
// placeholder or begins a TLS handshake, so other programs keep their environment.
type trust struct {
	router   *router
	asked    atomic.Bool // for a certificate, since the latest start
	accepted atomic.Bool

	mu        sync.Mutex
	authority *wire.Authority
	dir       string
	remove    func() error // nil without dir
}

// Certificate implements wire.Certifier. Java sends no server name for a host without a dot, so
// the certificate also covers every host that the router has seen.
func (t *trust) Certificate(serverName string) (*tls.Certificate, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.authority == nil {
		t.router.learn() // the next start gets the variables
	}
	t.asked.Store(true)
	if err := t.create(); err != nil {
		return nil, &wire.Error{Why: err.Error()}
	}
	return t.authority.Issue(append(t.router.brokerHosts(), serverName)...)
}

// Trusted implements wire.Certifier.
func (t *trust) Trusted() { t.accepted.Store(true) }

// Distrusted reports whether the latest program has begun TLS handshakes without any success.
func (l *Launcher) Distrusted() bool { return l.trust.asked.Load() && !l.trust.accepted.Load() }

// Provides reports whether the launcher has written a file for its programs.
func (l *Launcher) Provides(path string) bool {
	l.trust.mu.Lock()
	defer l.trust.mu.Unlock()
	return l.trust.dir != "" && filepath.Base(filepath.Dir(path)) == filepath.Base(l.trust.dir) // a random name, whatever links lead there
}

// trusting returns the command and the environment with which a program trusts mqlab's certificates. They name the files
// of the launcher's own trust, or of another in the same sandbox.
func (l *Launcher) trusting(files *trust, command, env []string) (_, _ []string, err error) {
	site := l.Fence.site()
	if err := cmp.Or(site.shareAuthority(&l.trust), site.shareAuthority(files)); err != nil {
		return nil, nil, err
	}
	l.trust.asked.Store(false)
	return files.apply(command, env)
}

// establish makes every start trust the authority.
func (t *trust) establish() error {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.create()
}

// adopt replaces the authority before the first start.
func (t *trust) adopt(a *wire.Authority) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	err := t.create()
	t.authority = a
	return err
}

// create creates the authority and its folder once. The caller holds the lock.
func (t *trust) create() (err error) {
	if t.authority != nil {
		return nil
	}
	if t.dir, t.remove, err = tempdir.New(); err != nil {
		return fmt.Errorf("create a folder for the CA file: %w", err)
	}
	t.authority, err = wire.NewAuthority()
	return errors.Join(err, os.Chmod(t.dir, 0o755)) // the program may change its user
}

// apply returns the command and the environment for a start.
func (t *trust) apply(command, env []string) (_, _ []string, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.authority == nil && !mentions(slices.Concat(command, env), caFile, trustStore) {
		return command, env, nil
	}
	if err := t.create(); err != nil {
		return nil, nil, err
	}
	bundle, store := filepath.Join(t.dir, bundleName), filepath.Join(t.dir, storeName)
	if _, err := os.Stat(store); err != nil {
		if err := rootsOf(t.authority, env).write(t.dir); err != nil {
			return nil, nil, fmt.Errorf("write the CA file: %w", err)
		}
	}
	java := "-Djavax.net.ssl.trustStore='" + store + "' -Djavax.net.ssl.trustStorePassword=" + pkcs12.DefaultPassword
	env = unique(append(env, "SSL_CERT_FILE="+bundle, "NODE_EXTRA_CA_CERTS="+filepath.Join(t.dir, extraName),
		"JAVA_TOOL_OPTIONS="+java+" "+valueOf(env, "JAVA_TOOL_OPTIONS")))
	paths := strings.NewReplacer(caFile, bundle, trustStore, store)
	return replaced(command, paths), replaced(env, paths), nil
}

// close removes the files. The proxy must be closed.
func (t *trust) close() {
	if t.remove != nil {
		_ = t.remove() // the folder is temporary
	}
}

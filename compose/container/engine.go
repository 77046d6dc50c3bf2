package container

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/moby/moby/client"
	"github.com/moby/moby/client/pkg/versions"
	"github.com/testcontainers/testcontainers-go"

	"github.com/mqlab/mqlab/compose"
	"github.com/mqlab/mqlab/internal/process"
)

// engine is a connection to a container engine.
type engine struct {
	cli     *client.Client
	session string // labels the containers of this process
	prefix  string // prepended to the names of images from the default registry
	reaper  *reaper
	lock    *process.Lock // tells other mqlab processes that this process is alive
	stuck   atomic.Bool   // a call has timed out
}

// Provider starts a real broker on the local container engine, as described by the product's
// compose.yml. The engine connection is reused.
type Provider struct {
	mu     sync.Mutex
	found  *engine
	silent error // the cached error of an engine that timed out
}

const envEngine = "DOCKER_HOST"

// engine returns the engine for brokers, whose ports must be on this machine.
func (p *Provider) engine(ctx context.Context) (*engine, error) {
	if err := local(os.Getenv(envEngine)); err != nil {
		return nil, err
	}
	e, err := p.anyEngine(ctx)
	if err != nil {
		return nil, err
	}
	return e, local(e.cli.DaemonHost())
}

// anyEngine returns the engine, connecting on first use.
func (p *Provider) anyEngine(ctx context.Context) (*engine, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.found != nil {
		return p.found, nil
	}
	if p.silent != nil {
		return nil, p.silent
	}
	start := time.Now()
	ctx, cancel := context.WithTimeout(ctx, quickTimeout)
	defer cancel()
	noReaper := configure()
	cli, err := findEngine(ctx)
	if err != nil {
		if time.Since(start) > 2*compose.AutoTimeout {
			p.silent = err
		}
		return nil, err
	}
	cfg := testcontainers.ReadConfig().Config
	e := &engine{cli: cli, session: strings.ToLower(rand.Text()), prefix: cfg.HubImageNamePrefix}
	e.reaper = &reaper{disabled: noReaper, privileged: cfg.RyukPrivileged}
	p.found = e
	return e, nil
}

// connectEngine connects to the engine at host. If host is empty, testcontainers tries the
// default socket and the rootless sockets.
func connectEngine(ctx context.Context, host string) (*client.Client, error) {
	if strings.HasPrefix(host, "ssh:") {
		return nil, fmt.Errorf("mqlab cannot reach the container engine at %s; forward its socket with ssh -L", host)
	}
	var cli *client.Client
	var err error
	if host != "" {
		cli, err = client.New(client.FromEnv, client.WithHost(host))
	} else {
		var found *testcontainers.DockerClient
		if found, err = testcontainers.NewDockerClientWithOpts(ctx); err == nil {
			cli = found.Client
		}
	}
	if err == nil {
		host = cli.DaemonHost()
		var p client.PingResult
		p, err = cli.Ping(ctx, client.PingOptions{})
		tooOld := p.APIVersion != "" && versions.LessThan(p.APIVersion, client.MinAPIVersion)
		if err == nil && tooOld {
			return nil, fmt.Errorf("the container engine at %s is too old: its API is %s, mqlab needs %s at least (Docker 19.03)", host, p.APIVersion, client.MinAPIVersion)
		}
	}
	switch {
	case err == nil:
		return cli, nil
	case errors.Is(err, fs.ErrPermission) || strings.Contains(err.Error(), "permission denied"):
		return nil, fmt.Errorf("the container engine at %s denies access to this user (add the user to the socket's group, or set %s to a rootless engine)", where(host), envEngine)
	case ctx.Err() != nil:
		return nil, fmt.Errorf("no container engine answered in time at %s: %w (%s sets the engine's address)", where(host), context.Cause(ctx), envEngine)
	}
	return nil, fmt.Errorf("no container engine answers at %s (start an engine, or set %s): %s", where(host), envEngine, strings.ReplaceAll(err.Error(), "\n", "; "))
}

func where(host string) string {
	if host == "" {
		return "the default sockets"
	}
	return host
}

// local rejects a remote engine, which would publish brokers on the remote loopback interface.
func local(host string) error {
	u, err := url.Parse(host)
	if err != nil {
		return fmt.Errorf("%s is not an address: %q", envEngine, host)
	}
	switch {
	case host == "", u.Scheme == "unix", u.Scheme == "npipe", u.Hostname() == "localhost", strings.HasPrefix(u.Hostname(), "127."), u.Hostname() == "::1":
		return nil
	}
	return fmt.Errorf("the container engine at %s is on another machine, where brokers would be unreachable; use a local engine, or start a broker there (compose/*/compose.yml) and pass its URL", host)
}

// The labels on mqlab's containers.
const (
	labelState   = "mqlab.state"   // the state folder, for listings
	labelSession = "mqlab.session" // selects the containers that the reaper removes
	labelOwner   = "mqlab.owner"   // the name of the lock, for the sweep
	labelProduct = "mqlab.product"
)

func (e *engine) labels(o *compose.Opener, product string) map[string]string {
	return map[string]string{labelState: o.State, labelSession: e.session, labelOwner: e.session, labelProduct: product}
}

// locks returns the folder with a lock file per process that owns containers. Each file
// contains the engine's address.
func locks(o *compose.Opener) string { return filepath.Join(o.State, "containers") }

// own takes the lock that marks this process as the owner of its containers.
func (e *engine) own(o *compose.Opener) (err error) {
	if e.lock != nil {
		return nil
	}
	if err = os.MkdirAll(locks(o), 0o700); err == nil {
		e.lock, err = process.NewLock(filepath.Join(locks(o), e.session), []byte(e.cli.DaemonHost()))
	}
	if err != nil {
		return fmt.Errorf("record the owner of the containers: %w", err)
	}
	return nil
}

// sweep removes the containers, networks and volumes of killed mqlab processes that no reaper cleaned up.
func (e *engine) sweep(ctx context.Context, o *compose.Opener) error {
	err := process.Orphans(locks(o), func(lock string) (bool, error) {
		if at, err := os.ReadFile(lock); err != nil || string(at) != e.cli.DaemonHost() {
			return false, err
		}
		var found client.ContainerListResult
		err := e.call(ctx, func(ctx context.Context) (err error) {
			found, err = e.cli.ContainerList(ctx, client.ContainerListOptions{All: true, Filters: client.Filters{}.Add("label", labelOwner+"="+filepath.Base(lock))})
			return err
		})
		errs, kept := []error{err}, false
		for _, c := range found.Items {
			if o.Keeps(c.ID, c.Labels[labelProduct]) {
				kept = true
			} else {
				errs = append(errs, e.remove(c.ID))
			}
		}
		if err = errors.Join(errs...); err == nil {
			err = e.removeStorage(ctx, labelOwner+"="+filepath.Base(lock))
		}
		return err == nil && !kept, err
	})
	if err != nil {
		return fmt.Errorf("remove the containers of killed runs: %w", err)
	}
	return nil
}

// Close removes the reaper and closes the engine connection, if any.
func (p *Provider) Close() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	e := p.found
	if e == nil {
		return nil
	}
	p.found = nil
	return errors.Join(e.reaper.close(e), e.lock.Remove(), e.cli.Close())
}

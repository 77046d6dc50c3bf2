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
	tclog "github.com/testcontainers/testcontainers-go/log"

	"github.com/mqlab/mqlab/brokers/process"
	"github.com/mqlab/mqlab/compose"
)

// engine is a container engine that has answered.
type engine struct {
	cli     *client.Client
	session string // marks what this process has made
	prefix  string // before the names of images of the public hub
	reaper  *reaper
	lock    *process.Lock // by which a later mqlab sees whether this one lives
	stuck   atomic.Bool   // it has left an order without an answer
}

// Provider starts the real broker in a container of an engine on this machine,
// as its compose.yml describes it. It remembers the engine once it has answered.
type Provider struct {
	mu     sync.Mutex
	found  *engine
	silent error // of one that was given time enough and did not answer
}

const envEngine = "DOCKER_HOST"

// silence keeps testcontainers, which has one logger for all, from writing to
// standard error.
var silence = sync.OnceFunc(func() { tclog.SetDefault(tclog.NewNoopLogger()) })

// engine finds the engine of this machine, within ctx.
func (p *Provider) engine(ctx context.Context) (*engine, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.found != nil {
		return p.found, nil
	}
	if p.silent != nil {
		return nil, p.silent
	}
	start := time.Now()
	ctx, cancel := context.WithTimeout(ctx, engineNamed)
	defer cancel()
	silence()
	cli, err := connectEngine(ctx, os.Getenv(envEngine))
	if err != nil {
		if time.Since(start) > 2*compose.AutoTimeout {
			p.silent = err
		}
		return nil, err
	}
	cfg := testcontainers.ReadConfig().Config
	e := &engine{cli: cli, session: strings.ToLower(rand.Text()), prefix: cfg.HubImageNamePrefix}
	e.reaper = &reaper{disabled: cfg.RyukDisabled, privileged: cfg.RyukPrivileged}
	p.found = e
	return e, nil
}

// connectEngine connects to the engine at host, or to the one that
// testcontainers finds: of a context, the usual socket, a rootless one.
func connectEngine(ctx context.Context, host string) (*client.Client, error) {
	if err := local(host); err != nil {
		return nil, err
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
		if err = local(cli.DaemonHost()); err != nil {
			return nil, err
		}
		host = cli.DaemonHost()
		var p client.PingResult
		if p, err = cli.Ping(ctx, client.PingOptions{}); err == nil && p.APIVersion != "" && versions.LessThan(p.APIVersion, client.MinAPIVersion) {
			return nil, fmt.Errorf("the container engine at %s is too old: its API is %s, mqlab needs %s at least (Docker 19.03)", host, p.APIVersion, client.MinAPIVersion)
		}
	}
	switch {
	case err == nil:
		return cli, nil
	case errors.Is(err, fs.ErrPermission) || strings.Contains(err.Error(), "permission denied"):
		return nil, fmt.Errorf("the container engine at %s may not be used by this user (add it to the group of the socket, or set %s to a rootless engine)", where(host), envEngine)
	case ctx.Err() != nil:
		return nil, fmt.Errorf("no container engine answered in time at %s: %w (%s says where it is)", where(host), context.Cause(ctx), envEngine)
	}
	return nil, fmt.Errorf("no container engine answers at %s (start one, or set %s): %s", where(host), envEngine, strings.ReplaceAll(err.Error(), "\n", "; "))
}

func where(host string) string {
	if host == "" {
		return "the usual places"
	}
	return host
}

// local refuses an engine on another machine: brokers are published on the
// loopback interface of theirs.
func local(host string) error {
	u, err := url.Parse(host)
	if err != nil {
		return fmt.Errorf("%s is not an address: %q", envEngine, host)
	}
	switch {
	case host == "", u.Scheme == "unix", u.Scheme == "npipe", u.Hostname() == "localhost", strings.HasPrefix(u.Hostname(), "127."), u.Hostname() == "::1":
		return nil
	}
	return fmt.Errorf("the container engine at %s is on another machine, where brokers could not be reached; use one of this machine, or start a broker there (compose/*/compose.yml) and name its URL", host)
}

// The labels of everything that mqlab makes on an engine.
const (
	labelState   = "mqlab.state"   // the state folder, for listings
	labelSession = "mqlab.session" // what the reaper removes when mqlab is gone
	labelOwner   = "mqlab.owner"   // the name of the lock, for the sweep
	labelProduct = "mqlab.product"
)

func (e *engine) labels(o *compose.Opener, product string) map[string]string {
	return map[string]string{labelState: o.State, labelSession: e.session, labelOwner: e.session, labelProduct: product}
}

// locks is the folder of the locks of those who have containers; each says on
// which engine.
func locks(o *compose.Opener) string { return filepath.Join(o.State, "containers") }

// own makes this process the owner of what it will make on the engine.
func (e *engine) own(o *compose.Opener) (err error) {
	if e.lock != nil {
		return nil
	}
	if err = os.MkdirAll(locks(o), 0o700); err == nil {
		e.lock, err = process.NewLock(filepath.Join(locks(o), e.session), []byte(e.cli.DaemonHost()))
	}
	if err != nil {
		return fmt.Errorf("remember who has containers: %w", err)
	}
	return nil
}

// sweep removes the containers of killed mqlabs where no reaper did it.
func (e *engine) sweep(ctx context.Context, o *compose.Opener) error {
	err := process.Orphans(locks(o), func(lock string) (bool, error) {
		if at, err := os.ReadFile(lock); err != nil || string(at) != e.cli.DaemonHost() {
			return false, err
		}
		var found client.ContainerListResult
		err := e.order(ctx, func(ctx context.Context) (err error) {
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
		err = errors.Join(errs...)
		return err == nil && !kept, err
	})
	if err != nil {
		return fmt.Errorf("remove the containers of killed runs: %w", err)
	}
	return nil
}

// Close lets go of the engine, if one was used.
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

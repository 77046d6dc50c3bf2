package native

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/compose"
)

// StandIns is the provider that starts simulated brokers, each in a separate process.
type StandIns struct{ guards }

// Missing always returns nil, because simulated brokers are built in.
func (StandIns) Missing(context.Context, *compose.Opener, string) error { return nil }

// Install does nothing.
func (StandIns) Install(context.Context, *compose.Opener, string) error { return nil }

// Ready marks the broker as simulated.
func (StandIns) Ready(context.Context, *compose.Opener, string) string { return "ready (simulated)" }

// simulatedTimeout limits the start of a simulated broker, which takes milliseconds.
const simulatedTimeout = 10 * time.Second

// Start starts a simulated broker under a guard.
func (StandIns) Start(ctx context.Context, o *compose.Opener, d brokers.Driver) (compose.Running, error) {
	f, err := newFolder(o, d.Name())
	if err != nil {
		return nil, err
	}
	announce := filepath.Join(f.dir, "address")
	argv := append(append([]string(nil), o.Program...), "embedded", d.Name(), "--announce", announce, "--dir", filepath.Join(f.dir, "data"))
	p, err := startGuarded(o, d.Name(), f, guardSpec{Commands: [][]string{argv}, Env: os.Environ()})
	if err != nil {
		return nil, err
	}
	var at brokers.Address
	p.ready = func(ctx context.Context) (string, error) {
		b, err := os.ReadFile(announce)
		if err != nil {
			return "", err
		}
		if at, err = brokers.ParseAddress(strings.TrimSpace(string(b))); err != nil {
			return "", err
		}
		return "", listens(ctx, port(at)) // after a restart, the file exists before the broker listens
	}
	if _, err := p.awaitReady(ctx, simulatedTimeout); err != nil {
		return nil, errors.Join(fmt.Errorf("start the simulated %s: %w", d.Name(), err), p.Release())
	}
	p.origin = simulatedOrigin(o, d, at)
	return p, nil
}

func simulatedOrigin(o *compose.Opener, d brokers.Driver, at brokers.Address) brokers.Origin {
	return brokers.Origin{Product: d.Name(), Provider: compose.Embedded, Version: o.Version, Address: at,
		Lacks: append(slices.Clip(o.Product(d.Name()).Lacks), brokers.Network)}
}

// port returns the port of a simulated broker's address.
func port(at brokers.Address) int {
	n, err := strconv.Atoi(at.URL().Port())
	if err != nil {
		return 0
	}
	return n
}

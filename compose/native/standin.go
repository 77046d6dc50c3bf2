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

// StandIns starts mqlab's own stand-in, in a process of its own.
type StandIns struct{ guards }

// Missing is nothing: it is a part of mqlab.
func (StandIns) Missing(context.Context, *compose.Opener, string) error { return nil }

// Install has nothing to get.
func (StandIns) Install(context.Context, *compose.Opener, string) error { return nil }

// Ready says that it is not the real one.
func (StandIns) Ready(context.Context, *compose.Opener, string) string { return "ready (simulated)" }

// embeddedTimeout bounds the start of a stand-in, which takes milliseconds.
const embeddedTimeout = 10 * time.Second

// Start brings a stand-in up.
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
		return "", listens(ctx, port(at)) // after a kill the file is older than the broker
	}
	if _, err := p.awaitReady(ctx, embeddedTimeout); err != nil {
		return nil, errors.Join(fmt.Errorf("start the embedded %s: %w", d.Name(), err), p.Release())
	}
	p.origin = brokers.Origin{Product: d.Name(), Provider: compose.Embedded, Version: o.Version, Address: at,
		Lacks: append(slices.Clip(o.Product(d.Name()).Lacks), brokers.Network)}
	return p, nil
}

// port is that of an address of our own, which always has one.
func port(at brokers.Address) int {
	n, err := strconv.Atoi(at.URL().Port())
	if err != nil {
		return 0
	}
	return n
}

// Package compose is where brokers come from: the real one in a container or as
// a plain process (native), mqlab's stand-in in a process of its own (embedded),
// or an address that the user gives (url). It knows neither products nor how a
// provider works: both are handed in.
package compose

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/mqlab/mqlab/brokers"
)

// Opener opens brokers for runs. Close ends what they had in common.
type Opener struct {
	Registry *brokers.Registry
	Program  []string // argv of mqlab's own executable, for guard and embedded
	State    string   // the folder that remembers brokers over runs
	Version  string   // mqlab's own, as the version of its stand-ins
	// Providers are those of this package's names.
	Providers map[string]Provider
	// Product is what the providers must know of a product of the registry.
	Product func(name string) Product
	// Note is called with one line about what was taken and why.
	Note func(string)
}

// Open brings up or adopts a broker of a product. A provider that was named
// never falls back to another.
func (o *Opener) Open(ctx context.Context, product string, choices []Choice) (brokers.Control, error) {
	d, want, kept, err := o.asked(ctx, product, choices)
	if err != nil {
		return nil, err
	}
	if strings.Contains(want, "://") {
		return o.adopt(ctx, d, want)
	}
	if kept != nil && (want == Auto || want == kept.Provider || want == Real && kept.Provider != Embedded) {
		c, err := o.adoptKept(ctx, kept, d)
		if err == nil || want != Auto && want != Real || ctx.Err() != nil {
			return c, err
		}
		o.Say(err.Error()) // it may be another container's, with the same state folder
	}
	return o.startFresh(ctx, d, want)
}

// OpenOwn brings up a broker for one run that does something to its process:
// never one that runs already. For an address it is brokers.ErrNotOurs.
func (o *Opener) OpenOwn(ctx context.Context, product string, choices []Choice) (brokers.Control, error) {
	d, want, kept, err := o.asked(ctx, product, choices)
	if err != nil {
		return nil, err
	}
	if strings.Contains(want, "://") {
		return nil, fmt.Errorf("it does something to the broker's process, and %w: it was given as a URL", brokers.ErrNotOurs)
	}
	if kept != nil && (want == Auto || want == Real && kept.Provider != Embedded) {
		want = kept.Provider
	}
	return o.startFresh(ctx, d, want)
}

// asked is what the user wants of a product: a provider, for which kept may be there
// already, or a URL.
func (o *Opener) asked(ctx context.Context, product string, choices []Choice) (d brokers.Driver, want string, kept *Kept, err error) {
	want = choose(product, choices)
	if d, err = o.Registry.Driver(product); err == nil && !strings.Contains(want, "://") {
		kept, err = o.Kept(ctx, product)
	}
	return d, want, kept, err
}

func (o *Opener) provider(name string) (Provider, error) {
	if p, ok := o.Providers[name]; ok {
		return p, nil
	}
	return nil, unknown(name)
}

func (o *Opener) startFresh(ctx context.Context, d brokers.Driver, want string) (brokers.Control, error) {
	if want == Auto || want == Real {
		return o.auto(ctx, d, want)
	}
	p, err := o.provider(want)
	if err != nil {
		return nil, err
	}
	if err := p.Missing(ctx, o, d.Name()); err != nil && !errors.Is(err, ErrNotPulled) {
		return nil, err
	}
	o.Say(taken(want, d.Name()))
	return o.start(ctx, p, d)
}

// startTries is how often a start is tried when another process took a port
// between its choosing and its binding.
const startTries = 3

// start brings a broker up, if need be with other ports.
func (o *Opener) start(ctx context.Context, p Provider, d brokers.Driver) (run Running, err error) {
	for range startTries {
		if run, err = p.Start(ctx, o, d); err == nil || !portTaken(err.Error()) {
			break
		}
	}
	return run, err
}

// portTaken looks for what the brokers say when they cannot bind a port: Erlang,
// Java's NIO, Netty.
func portTaken(said string) bool {
	return slices.ContainsFunc([]string{"eaddrinuse", "already in use", "already allocated"}, func(s string) bool {
		return strings.Contains(said, s)
	})
}

// taken says which provider was taken.
func taken(provider, product string) string {
	if provider == Embedded {
		product += " (simulated)"
	}
	return fmt.Sprintf("broker: %s for %s", provider, product)
}

// auto takes the first provider that is ready; of a stand-in it says why no other.
func (o *Opener) auto(ctx context.Context, d brokers.Driver, want string) (brokers.Control, error) {
	var why []string
	for _, name := range providers() {
		if want == Real && name == Embedded {
			break
		}
		p, err := o.provider(name)
		if err != nil {
			return nil, err
		}
		asked, cancel := context.WithTimeout(ctx, AutoTimeout)
		err = p.Missing(asked, o, d.Name())
		cancel()
		if err != nil {
			why = append(why, fmt.Sprintf("%s is %v", name, err))
			continue
		}
		if name != Embedded {
			why = nil // a real one is what was wanted
		}
		o.Say(strings.Join(append([]string{taken(name, d.Name())}, why...), "; "))
		return o.start(ctx, p, d)
	}
	return nil, fmt.Errorf("no %s broker for %s: %s", want, d.Name(), strings.Join(why, "; "))
}

// Say notes one line about what is done.
func (o *Opener) Say(s string) {
	if o.Note != nil {
		o.Note(s)
	}
}

// AutoTimeout bounds the question whether a provider is ready when nobody has
// named it.
const AutoTimeout = 500 * time.Millisecond

// adoptTimeout bounds the first question to a broker that the user runs; one of
// another kind may never answer it.
const adoptTimeout = 5 * time.Second

// adopt takes a broker that the user runs.
func (o *Opener) adopt(ctx context.Context, d brokers.Driver, url string) (brokers.Control, error) {
	a, err := brokers.ParseAddress(url)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, adoptTimeout)
	defer cancel()
	version, err := d.Probe(ctx, a)
	if err != nil {
		return nil, fmt.Errorf("reach the %s at %s: %w", d.Name(), a, err)
	}
	return adopted{brokers.Origin{Product: d.Name(), Provider: URL, Version: version, Address: a, Adopted: true}}, nil
}

// adopted is a broker that runs without mqlab.
type adopted struct{ origin brokers.Origin }

func (a adopted) Origin() brokers.Origin { return a.origin }
func (a adopted) Died() <-chan struct{}  { return nil }
func (a adopted) Log() []byte            { return nil }
func (a adopted) Release() error         { return nil }

// Act does nothing to a broker that somebody else runs.
func (a adopted) Act(_ context.Context, act brokers.Act) error {
	return fmt.Errorf("%s the broker: %w", act, brokers.ErrNotOurs)
}

// Close lets go of what the providers hold. Brokers are released before.
func (o *Opener) Close() error {
	var errs []error
	for _, p := range o.Providers {
		errs = append(errs, p.Close())
	}
	return errors.Join(errs...)
}

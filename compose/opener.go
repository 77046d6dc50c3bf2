// Package compose provides brokers for runs: a real broker in a container or as a native
// process, a simulated broker, or an existing broker at a URL. The package chooses a provider
// and tracks kept brokers. The caller supplies the products and providers.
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

// Opener opens brokers for runs. Close releases the providers' shared resources.
type Opener struct {
	Registry *brokers.Registry
	Program  []string // mqlab's argv prefix, for the hidden commands guard and embedded
	State    string   // the folder for state that outlives a run
	Version  string   // mqlab's version, which simulated brokers report
	// Providers maps Container, Native and Embedded to their implementations.
	Providers map[string]Provider
	// Product returns the start-up description of a product in the registry.
	Product func(name string) Product
	// Note receives progress lines, such as the chosen provider.
	Note func(string)
}

// Open starts or adopts a broker. An explicitly named provider never falls back to another
// provider.
func (o *Opener) Open(ctx context.Context, product string, choices []Choice) (brokers.Control, error) {
	d, want, kept, err := o.asked(ctx, product, choices)
	if err != nil {
		return nil, err
	}
	if strings.Contains(want, "://") {
		return o.adopt(ctx, d, want)
	}
	if kept != nil && kept.satisfies(want) {
		c, err := o.adoptKept(ctx, kept, d)
		fallBack := err != nil && automatic(want) && ctx.Err() == nil
		if !fallBack {
			return c, err
		}
		o.Say(err.Error()) // the broker may run in another container that shares the state folder
	}
	return o.startFresh(ctx, d, want)
}

// satisfies reports whether the kept broker matches the user's choice of provider.
func (k *Kept) satisfies(want string) bool {
	if want == Real {
		return k.Provider != Embedded
	}
	return want == Auto || want == k.Provider
}

// OpenOwn starts a private broker for a run that acts on the broker's process. If the user
// chose a URL, OpenOwn returns brokers.ErrNotOurs.
func (o *Opener) OpenOwn(ctx context.Context, product string, choices []Choice) (brokers.Control, error) {
	d, want, kept, err := o.asked(ctx, product, choices)
	if err != nil {
		return nil, err
	}
	if strings.Contains(want, "://") {
		return nil, fmt.Errorf("the lab controls the broker's process, and %w: the broker was given as a URL; use --broker real instead", brokers.ErrNotOurs)
	}
	if kept != nil && kept.satisfies(want) {
		want = kept.Provider
	}
	return o.startFresh(ctx, d, want)
}

// asked returns the provider or URL that the user chose. Unless the choice is a URL, asked
// also returns the kept broker, if any.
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
	if automatic(want) {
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

// startTries limits the attempts when another process takes a chosen port before the broker
// binds it.
const startTries = 3

// start starts a broker, retrying with new ports if necessary.
func (o *Opener) start(ctx context.Context, p Provider, d brokers.Driver) (run Running, err error) {
	for range startTries {
		if run, err = p.Start(ctx, o, d); err == nil || !portTaken(err.Error()) {
			break
		}
	}
	return run, err
}

// portTaken recognizes the bind errors of Erlang, Java and the container engine.
func portTaken(said string) bool {
	return slices.ContainsFunc([]string{"eaddrinuse", "already in use", "already allocated"}, func(s string) bool {
		return strings.Contains(said, s)
	})
}

// taken returns the line that announces the chosen provider.
func taken(provider, product string) string {
	return fmt.Sprintf("broker: %s for %s", DisplayName(provider), product)
}

// auto uses the first available provider. When falling back to a simulated broker, auto
// reports why the others are unavailable.
func (o *Opener) auto(ctx context.Context, d brokers.Driver, want string) (brokers.Control, error) {
	name, why := o.firstAvailable(ctx, d.Name(), want)
	if name == "" {
		return nil, fmt.Errorf("no %s broker for %s: %s", want, d.Name(), strings.Join(why, "; "))
	}
	if name != Embedded {
		why = nil // a real broker needs no explanation
	}
	o.Say(strings.Join(append([]string{taken(name, d.Name())}, why...), "; "))
	return o.start(ctx, o.Providers[name], d)
}

// firstAvailable returns the provider for auto or real, or "", and why the earlier ones are unavailable.
func (o *Opener) firstAvailable(ctx context.Context, product, want string) (provider string, why []string) {
	for _, name := range providers() {
		if want == Real && name == Embedded {
			break
		}
		p, err := o.provider(name)
		if err == nil {
			asked, cancel := context.WithTimeout(ctx, AutoTimeout)
			err = p.Missing(asked, o, product)
			cancel()
		}
		if err == nil {
			return name, why
		}
		why = append(why, fmt.Sprintf("%s is %v", name, err))
	}
	return "", why
}

// Simulates predicts whether Open will return a simulated broker. It starts nothing.
func (o *Opener) Simulates(ctx context.Context, product string, choices []Choice) bool {
	_, want, kept, err := o.asked(ctx, product, choices)
	switch {
	case err != nil: // Open reports it
		return false
	case want != Auto:
		return want == Embedded
	case kept != nil:
		return kept.Provider == Embedded
	}
	provider, _ := o.firstAvailable(ctx, product, want)
	return provider == Embedded
}

// Say passes a progress line to Note, if set.
func (o *Opener) Say(s string) {
	if o.Note != nil {
		o.Note(s)
	}
}

// AutoTimeout limits each provider's availability check during automatic selection.
const AutoTimeout = 500 * time.Millisecond

// adoptTimeout limits the first request to an existing broker. A broker of another product may
// never answer.
const adoptTimeout = 5 * time.Second

// adopt connects to a broker that the user runs.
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

// adopted is a broker that this process did not start.
type adopted struct{ origin brokers.Origin }

func (a adopted) Origin() brokers.Origin { return a.origin }
func (a adopted) Died() <-chan struct{}  { return nil }
func (a adopted) Log() []byte            { return nil }
func (a adopted) Release() error         { return nil }

// Act always fails, because mqlab does not control an adopted broker.
func (a adopted) Act(_ context.Context, act brokers.Act) error {
	return fmt.Errorf("%s the broker: %w", act, brokers.ErrNotOurs)
}

// Close closes the providers. Release all brokers first.
func (o *Opener) Close() error {
	var errs []error
	for _, p := range o.Providers {
		errs = append(errs, p.Close())
	}
	return errors.Join(errs...)
}

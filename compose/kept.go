package compose

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/textfile"
)

// Kept is a broker that `mqlab broker up` has left running.
type Kept struct {
	Product  string    `json:"product"`
	Provider string    `json:"provider"`
	Version  string    `json:"version"`
	Address  string    `json:"address"`       // includes the password; only the owner can read the file
	Dir      string    `json:"dir,omitempty"` // the name of the broker's folder
	Started  time.Time `json:"started"`
	PID      int       `json:"pid,omitempty"` // the guard's pid, in the guard's pid namespace

	// For containers only: the ID, the engine's address and the image.
	Container string `json:"container,omitempty"`
	Engine    string `json:"engine,omitempty"`
	Image     string `json:"image,omitempty"`
}

// Shown returns the address without its password.
func (k *Kept) Shown() string {
	a, err := brokers.ParseAddress(k.Address)
	if err != nil {
		return "?"
	}
	return a.String()
}

// Ports returns the ports in the broker's address.
func (k *Kept) Ports() []Port {
	a, err := brokers.ParseAddress(k.Address)
	if err != nil {
		return nil
	}
	var ports []Port
	add := func(use string, u *url.URL) {
		if n, err := strconv.ParseUint(u.Port(), 10, 16); err == nil {
			ports = append(ports, Port{Number: uint32(n), For: use})
		}
	}
	add("clients", a.URL())
	settings := a.URL().Query()
	for _, name := range slices.Sorted(maps.Keys(settings)) {
		if u, err := url.Parse(settings.Get(name)); err == nil {
			add(name, u)
		}
	}
	return ports
}

// Page returns the URL of the broker's web UI, or "".
func (o *Opener) Page(k *Kept) string {
	a, err := brokers.ParseAddress(k.Address)
	page := o.Product(k.Product).Page
	hasPage := page != nil && k.Provider != Embedded
	if hasPage && err == nil {
		return page(a)
	}
	return ""
}

// Log returns a kept broker's output: the tail for a container, everything for a process. With
// follow, the reader streams until ctx is cancelled or the broker exits.
func (o *Opener) Log(ctx context.Context, k *Kept, follow bool) (io.ReadCloser, error) {
	p, err := o.provider(k.Provider)
	if err != nil {
		return nil, err
	}
	return p.Log(ctx, o, k, follow)
}

// Usage returns a kept broker's resource usage. The result is zero if the broker runs on
// another machine or in another container that shares the state folder.
func (o *Opener) Usage(ctx context.Context, k *Kept) (Usage, error) {
	p, err := o.provider(k.Provider)
	if err != nil {
		return Usage{}, err
	}
	u, err := p.Usage(ctx, o, k)
	if err != nil {
		return Usage{}, fmt.Errorf("inspect the kept %s: %w", k.Product, err)
	}
	for i := range u.Ports {
		for _, known := range k.Ports() {
			if known.Number == u.Ports[i].Number {
				u.Ports[i].For = known.For
			}
		}
	}
	nameless := func(p Port) bool { return p.For == "" }
	u.Ports = slices.Concat(slices.DeleteFunc(slices.Clone(u.Ports), nameless),
		slices.DeleteFunc(u.Ports, func(p Port) bool { return !nameless(p) }))
	return u, nil
}

// KeptFile returns the path of a kept broker's record. Deleting the record stops a native or
// simulated broker at once, and a container at the next sweep.
func (o *Opener) KeptFile(product string) string {
	return filepath.Join(o.State, "kept", product+".json")
}

// Kept returns the product's kept broker, or nil. If the broker has exited, Kept deletes its
// record.
func (o *Opener) Kept(ctx context.Context, product string) (*Kept, error) {
	k, err := o.readKept(product)
	if k == nil || err != nil {
		return nil, err
	}
	p, err := o.provider(k.Provider)
	alive := false
	if err == nil {
		alive, err = p.Runs(ctx, o, k)
	}
	if err != nil {
		return nil, fmt.Errorf("look for a kept %s: %w (remove %s if nothing is kept)", product, err, o.KeptFile(product))
	}
	if !alive {
		return nil, o.Forget(product)
	}
	return k, nil
}

// Keeps reports whether a container is the product's kept broker.
func (o *Opener) Keeps(id, product string) bool {
	k, err := o.readKept(product)
	return err != nil || k != nil && k.Container == id // if in doubt, keep the container
}

// readKept reads the record of a kept broker, which may have ended.
func (o *Opener) readKept(product string) (*Kept, error) {
	b, err := textfile.ReadBytes(o.KeptFile(product), textfile.Small)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	var k Kept
	if err == nil {
		err = json.Unmarshal(b, &k)
	}
	if err != nil {
		return nil, fmt.Errorf("look for a kept %s: read %s: %w (remove the file if nothing is kept)", product, o.KeptFile(product), err)
	}
	return &k, nil
}

// Forget deletes a kept broker's record. A missing record is not an error, because another
// mqlab may have deleted it.
func (o *Opener) Forget(product string) error {
	if err := os.Remove(o.KeptFile(product)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("delete the record of the kept %s: %w", product, err)
	}
	return nil
}

// adoptKept checks that a kept broker answers and returns it for a run.
func (o *Opener) adoptKept(ctx context.Context, k *Kept, d brokers.Driver) (brokers.Control, error) {
	at, err := brokers.ParseAddress(k.Address)
	if err == nil {
		ctx, cancel := context.WithTimeout(ctx, adoptTimeout)
		defer cancel()
		_, err = d.Probe(ctx, at)
	}
	if err != nil {
		return nil, fmt.Errorf("adopt the kept %s: %w (mqlab broker down %s stops the broker)", d.Name(), err, d.Name())
	}
	origin := brokers.Origin{Product: d.Name(), Provider: k.Provider, Version: k.Version, Image: k.Image, Address: at, Adopted: true}
	if k.Provider == Embedded {
		origin.Lacks = o.Product(k.Product).Lacks
	}
	return adopted{origin}, nil
}

// Up starts a broker that outlives mqlab. If the product already has a kept broker, Up returns
// that broker and started is false.
func (o *Opener) Up(ctx context.Context, product, want string) (k *Kept, started bool, err error) {
	want = canonical(want)
	d, err := o.Registry.Driver(product)
	if err != nil {
		return nil, false, err
	}
	if k, err := o.Kept(ctx, product); k != nil || err != nil {
		otherProvider := k != nil && want != Auto && want != k.Provider
		if otherProvider {
			return nil, false, fmt.Errorf("a %s %s is already running; mqlab broker down %s stops the broker", DisplayName(k.Provider), product, product)
		}
		return k, false, err
	}
	if want == Auto {
		want = Native
	}
	p, err := o.provider(want)
	if err != nil {
		return nil, false, err
	}
	if err := p.Missing(ctx, o, product); err != nil && !errors.Is(err, ErrNotPulled) {
		return nil, false, fmt.Errorf("start a %s %s: %w", want, product, err)
	}
	run, err := o.start(ctx, p, d)
	if err != nil {
		return nil, false, err
	}
	return o.keep(ctx, run)
}

// Keep leaves running a broker that Open started, and returns nil for an adopted broker. If
// the product already has a kept broker, that broker stays and started is false.
func (o *Opener) Keep(ctx context.Context, c brokers.Control) (k *Kept, started bool, err error) {
	run, ok := c.(Running)
	if !ok {
		return nil, false, nil
	}
	select {
	case <-run.Died():
		return nil, false, errors.Join(fmt.Errorf("keep the %s: the process has exited", run.Origin().Product), run.Release())
	default:
		return o.keep(ctx, run)
	}
}

func (o *Opener) keep(ctx context.Context, run Running) (k *Kept, started bool, err error) {
	record, origin := run.Record(), run.Origin()
	k = &record
	k.Product, k.Provider, k.Version, k.Address, k.Started = origin.Product, origin.Provider, origin.Version, origin.Address.Secret(), time.Now().UTC()
	if err := o.saveKept(k); err != nil {
		err = errors.Join(err, run.Release())
		if other, _ := o.Kept(ctx, k.Product); other != nil && errors.Is(err, fs.ErrExist) {
			return other, false, nil // another mqlab won the race
		}
		return nil, false, err
	}
	// If mqlab is killed before this line, the guard or reaper stops the broker and the record is
	// stale.
	return k, true, run.Keep()
}

// saveKept writes the record atomically and fails if a record exists, so only the first of two
// concurrent starts succeeds.
func (o *Opener) saveKept(k *Kept) error {
	path := o.KeptFile(k.Product)
	b, err := json.Marshal(k)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(path), 0o700)
	}
	fresh := fmt.Sprintf("%s.%d", path, os.Getpid())
	if err == nil {
		err = os.WriteFile(fresh, b, 0o600)
	}
	if err == nil {
		err = errors.Join(os.Link(fresh, path), os.Remove(fresh))
	}
	if err != nil {
		return fmt.Errorf("save the record of the kept %s: %w", k.Product, err)
	}
	return nil
}

// Down stops a kept broker and waits for the clean-up. The result is nil if no broker was
// kept.
func (o *Opener) Down(ctx context.Context, product string) (*Kept, error) {
	k, err := o.Kept(ctx, product)
	if k == nil || err != nil {
		return nil, err
	}
	p, err := o.provider(k.Provider)
	if err == nil {
		err = p.End(ctx, o, k)
	}
	if err != nil {
		return nil, fmt.Errorf("stop the kept %s: %w", product, err)
	}
	return k, nil
}

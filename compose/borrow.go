package compose

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/mqlab/mqlab/brokers"
	"github.com/mqlab/mqlab/internal/process"
)

// A test never shares a broker with real messages. Of a broker at a URL, it borrows a private part, or else the whole
// broker if that is empty and disposable.

// loanTimeout limits the wait for a borrowed broker, and for its clean-up. Kafka aborts an open transaction after a minute.
const loanTimeout = 3 * time.Minute

// OpenForTest returns an empty broker that no other program uses. If the broker at a URL cannot be borrowed, that URL
// only chooses the product, and a note says why. disposable is set if that broker exists only for the test.
func (o *Opener) OpenForTest(ctx context.Context, product string, choices []Choice, disposable bool) (brokers.Control, error) {
	if url := choose(product, choices); strings.Contains(url, "://") {
		d, err := o.Registry.Driver(product)
		if err != nil {
			return nil, err
		}
		theirs, err := o.adopt(ctx, d, url)
		if err != nil {
			return nil, err
		}
		control, err := o.borrow(ctx, d, theirs.Origin(), disposable)
		if !errors.As(err, new(sharedError)) {
			return control, err
		}
		o.Say(fmt.Sprintf("the test leaves the %s at %s alone, and gets a broker of its own: %v", product, theirs.Origin().Address, err))
		choices = nil
	}
	// Each experiment needs an empty broker, and a real one is slower to provide and cannot skip time.
	return o.OpenOwn(ctx, product, withoutURLs(PreferSimulated(o.Registry, choices)))
}

// OpenAnother returns a further broker like one from OpenForTest.
func (o *Opener) OpenAnother(ctx context.Context, like brokers.Control) (brokers.Control, error) {
	if l, isLoan := like.(*loan); isLoan {
		return o.borrow(ctx, l.driver, l.lender, true)
	}
	return o.OpenOwn(ctx, like.Origin().Product, []Choice{{want: like.Origin().Provider}})
}

// sharedError says why a test cannot have a broker to itself, and what the user can do.
type sharedError struct{ error }

func shared(format string, args ...any) error {
	return sharedError{fmt.Errorf(format+"; --broker real starts a real one", args...)}
}

// loan is a borrowed broker.
type loan struct {
	adopted
	driver   brokers.Driver
	lender   brokers.Origin
	giveBack func() error
}

func (l *loan) Release() error { return l.giveBack() }

func (o *Opener) borrow(ctx context.Context, d brokers.Driver, lender brokers.Origin, disposable bool) (brokers.Control, error) {
	limited, cancel := context.WithTimeout(ctx, loanTimeout)
	defer cancel()
	l := &loan{adopted: adopted{lender}, driver: d, lender: lender}
	l.origin.Adopted = false
	var giveBack func(context.Context) error
	var err error
	switch d := d.(type) {
	case brokers.Divider:
		l.origin.Borrowed = "a temporary virtual host on " + lender.Address.URL().Host
		l.origin.Address, giveBack, err = o.borrowPart(limited, d, lender.Address)
	case brokers.Vacancy:
		if !disposable {
			return nil, shared("each fault needs an empty broker; add --disposable if that one is empty and exists only for the test")
		}
		l.origin.Borrowed = "the disposable broker at " + lender.Address.URL().Host + ", emptied after each run"
		giveBack, err = o.borrowWhole(limited, d, lender.Address)
	default:
		err = shared("each fault needs an empty broker")
	}
	if err != nil {
		return nil, err
	}
	l.giveBack = sync.OnceValue(func() error {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), loanTimeout)
		defer cancel()
		return giveBack(ctx)
	})
	return l, nil
}

// loans returns the folder for the locks of a borrowed broker.
func (o *Opener) loans(at brokers.Address) string {
	return filepath.Join(o.State, "loans", at.Scheme()+"-"+strings.ReplaceAll(at.URL().Host, ":", "-"))
}

// borrowPart also removes the parts that a killed mqlab has left. Each part has a locked file with its name.
func (o *Opener) borrowPart(ctx context.Context, d brokers.Divider, at brokers.Address) (part brokers.Address, giveBack func(context.Context) error, err error) {
	dir, name := o.loans(at), "mqlab-"+strings.ToLower(rand.Text()[:10])
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return part, nil, fmt.Errorf("note the temporary virtual host: %w", err)
	}
	_ = process.Orphans(dir, func(path string) (bool, error) { // the next test tries again
		err := d.RemovePart(ctx, at, filepath.Base(path))
		return err == nil, err
	})
	lock, err := process.NewLock(filepath.Join(dir, name), nil)
	if err != nil {
		return part, nil, fmt.Errorf("note the temporary virtual host: %w", err)
	}
	giveBack = func(ctx context.Context) error {
		if err := d.RemovePart(ctx, at, name); err != nil {
			return errors.Join(err, lock.Close())
		}
		return lock.Remove()
	}
	if part, err = d.AddPart(ctx, at, name); err == nil {
		return part, giveBack, nil
	}
	cleanUp, cancel := context.WithTimeout(context.WithoutCancel(ctx), adoptTimeout)
	defer cancel()
	_ = giveBack(cleanUp) // most likely there is no such part
	if errors.Is(err, brokers.ErrRefused) {
		err = shared("%w; a temporary virtual host needs the management API, and a user with the tag administrator", err)
	}
	return part, nil, err
}

// borrowWhole lets the tests of this machine take turns. It never deletes what was there before the run.
func (o *Opener) borrowWhole(ctx context.Context, d brokers.Vacancy, at brokers.Address) (giveBack func(context.Context) error, _ error) {
	lock, err := process.AwaitLock(ctx, o.loans(at)+".lock", nil)
	if err != nil {
		return nil, fmt.Errorf("wait for another test on %s: %w", at, err)
	}
	occupant, err := d.Occupant(ctx, at)
	if occupant != "" {
		err = shared("it has %s, and each fault needs an empty broker", occupant)
	}
	if err != nil {
		return nil, errors.Join(err, lock.Close())
	}
	return func(ctx context.Context) error { return errors.Join(empty(ctx, d, at), lock.Close()) }, nil
}

// empty tries again until the broker has noticed that its clients have gone.
func empty(ctx context.Context, d brokers.Emptier, at brokers.Address) error {
	const pause = 250 * time.Millisecond
	for {
		err := d.Empty(ctx, at)
		if err == nil || errors.Is(err, brokers.ErrConnectionLost) {
			return err
		}
		select {
		case <-ctx.Done():
			return err
		case <-time.After(pause):
		}
	}
}

package tracer

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/mqlab/mqlab/observe/tracer/internal/image"
)

// Images makes the starts of a slow program quick. An image is a start that is frozen right before its first contact with
// the world, such as a connection or a write. A fork is a copy of an image, and goes on from there in its own sandbox.
//
// A fork is like a real start, except that it remembers the image's random seeds, its process ID and the time at which it
// has started. The caller must decide where that does no harm. All methods may be called from any goroutine.
type Images struct {
	ImageRules
	turn      chan struct{} // is full while the images are in use
	current   [2]*frozen    // by Age
	all       []*frozen
	broken    error // why there will be no further image
	shortened bool
}

// ImageRules say which images are worth having.
type ImageRules struct {
	// Saving is the least processor time that an image must have used.
	Saving time.Duration
	// Patience bounds the time until the first contact.
	Patience time.Duration
	// IsLog reports whether it does not matter what a program appends to a file.
	IsLog func(path string) bool
}

// Age says how long ago a fork may seem to have started.
type Age int

const (
	// Fresh is for a fork whose wall clock goes on from the freeze. Its clock must be as far ahead as Images.Lead says.
	Fresh Age = iota
	// Stale is for a fork that finds its wall clock at any later time. It comes from another image than a fresh one.
	Stale
)

const (
	// shelfLife is how far the clock of a fresh image is ahead at first. When the machine's clock has caught up, a new
	// image takes its place. A longer time would outdate copied data.
	shelfLife = 2 * time.Minute
	// longestPause is how much later than the freeze a fresh fork may go on. A real start on a busy machine varies as much.
	longestPause = 5 * time.Second
)

// NewImages returns an empty set. Call Close when all forks have ended.
func NewImages(r ImageRules) *Images { return &Images{ImageRules: r, turn: make(chan struct{}, 1)} }

func (s *Images) lock(ctx context.Context) (unlock func(), _ error) {
	select {
	case s.turn <- struct{}{}:
		return func() { <-s.turn }, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// Lead returns by how much the clock of a new sandbox must be later than usual, so that it can have a fresh fork.
func (s *Images) Lead(ctx context.Context) time.Duration {
	unlock, err := s.lock(ctx)
	if err != nil {
		return 0
	}
	defer unlock()
	f := s.current[Fresh]
	if f == nil || time.Since(f.at) > shelfLife {
		return shelfLife
	}
	return (shelfLife - time.Since(f.at)).Truncate(time.Second) + time.Second
}

// Start is like the function Start, but returns a fork. If necessary, it first takes an image in the same sandbox. An error
// says why the program needs a real start.
func (s *Images) Start(ctx context.Context, o Options, age Age) (*Process, error) {
	switch v := o.view(); {
	case v.Account != nil:
		return nil, errors.New("it runs in a container")
	case v.Root == "":
		return nil, errors.New("its files are a copy instead of an overlay")
	case o.Clock == nil || o.Clock.Err() != nil:
		return nil, errors.New("its clock cannot be moved")
	}
	o.Clock = o.Clock.forNewProgram()
	p, err := s.fork(ctx, o, age)
	if changed, isOutdated := errors.AsType[outdatedError](err); isOutdated && age == Stale {
		s.shorten(ctx, o, changed)
		return s.fork(ctx, o, age)
	}
	return p, err
}

func (s *Images) fork(ctx context.Context, o Options, age Age) (*Process, error) {
	f, err := s.choose(ctx, o, age)
	if err != nil {
		return nil, err
	}
	p, err := f.fork(o)
	if err != nil {
		f.users.Done()
	}
	return p, err
}

// choose returns an image, and counts a user of it.
func (s *Images) choose(ctx context.Context, o Options, age Age) (*frozen, error) {
	unlock, err := s.lock(ctx)
	if err != nil {
		return nil, err
	}
	defer unlock()
	f := s.current[age]
	if expired := f != nil && age == Fresh && f.pause(o.Clock) > shelfLife; f == nil || expired {
		if s.broken != nil {
			return nil, s.broken
		}
		if err := s.replace(ctx, o, age, nil); err != nil {
			if ctx.Err() == nil {
				s.broken = err
			}
			return nil, err
		}
		f = s.current[age]
	}
	if pause := f.pause(o.Clock); pause < 0 || age == Fresh && pause > longestPause {
		return nil, errors.New("its sandbox is not at the time of the image")
	}
	f.users.Add(1)
	return f, nil
}

// shorten replaces the stale image with one that ends before some inputs. It tries that once, because each image
// costs a start.
func (s *Images) shorten(ctx context.Context, o Options, changing []image.Input) {
	unlock, err := s.lock(ctx)
	if err != nil {
		return
	}
	defer unlock()
	if !s.shortened {
		s.shortened, o.Clock = true, new(Clock) // no sandbox is earlier
		_ = s.replace(ctx, o, Stale, changing)  // the old image still serves the starts that it fits
	}
}

// replace takes a new image.
func (s *Images) replace(ctx context.Context, o Options, age Age, changing []image.Input) error {
	limited, cancel := context.WithTimeoutCause(ctx, s.Patience, fmt.Errorf("it makes no contact within %s", s.Patience))
	defer cancel()
	f, err := freeze(limited, o, s.ImageRules, changing)
	if err != nil {
		return err
	}
	if old := s.current[age]; old != nil {
		old.retire()
	}
	s.current[age], s.all = f, append(s.all, f)
	return nil
}

// Close ends the images, as soon as their forks have ended. No other call may follow it or run beside it.
func (s *Images) Close() {
	for _, f := range s.all {
		f.retire()
		<-f.process.Done()
	}
}

package tracer

import (
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/mqlab/mqlab/observe/tracer/internal/image"
)

// frozen is an image, with the thread that traces it.
type frozen struct {
	content
	process *Process
	at      time.Time     // of the freeze, on the machine's clock
	lead    time.Duration // of its wall clock

	users   sync.WaitGroup // the forks, which still name the image's process and threads
	retired chan struct{}
	retire  func() // lets the image end with its last fork
}

func newFrozen(lead time.Duration) *frozen {
	f := &frozen{lead: lead, retired: make(chan struct{})}
	f.retire = sync.OnceFunc(func() { close(f.retired) })
	return f
}

// outdatedError lists the inputs of an image that a real start would find changed.
type outdatedError []image.Input

func (e outdatedError) Error() string {
	first := slices.MinFunc(e, func(a, b image.Input) int { return strings.Compare(a.Path, b.Path) })
	return first.Path + " has changed since the image has read it"
}

// pause returns how much later than the freeze it is on a clock.
func (f *frozen) pause(c *Clock) time.Duration { return time.Since(f.at) + c.Ahead() - f.lead }

package exit

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/spf13/cobra"
)

// echo is the time within which a second Ctrl-C is a copy of the first. `timeout` signals its child and then its group.
const echo = 500 * time.Millisecond

// Interruptible wraps a long-running command. The first signal cancels the command's context for a clean shutdown, and a
// later Ctrl-C kills mqlab. A later SIGTERM does not, because a CI runner sends that before it resorts to SIGKILL.
// Other commands exit on the first signal.
func Interruptible(run func(ctx context.Context, args []string) error) func(*cobra.Command, []string) error {
	return func(cmd *cobra.Command, args []string) error {
		ctx, stop := untilSignal(cmd.Context())
		defer stop()
		err := run(ctx, args)
		if err != nil && ctx.Err() != nil {
			// "context canceled" means nothing to someone who has pressed Ctrl-C.
			return With(Interrupted, errors.New(strings.ReplaceAll(err.Error(), context.Canceled.Error(), "interrupted")))
		}
		return err
	}
}

func untilSignal(ctx context.Context) (_ context.Context, stop func()) {
	ctx, releaseOthers := signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGHUP)
	ctx, releaseCtrlC := signal.NotifyContext(ctx, os.Interrupt)
	ended := make(chan struct{})
	var waiting sync.WaitGroup
	waiting.Go(func() {
		defer releaseCtrlC()
		<-ctx.Done()
		select {
		case <-time.After(echo):
		case <-ended:
		}
	})
	return ctx, func() {
		close(ended)
		releaseOthers()
		waiting.Wait()
	}
}

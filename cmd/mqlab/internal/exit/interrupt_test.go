package exit

import (
	"context"
	"fmt"
	"testing"

	"github.com/spf13/cobra"
)

func TestAnInterruptedCommandSaysSo(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	var cmd cobra.Command
	cmd.SetContext(ctx)
	err := Interruptible(func(ctx context.Context, _ []string) error {
		return EnvironmentError(fmt.Errorf("find the queue: %w", ctx.Err()))
	})(&cmd, nil)
	if Code(err) != Interrupted || err.Error() != "find the queue: interrupted" {
		t.Errorf("exit %d: %v", Code(err), err)
	}
}

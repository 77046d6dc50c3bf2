package store

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"go.uber.org/goleak"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs/role/designs"
	"github.com/mqlab/mqlab/scenario"
)

// envPart selects the helper process that the test binary runs.
const envPart = "MQLAB_STORE_TEST_PART"

// The helper processes.
const (
	partDier    = "dier"
	partClaimer = "claimer"
	partNobody  = "nobody" // claims as an unprivileged user, because root ignores file modes
)

func TestMain(m *testing.M) {
	parts := map[string]func(context.Context, []string) int{partDier: dieInTransaction, partClaimer: claimOnce, partNobody: claimAsNobody}
	if play, ok := parts[os.Getenv(envPart)]; ok {
		os.Exit(play(context.Background(), os.Args[1:]))
	}
	goleak.VerifyTestMain(m)
}

func fail(err error) int {
	fmt.Fprintln(os.Stderr, err)
	return scenario.ExitFailed
}

// dieInTransaction ends the process between a write and its commit.
func dieInTransaction(ctx context.Context, args []string) int {
	s, err := OpenFile(ctx, args[0], "die")
	if err != nil {
		return fail(err)
	}
	err = s.InTx(ctx, func(tx designs.Tx) error {
		if err := errors.Join(tx.Claim(ctx, "k"), tx.Insert(ctx, scenario.Order{ID: "o", CustomerID: "c", Currency: "CNY"}, "k")); err != nil {
			return err
		}
		os.Exit(gate.ExitHalt)
		return nil
	})
	return fail(err)
}

// claimAsNobody runs claimOnce as an unprivileged user.
func claimAsNobody(ctx context.Context, args []string) int {
	if os.Getuid() == 0 {
		if err := errors.Join(syscall.Setgid(65534), syscall.Setuid(65534)); err != nil {
			return fail(err)
		}
	}
	return claimOnce(ctx, args)
}

// claimOnce opens the store and claims a key. The exit code is 0 on success and 10 for a duplicate.
func claimOnce(ctx context.Context, args []string) int {
	s, err := OpenFile(ctx, args[0], "race")
	if err != nil {
		return fail(err)
	}
	defer s.Close() //nolint:errcheck // only the exit code matters
	err = s.InTx(ctx, func(tx designs.Tx) error { return tx.Claim(ctx, "k") })
	switch {
	case errors.Is(err, designs.ErrDuplicate):
		return 10
	case err != nil:
		return fail(err)
	}
	return 0
}

// command returns a command that runs the test binary as a helper process.
func command(t *testing.T, part string, args ...string) *exec.Cmd {
	t.Helper()
	c := exec.CommandContext(t.Context(), os.Args[0], args...)
	c.Env = append(os.Environ(), envPart+"="+part, "GORACE=atexit_sleep_ms=0", "GOCOVERDIR="+t.TempDir())
	return c
}

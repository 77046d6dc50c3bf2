package probe

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

var (
	// contention matches the errors that the running program may cause, by its locks or its connections.
	contention = lazy.Regexp(`(?i)\block(ed|s)?\b|\bbusy\b|too many (clients|connections)|` +
		`max_(user_)?connections|connection slots|max number of clients|\bloading the dataset`)
	// mistyped matches the errors of SQLite that no later write of the program can cure.
	mistyped = lazy.Regexp(`syntax error|incomplete input|unrecognized token|no such (column|function)|readonly`)
)

// Check reads a probe before the first message, and returns an error that no later look would lose:
// a wrong password, an unreachable server or a bad query. A command or an HTTP address is not tried,
// because its error does not tell whether the work is merely missing.
func Check(ctx context.Context, p scenario.Probe) error {
	if p.Kind == scenario.ProbeSQLite { // a program may hold its lock for good
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Second)
		defer cancel()
	} else if p.Kind.PasswordVariable() == "" && p.Kind != scenario.ProbeFile && p.Kind != scenario.ProbeDir {
		return nil
	}
	start := time.Now()
	_, err := Read(ctx, p)
	if err == nil || errors.Is(err, ErrNothingYet) {
		return nil
	}
	cause := errors.Unwrap(err).Error() // without the probe's text
	waited := time.Since(start) >= timeout && !errors.As(err, new(connect.Error))
	if waited || p.Kind == scenario.ProbeSQLite && !mistyped().MatchString(cause) || contention().MatchString(cause) {
		return nil
	}
	return err
}

// withHint tells the user how to give the password if a login has failed.
func withHint(p scenario.Probe, err error) error {
	name := p.Kind.PasswordVariable()
	if name != "" && connect.Refused(err) {
		return fmt.Errorf("%w; pass the address's user with --login USER:PASSWORD, or set %s", err, name)
	}
	return err
}

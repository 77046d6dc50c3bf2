package database

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/mqlab/mqlab/observe/wire"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// ErrOther means that a client looks for no database that mqlab knows.
var ErrOther = errors.New("the client speaks another protocol")

// ErrNotListening means that a client has ignored a greeting. It connects early, and speaks first.
var ErrNotListening = errors.New("the client does not wait for a greeting")

// KindOf returns the kind of server for which the first bytes of a connection are meant. It returns "" and no error
// if it is too early to tell.
func KindOf(first []byte) (scenario.ProbeKind, error) {
	const enough = 32 // bytes
	kind := connect.CredentialsOf(first).Kind
	if kind == "" && len(first) >= enough && !wire.IsTLS(first) {
		return "", ErrOther
	}
	return kind, nil
}

// Identify finds out which server a client expects, without asking the real server. A client that stays silent gets
// the greeting of MySQL. idle reports whether the program has nothing else to do.
func (c *Client) Identify(ctx context.Context, idle func() bool) (scenario.ProbeKind, error) {
	const longestSilence, longestReply = 3 * time.Second, 10 * time.Second
	switch first, err := c.awaitProgram(longestSilence, idle); {
	case errors.Is(err, os.ErrDeadlineExceeded):
		c.greetAsMySQL(ctx)
	case err != nil: // the client has only looked whether the port is open
		return "", err
	case wire.IsTLS(first) && c.startTLS(ctx) != nil:
		return "", ErrOther
	}
	first, err := c.awaitProgram(longestReply, idle)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return "", errors.Join(ErrNotListening, c.setBack())
	}
	for ; err == nil; first, err = c.await(len(first)+1, time.Second) {
		kind, err := KindOf(first)
		if misled := c.greeted != nil && kind != "" && kind != scenario.ProbeMySQL; misled {
			return kind, c.setBack()
		}
		if kind != "" || err != nil {
			return kind, err
		}
	}
	return "", ErrOther
}

// awaitProgram waits for the next bytes. It gives up much sooner if the program is idle.
func (c *Client) awaitProgram(limit time.Duration, idle func() bool) (arrived []byte, err error) {
	const pause, idleWeight = 50 * time.Millisecond, 8
	for silence := pause; ; silence += pause {
		if arrived, err = c.await(1, pause); !errors.Is(err, os.ErrDeadlineExceeded) || silence >= limit {
			return arrived, err
		}
		if idle() {
			silence += idleWeight * pause
		}
	}
}

// FirstBytes waits until the client speaks or hangs up. The bytes stay unread.
func (c *Client) FirstBytes() []byte {
	_, _ = c.in.Peek(1) // the next read gets the error again
	first, _ := c.in.Peek(c.in.Buffered())
	return first
}

// Greeted reports whether the client has waited for a greeting.
func (c *Client) Greeted() bool { return c.greeted != nil }

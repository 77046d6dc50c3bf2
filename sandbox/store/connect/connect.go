// Package connect opens the databases of a user's program, for probes and for the readers of stores.
package connect

import (
	"cmp"
	"errors"
	"net/url"
	"os"
	"time"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/scenario"
)

// Timeout limits each probe or seed operation.
const Timeout = 10 * time.Second

// connectTimeout is shorter than Timeout, so that a silent server differs from a query that waits for a lock.
const connectTimeout = 5 * time.Second

// ErrNothingYet means that the program has not created the probed file or table yet.
var ErrNothingYet = errors.New("the probe finds nothing to read")

// NoPassword as the password of a probe keeps the password in mqlab's own variables from being sent.
const NoPassword = "\x00"

// passwordOf returns the password for a probe's server, or "".
func passwordOf(p scenario.Probe) string {
	if p.Password == NoPassword {
		return ""
	}
	return cmp.Or(p.Password, os.Getenv(p.Kind.PasswordVariable()))
}

// cutSocket returns a URL without its option "socket", and the path in that option.
func cutSocket(address string) (rest, path string) {
	u, err := url.Parse(address)
	if err != nil || !u.Query().Has("socket") {
		return address, ""
	}
	options := u.Query()
	path = options.Get("socket")
	options.Del("socket")
	u.RawQuery = options.Encode()
	return u.String(), path
}

// Error marks an error that came before the query.
type Error struct{ Err error }

func (e Error) Error() string { return e.Err.Error() }

func (e Error) Unwrap() error { return e.Err }

var badLogin = lazy.Regexp(`(?i)password|access denied|NOAUTH|WRONGPASS|authenticat|unauthorized`)

// Refused reports whether an error is the refusal of a login.
func Refused(err error) bool {
	return errors.As(err, new(Error)) && badLogin().MatchString(err.Error())
}

package connect

import (
	"cmp"
	"context"
	"net/url"
	"strings"

	"github.com/mqlab/mqlab/scenario"
)

// Login is the USER:PASSWORD of --login. It may be empty.
type Login string

// PasswordOf returns the password if a user of a database is the login's, and otherwise "".
func (l Login) PasswordOf(kind scenario.ProbeKind, user string) string {
	if kind == scenario.ProbeRedis {
		user = cmp.Or(user, "default")
	}
	if password, found := strings.CutPrefix(string(l), user+":"); found {
		return password
	}
	return ""
}

// Complete gives a probe the password, if its URL names the login's user and has no password of its own.
func (l Login) Complete(p scenario.Probe) scenario.Probe {
	u, err := url.Parse(p.Target)
	if isDatabase := p.Kind.PasswordVariable() != ""; err != nil || !isDatabase {
		return p
	}
	if _, has := u.User.Password(); !has {
		p.Password = cmp.Or(p.Password, l.PasswordOf(p.Kind, cmp.Or(u.User.Username(), u.Query().Get("user"))))
	}
	return p
}

type loginKey struct{}

// WithLogin returns a context in which probes, seeds and the readers of stores know a login.
func WithLogin(ctx context.Context, l Login) context.Context {
	return context.WithValue(ctx, loginKey{}, l)
}

// LoginOf returns the login that WithLogin has put into a context.
func LoginOf(ctx context.Context) Login {
	l, _ := ctx.Value(loginKey{}).(Login)
	return l
}

package connect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/lazy"
	"github.com/mqlab/mqlab/scenario"
)

// Database says how to reach a database.
type Database struct {
	Kind      scenario.ProbeKind
	Address   string   // without a password
	Name      string   // for people
	Passwords []string // that belong to the server, the likeliest first; NoPassword is among them
}

// mostPasswords bounds the attempts to log in, because a server may lock an account.
const mostPasswords = 3

// ErrAmbiguous means that the variables name several databases or users, and the requests show none.
var ErrAmbiguous = errors.New("the program's login is encrypted")

// Find returns the ways to the database of a login: those of the probes, and then the program's own.
// There is none for a server that is not known to be a database.
func (v Variables) Find(ctx context.Context, target string, l Credentials, probes []scenario.Probe) (ways []Database, err error) {
	probed, configured := probeURLs(ctx, probes, target, l.Kind), v.urls(ctx, target, l.Kind)
	for _, u := range slices.Concat(probed, configured) {
		l.Kind = cmp.Or(l.Kind, u.kind)
	}
	if _, known := products[l.Kind]; !known {
		return nil, nil
	}
	groups := v.withoutPasswordOf(ctx, probes, target, l.Kind).groups(ctx, target, l.Kind)
	for _, u := range probed {
		u.password = cmp.Or(u.password, os.Getenv(u.kind.PasswordVariable()))
		ways = append(ways, complete(target, Credentials{Kind: l.Kind, Database: l.Database, Password: l.Password}, u, groups))
		l.Database = cmp.Or(l.Database, u.database())
	}
	if l.hidden() && ways == nil {
		if err := requireAgreement(configured, groups); err != nil {
			return nil, err
		}
	}
	own := serverURL{URL: addressOf(target, l.Kind)}
	if configured != nil {
		own = slices.MaxFunc(configured, func(a, b serverURL) int { return a.likeness(l) - b.likeness(l) })
	}
	return append(ways, complete(target, l, own, groups)), nil
}

// Probed returns the names of the databases that some probes read on a server.
func Probed(ctx context.Context, probes []scenario.Probe, target string) (databases []string) {
	for _, u := range probeURLs(ctx, probes, target, "") {
		databases = append(databases, u.database())
	}
	return databases
}

// requireAgreement returns ErrAmbiguous if two variables name different databases or users.
func requireAgreement(urls []serverURL, groups []group) error {
	type claim struct{ variable, user, database string }
	var claims []claim
	for _, u := range urls {
		claims = append(claims, claim{u.variable, u.user(), u.database()})
	}
	for _, g := range groups {
		claims = append(claims, claim{variable: g.databaseVariable, database: g.database})
	}
	differ := func(a, b string) bool { return a != "" && b != "" && a != b }
	for i, a := range claims {
		for _, b := range claims[:i] {
			if differ(a.user, b.user) || differ(a.database, b.database) {
				return fmt.Errorf("%w, and %s and %s name different databases or users; "+
					"clear the unused variable with --env NAME=, or name the database in a --probe", ErrAmbiguous, a.variable, b.variable)
			}
		}
	}
	return nil
}

// neededOption matches the options of a URL that a probe needs. Any other option may hold a secret.
var neededOption = lazy.Regexp(`(?i)^(host|port|socket|schema|currentSchema|ssl|tls|ssl-?mode|sslrootcert|` +
	`sslcert|sslkey|tlsCAFile|authSource|authMechanism|replicaSet|directConnection)$`)

// complete takes each part of an address from the login, or else from the URL, or else from the variables.
func complete(target string, l Credentials, from serverURL, groups []group) Database {
	user, database := cmp.Or(l.User, from.user()), cmp.Or(l.Database, from.database())
	u, options := *from.URL, from.Query()
	inURL, _ := u.User.Password()
	passwords := []string{l.Password, inURL, options.Get("password"), from.password}
	for _, g := range groups {
		user = cmp.Or(user, g.user)
	}
	if l.Kind == scenario.ProbeMongo && user != "" && database != from.database() {
		options.Set("authSource", cmp.Or(options.Get("authSource"), from.database(), "admin")) // the URL's database has the account
	}
	u.User = url.User(user)
	if user == "" { // such a server often needs no password
		u.User, passwords = nil, append(passwords, NoPassword)
	}
	for _, g := range groups {
		database, passwords = cmp.Or(database, g.database), append(passwords, g.passwords...)
	}
	for name := range options {
		if !neededOption().MatchString(name) {
			options.Del(name)
		}
	}
	u.Path, u.RawQuery = "/"+database, strings.ReplaceAll(options.Encode(), "%2F", "/")
	return Database{l.Kind, u.String(), products[l.Kind].name + " at " + target, attempts(passwords)}
}

// attempts returns the first few distinct passwords, and makes sure of an attempt without any.
func attempts(passwords []string) (chosen []string) {
	for _, p := range append(passwords, NoPassword) {
		fits := len(chosen) < mostPasswords || p == NoPassword
		if fits && p != "" && !slices.Contains(chosen, p) {
			chosen = append(chosen, p)
		}
	}
	return chosen
}

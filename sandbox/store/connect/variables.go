package connect

import (
	"cmp"
	"context"
	"iter"
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/scenario"
)

// Variables are the variables of a program, each NAME=VALUE. The last one wins.
type Variables []string

// products has the name of each kind of server, and the words that its variables have in their names.
var products = map[scenario.ProbeKind]struct{ name, words string }{
	scenario.ProbePostgres: {"PostgreSQL", "PG|POSTGRES|DB|DATABASE|DATASOURCE"},
	scenario.ProbeMySQL:    {"MySQL", "MYSQL|MARIADB|DB|DATABASE|DATASOURCE"},
	scenario.ProbeRedis:    {"Redis", "REDIS|REDISCLI|VALKEY"},
	scenario.ProbeMongo:    {"MongoDB", "MONGO|MONGODB|DB|DATABASE"},
}

// all yields the names and the values that are in force and not empty, the last variable first.
func (v Variables) all() iter.Seq2[string, string] {
	return func(yield func(string, string) bool) {
		seen := map[string]bool{}
		for _, variable := range slices.Backward(v) {
			name, value, _ := strings.Cut(variable, "=")
			counts := !seen[name] && value != ""
			if counts && !yield(name, value) {
				return
			}
			seen[name] = true
		}
	}
}

// urls returns the URLs that name a server. kind may be empty.
func (v Variables) urls(ctx context.Context, target string, kind scenario.ProbeKind) (urls []serverURL) {
	for name, value := range v.all() {
		p, _ := scenario.ParseProbe(value + ": query") // any other value gives a probe without a server
		for _, u := range probeURLs(ctx, []scenario.Probe{p}, target, kind) {
			u.variable = name
			urls = append(urls, u)
		}
	}
	return urls
}

// withoutPasswordOf clears the variable that holds the password of the probes, if they all read other servers.
func (v Variables) withoutPasswordOf(ctx context.Context, probes []scenario.Probe, target string, kind scenario.ProbeKind) Variables {
	probes = slices.DeleteFunc(slices.Clone(probes), func(p scenario.Probe) bool { return p.Kind != kind })
	if len(probes) == 0 || slices.ContainsFunc(probes, func(p scenario.Probe) bool { return leadsTo(ctx, p.Target, target) }) {
		return v
	}
	return append(slices.Clip(v), kind.PasswordVariable()+"=")
}

// group holds the variables whose names begin alike, such as SHOP_DB_HOST and SHOP_DB_PASSWORD.
type group struct {
	stem             string // SHOP_DB
	labelled         bool   // the stem has a prefix, which may stand for another deployment
	addresses        []string
	port, user       string
	passwords        []string
	database         string
	databaseVariable string
}

// groups returns the groups of variables that belong to a server.
func (v Variables) groups(ctx context.Context, target string, kind scenario.ProbeKind) (groups []group) {
	// A framework's own prefix is no label.
	parts := regexp.MustCompile(`^((?:SPRING_(?:DATA_)?|QUARKUS_)?(.*_)??(?:` + products[kind].words + `))_?` +
		`(HOSTS?|HOSTNAME|SERVER|ADDR|ADDRESS|(?:JDBC_)?URL|URI|DSN|PORT|USER|USERNAME|PASS|PASSWORD|PASSWD|PWD|PW|AUTH|NAME|DB|DATABASE)$`)
	for name, value := range v.all() {
		m := parts.FindStringSubmatch(strings.ToUpper(name))
		if m == nil {
			continue
		}
		i := slices.IndexFunc(groups, func(g group) bool { return g.stem == m[1] })
		if i < 0 {
			i, groups = len(groups), append(groups, group{stem: m[1], labelled: m[2] != ""})
		}
		switch g := &groups[i]; m[3] {
		case "PORT":
			g.port = value
		case "USER", "USERNAME":
			g.user = cmp.Or(g.user, value)
		case "PASS", "PASSWORD", "PASSWD", "PWD", "PW", "AUTH":
			g.passwords = append(g.passwords, value)
		case "NAME", "DB", "DATABASE":
			if kind != scenario.ProbeRedis && g.database == "" {
				g.database, g.databaseVariable = value, name
			}
		default:
			g.addresses = append(g.addresses, value)
		}
	}
	return slices.DeleteFunc(groups, func(g group) bool { return !g.belongsTo(ctx, target) })
}

// belongsTo reports whether the group describes a server. A labelled group must name the server's host.
func (g group) belongsTo(ctx context.Context, target string) bool {
	if g.port != "" && !samePort(g.port, target) {
		return false
	}
	if g.addresses == nil {
		return !g.labelled
	}
	return slices.ContainsFunc(g.addresses, func(address string) bool { return leadsTo(ctx, address, target) })
}

package servers

import (
	"bytes"
	"fmt"
	"os"
	"os/user"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/mqlab/mqlab/internal/dbserver"
	"github.com/mqlab/mqlab/internal/dotenv"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/child"
)

// postgres runs a new cluster without TLS, which accepts any password. The cluster has a superuser and a
// database named postgres, and another pair named like the user of this machine. It also has the users
// and the databases that the test mentions; see accounts. The set-up can create more.
func postgres(k kitchen) (recipe, error) {
	pg := dbserver.FindPostgres()
	if pg == nil {
		return recipe{}, missing("PostgreSQL", "apt install postgresql, or brew install postgresql")
	}
	as, err := child.Unprivileged(k.dir)
	if err != nil {
		return recipe{}, fmt.Errorf("PostgreSQL refuses to run as root: %w", err)
	}
	texts := slices.Concat(k.env, k.test.Command, k.test.Probes(), []string{k.test.Setup}, dotenv.Mentions())
	if me, err := user.Current(); err == nil {
		texts = append(texts, "PGUSER="+me.Username)
	}
	pg.Settings = k.settings
	return recipe{
		command: as + child.Quote(pg.Init("data", "postgres")...) +
			" && printf %s " + child.Quote(creation(accounts(texts))) + " | " + as + child.Quote(pg.Execute("data")...) +
			" && exec " + as + child.Quote(pg.Serve("data", labs.PortPlaceholder)...),
		env: []string{"PGHOST=127.0.0.1"},
		ready: func() bool { // the port opens earlier
			state, _ := os.ReadFile(filepath.Join(k.dir, "data", "postmaster.pid"))
			return bytes.Contains(state, []byte("\nready"))
		},
	}, nil
}

// accounts returns the users and the databases in texts: in an address such as postgres://shop@db/orders,
// and in variables such as PGUSER, POSTGRES_DB, DB_NAME and SPRING_DATASOURCE_USERNAME.
func accounts(texts []string) (users, databases []string) {
	const prefix, value = `^(?:export )?(?:PG|(?:\w+_)?(?:POSTGRES|POSTGRESQL|PG|DB|DATABASE|DATASOURCE)_)`, `=["']?([\w.-]+)["']?\s*$`
	address := regexp.MustCompile(`postgres(?:ql)?(?:\+\w+)?://(?:([\w.-]*)(?::[^\s@]*)?@)?[^\s/]*(?:/([\w.-]*))?(?:\?(?:\S*&)?user=([\w.-]+))?`)
	userName, databaseName := regexp.MustCompile(prefix+`USER(?:NAME)?`+value), regexp.MustCompile(prefix+`(?:DB|DATABASE|NAME)`+value)
	for _, text := range texts {
		for _, m := range address.FindAllStringSubmatch(text, -1) {
			if users, databases = append(users, m[1], m[3]), append(databases, m[2]); m[2] == "" {
				databases = append(databases, m[1], m[3]) // a client's default database is named like its user
			}
		}
		if m := userName.FindStringSubmatch(text); m != nil {
			users, databases = append(users, m[1]), append(databases, m[1])
		}
		if m := databaseName.FindStringSubmatch(text); m != nil {
			databases = append(databases, m[1])
		}
	}
	return novel(users), novel(databases)
}

// novel returns each name once, without the names that every cluster has.
func novel(names []string) []string {
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == "" || name == "postgres" })
}

// creation returns a statement on each line.
func creation(users, databases []string) string {
	var sql strings.Builder
	for _, name := range users {
		fmt.Fprintf(&sql, "CREATE ROLE %q SUPERUSER LOGIN\n", name)
	}
	for _, name := range databases {
		fmt.Fprintf(&sql, "CREATE DATABASE %q\n", name)
	}
	return sql.String()
}

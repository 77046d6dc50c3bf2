package servers

import (
	"os/user"
	"regexp"
	"slices"

	"github.com/mqlab/mqlab/internal/dotenv"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/sandbox/database"
)

// postgresAccounts returns the users and the databases that exist before their first login, so that a set-up can refer
// to them: postgres, the user of this machine, and those that the test mentions.
func postgresAccounts(test *labs.Test, env []string) (all []database.Account) {
	texts := slices.Concat(env, test.Command, test.Probes(), []string{test.Setup}, dotenv.Mentions())
	if me, err := user.Current(); err == nil {
		texts = append(texts, "PGUSER="+me.Username)
	}
	users, databases := accounts(texts)
	for _, name := range users {
		all = append(all, database.Account{User: name})
	}
	for _, name := range append(databases, "postgres") {
		all = append(all, database.Account{User: "postgres", Database: name})
	}
	return all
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

// novel returns each name once, without postgres.
func novel(names []string) []string {
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == "" || name == "postgres" })
}

package database

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"

	"github.com/mqlab/mqlab/sandbox/folder"
)

// mysql is MySQL or MariaDB.
type mysql struct {
	*Server
	uncopied atomic.Pointer[[]string] // the part of content.others that is still missing
}

// mysqlOwn lists the server's own databases.
const mysqlOwn = "('information_schema', 'mysql', 'performance_schema', 'sys')"

// smallCaches halves the memory of a server. Each world has one, and the kernel caches its files anyway.
var smallCaches = []string{
	"--innodb-buffer-pool-size=32M", "--innodb-log-buffer-size=2M", "--loose-key-buffer-size=1M", "--loose-aria-pagecache-buffer-size=4M",
}

// common returns the options for the creation and for each start. A version that lacks a loose option ignores it.
func (m *mysql) common() []string {
	options := []string{"--no-defaults", "--datadir=" + m.data(), "--innodb-use-native-aio=0", "--innodb-doublewrite=0",
		"--innodb-flush-method=nosync", "--skip-log-bin", "--performance-schema=0"}
	options = append(options, smallCaches...)
	if m.installation.MariaDB {
		options = append(options, "--innodb-log-file-size=8M", "--innodb-fatal-semaphore-wait-threshold=4294967295", "--character-set-server=utf8mb4")
	} else {
		options = append(options, "--loose-innodb-redo-log-capacity=8M", "--loose-mysqlx=0", "--loose-auto-generate-certs=0", "--loose-innodb-log-writer-threads=0",
			"--loose-sha256-password-auto-generate-rsa-keys=0", "--loose-caching-sha2-password-auto-generate-rsa-keys=0", "--loose-information-schema-stats-expiry=0")
	}
	if os.Geteuid() == 0 {
		options = append(options, "--user=root")
	}
	return options
}

func (m *mysql) create(ctx context.Context) error {
	command := slices.Concat([]string{m.installation.Program}, m.common(), m.options(), []string{"--initialize-insecure"})
	if m.installation.MariaDB {
		// With --user, the script would change the owner of a plug-in outside its folder.
		options := slices.DeleteFunc(m.common(), func(option string) bool { return option == "--user=root" })
		command = slices.Concat([]string{m.installation.tool("mariadb-install-db", "mysql_install_db")}, options, []string{"--skip-test-db", "--force"})
	}
	const user = "CREATE USER IF NOT EXISTS " + admin + "@localhost;\nGRANT ALL ON *.* TO " + admin + "@localhost WITH GRANT OPTION;\n"
	return cmp.Or(m.run(ctx, command...), os.WriteFile(m.startFile(), []byte(user), 0o600))
}

// startFile has the statements that the server runs at each start.
func (m *mysql) startFile() string { return filepath.Join(m.data(), "start.sql") }

// command keeps all tables in the cache, where the times of their changes are.
func (m *mysql) command() []string {
	return slices.Concat([]string{m.installation.Program}, m.common(), []string{
		"--skip-networking", "--socket=" + m.socket(), "--pid-file=" + filepath.Join(m.dir, "pid"), "--init-file=" + m.startFile(),
		"--secure-file-priv=" + m.dir, "--innodb-flush-log-at-trx-commit=2", "--innodb-buffer-pool-load-at-startup=0", "--innodb-stats-persistent=0",
		"--table-definition-cache=100000", "--max-allowed-packet=1G", "--connect-timeout=31536000",
		"--net-retry-count=4294967295", // each skip interrupts the wait of an idle connection, and ten would end it
	}, m.options())
}

func (m *mysql) ready(ctx context.Context) error {
	m.noteUncopied()
	_, err := query(ctx, m.probe(""), "SELECT 1")
	return err
}

func (*mysql) stop(_ context.Context, keep bool) (syscall.Signal, error) { return usualStop(keep), nil }

func (m *mysql) login(database string) *url.URL {
	u := urlAt(m.Kind, m.socket())
	u.User, u.Path, u.RawQuery = url.User(admin), "/"+database, u.RawQuery+"&tls=false"
	return u
}

func (m *mysql) admit(ctx context.Context, a Account) error {
	defer m.noteUncopied()
	if a.Database != "" {
		return withSQL(ctx, m.probe(""), func(db session) error {
			if exists, err := db.rows(ctx, "SELECT 1 FROM information_schema.schemata WHERE schema_name = ?", a.Database); err != nil || exists != nil {
				return err
			}
			return db.run(ctx, "CREATE DATABASE "+backquoted(a.Database))
		})
	}
	if a.User == "" {
		return nil
	}
	from, err := m.sourceOf(ctx, a) // the client names its databases in its statements
	if errors.Is(err, errNoOriginal) {
		m.Owner.Filled(m.Kind, "empty; "+m.whyEmpty())
		return nil
	} else if err != nil {
		return err
	}
	return m.learn(ctx, from)
}

func backquoted(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

// marks relies on InnoDB, which forgets the time of a table's latest change at each start, and sets it at each commit.
// Truncating, rebuilding or renaming a table changes the version of its file.
func (m *mysql) marks(ctx context.Context, _ bool) (map[table]string, error) {
	rows, err := query(ctx, m.probe(""), `SELECT table_schema, table_name, update_time, create_time FROM information_schema.tables
		WHERE table_type IN ('BASE TABLE', 'SYSTEM VERSIONED') AND table_schema NOT IN `+mysqlOwn)
	marks := map[table]string{}
	for _, r := range rows {
		file := folder.VersionOf(filepath.Join(m.data(), strings.ReplaceAll(filepath.Join(r[0], r[1]+".ibd"), "-", "@002d")))
		mark := fmt.Sprint(file, r[3])
		if r[2] != "" || file == (folder.Version{}) {
			mark = unmarked
		}
		marks[table{r[0], r[1]}] = mark
	}
	return marks, err
}

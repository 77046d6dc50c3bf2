package databasetest

import (
	"cmp"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/mqlab/mqlab/internal/process"
	"github.com/mqlab/mqlab/internal/short"
)

// Password is the password of the user app on MariaDB, and of Redis.
const Password = "s3cret/@"

// MariaDB starts a server with the database shop, and returns the URL for the user app.
func MariaDB(t testing.TB) string {
	t.Helper()
	return MariaDBWith(t)
}

// MariaDBWith is MariaDB with further options for the server.
func MariaDBWith(t testing.TB, options ...string) string {
	t.Helper()
	me, err := user.Current()
	if err != nil {
		t.Fatal(err)
	}
	dir, port := t.TempDir(), freePort(t)
	// A starting server deletes all temporary tables in its tmpdir, even those of other servers.
	common := []string{"--no-defaults", "--user=" + me.Username, "--datadir=" + dir + "/data", "--tmpdir=" + dir, "--innodb-log-file-size=4M"}
	install := exec.CommandContext(t.Context(), find(t, "mariadb-install-db"), append(common, "--skip-test-db")...)
	if out, err := install.CombinedOutput(); err != nil {
		t.Fatalf("create MariaDB's data folder: %v\n%s", err, out)
	}
	setup := "CREATE DATABASE shop;\nGRANT ALL ON `shop%`.* TO app@'127.0.0.1' IDENTIFIED BY '" + Password + "';\n"
	if err := os.WriteFile(dir+"/setup.sql", []byte(setup), 0o600); err != nil {
		t.Fatal(err)
	}
	serve(t, port, find(t, "mariadbd"), slices.Concat(common, options, []string{"--bind-address=127.0.0.1", "--port=" + port,
		"--skip-name-resolve", "--socket=socket", "--init-file=" + dir + "/setup.sql"})...)
	return "mysql://app@127.0.0.1:" + port + "/shop"
}

// Redis starts a real server that asks for Password, and returns its URL.
func Redis(t testing.TB) string {
	t.Helper()
	port := freePort(t)
	serve(t, port, find(t, "redis-server"), "--bind", "127.0.0.1", "--port", port, "--save", "", "--requirepass", Password)
	return "redis://127.0.0.1:" + port
}

// Mongo starts a server without logins, and returns the URL of the database shop.
func Mongo(t testing.TB) string {
	t.Helper()
	port := freePort(t)
	serve(t, port, find(t, "mongod"), "--bind_ip", "127.0.0.1", "--port", port, "--nounixsocket", "--dbpath", t.TempDir())
	return "mongodb://127.0.0.1:" + port + "/shop"
}

// find returns the path of a program, or skips the test.
func find(t testing.TB, name string) string {
	t.Helper()
	short.Skip(t)
	cache := cmp.Or(os.Getenv("XDG_CACHE_HOME"), filepath.Join(os.Getenv("HOME"), ".cache"))
	for _, dir := range []string{"", "/usr/sbin", filepath.Join(cache, "mqlab", "mongodb", "bin")} {
		if path, err := exec.LookPath(filepath.Join(dir, name)); err == nil {
			return path
		}
	}
	t.Skipf("%s is not installed; run scripts/install-brokers.sh", name)
	return ""
}

func freePort(t testing.TB) string {
	t.Helper()
	ports, err := process.FreePorts(1)
	if err != nil {
		t.Fatal(err)
	}
	return strconv.Itoa(ports[0])
}

// serve runs a server until the end of the test, and waits until the server listens.
func serve(t testing.TB, port, program string, args ...string) {
	t.Helper()
	c := exec.CommandContext(t.Context(), program, args...)
	var out []byte
	var failure error
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		out, failure = c.CombinedOutput()
	}()
	t.Cleanup(func() { <-ended })
	for {
		if conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", "127.0.0.1:"+port); err == nil {
			conn.Close() //nolint:errcheck // nothing was written
			return
		}
		select {
		case <-ended:
			t.Fatalf("%s has ended: %v\n%s", program, failure, out)
		case <-time.After(20 * time.Millisecond):
		}
	}
}

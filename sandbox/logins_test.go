//go:build linux

package sandbox

import (
	"os"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/compose/database/databasetest"
	"github.com/mqlab/mqlab/sandbox/database"
	"github.com/mqlab/mqlab/sandbox/store/connect"
	"github.com/mqlab/mqlab/scenario"
)

// guardedPostgres starts a server that has a row in the table stock, and whose user app needs a password. It returns that
// user's URL without the password.
func guardedPostgres(t *testing.T) string {
	t.Helper()
	address := original(t, scenario.ProbePostgres)
	rules, err := read(t.Context(), address+": SHOW hba_file")
	must(t, err)
	must(t, os.WriteFile(rules, []byte("host all app 127.0.0.1/32 scram-sha-256\nhost all all 127.0.0.1/32 trust\n"), 0o600))
	execute(t.Context(), t, address, "CREATE ROLE app SUPERUSER LOGIN PASSWORD 'sesame'; CREATE TABLE stock AS SELECT 5 AS n", "SELECT pg_reload_conf()")
	u, _ := database.ParseURL(address)
	return "postgres://app@" + u.Host + u.Path
}

func TestTheProgramTellsItsPasswordForACopy(t *testing.T) {
	t.Chdir(t.TempDir())
	address := guardedPostgres(t)
	must(t, os.WriteFile("settings", []byte("sesame"), 0o600))
	program := `PGPASSWORD=$(cat settings) psql ` + address + ` -Atc 'SELECT n FROM stock'`

	openWorld(t, configOf(scenario.Test{})).expect("exec: "+program, "5")
	openWorld(t, configOf(scenario.Test{Copies: []string{address}})).expect("exec: "+program, "5")

	stock := address + ": SELECT n FROM stock" // its database is copied before the test starts the program
	openWorld(t, configOf(scenario.Test{Probe: stock, Command: []string{"sh", "-c", program}})).expect(stock, "5")

	_, err := Open(t.Context(), configOf(scenario.Test{Probe: stock, Command: []string{"true"}}))
	if err == nil || !strings.Contains(err.Error(), "add --login app:PASSWORD") {
		t.Errorf("without any password: got %v", err)
	}
}

func TestOneLoginServesCopiesAndProbes(t *testing.T) {
	u, _ := database.ParseURL(original(t, scenario.ProbeMySQL))
	execute(t.Context(), t, u.String(), "CREATE TABLE stock AS SELECT 5 AS n")
	user := u.Account().User
	address := "mysql://" + user + "@" + u.Host + u.Path
	stock, login := address+": SELECT n FROM stock", user+":"+databasetest.Password

	for _, copies := range [][]string{nil, {address}} {
		c := configOf(scenario.Test{Probe: stock, Copies: copies})
		if _, err := Open(t.Context(), c); err == nil || !strings.Contains(err.Error(), "add --login "+user+":PASSWORD") {
			t.Errorf("with the copies %q and no login: got %v", copies, err)
		}
		c.Login = login
		openWorld(t, c).expect(stock, "5")
	}

	if _, err := read(connect.WithLogin(t.Context(), connect.Login("another"+login)), stock); err == nil || !strings.Contains(err.Error(), "--login") {
		t.Errorf("outside the sandbox, with the login of another user: got %v", err)
	}
	if got, err := read(connect.WithLogin(t.Context(), connect.Login(login)), stock); got != "5" {
		t.Errorf("outside the sandbox: got %q and %v", got, err)
	}
}

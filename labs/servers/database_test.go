package servers

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"github.com/mqlab/mqlab/gate/launch"
	"github.com/mqlab/mqlab/gate/tracer"
	"github.com/mqlab/mqlab/internal/short"
	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/probe"
)

func TestMySQLAcceptsAnyLogin(t *testing.T) {
	short.Skip(t)
	g := Group{Fence: new(launch.Fence), Clock: new(tracer.Clock)}
	defer g.Stop()
	test := &labs.Test{
		Servers: []string{"mysql wait_timeout=4711"},
		Setup:   "mariadb --no-defaults -h127.0.0.1 -uapp -pany -e 'CREATE TABLE paid SELECT @@wait_timeout AS n' shop",
	}
	if err := g.Start(t.Context(), test, 2*time.Minute); err != nil {
		t.Fatal(err)
	}
	p := labs.Probe{Kind: labs.ProbeMySQL, Target: "mysql://other@127.0.0.1/shop", Query: "SELECT n FROM paid"}
	if rows, err := probe.Read(probe.Through(t.Context(), g.Fence, nil, nil), p); err != nil || !slices.Equal(rows, []string{"4711"}) {
		t.Errorf("got %q and %v", rows, err)
	}
}

func TestSettingsThatNeedAPortStillWork(t *testing.T) {
	short.Skip(t)
	// PostgreSQL reads the files too, as a user of its own.
	dir, err := os.MkdirTemp("", "certificate") //nolint:usetesting // only root can enter the folders of t.TempDir
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir) //nolint:errcheck // a temporary folder
	create := exec.CommandContext(t.Context(), "sh", "-ec", `openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout key -out crt
		[ "$(id -u)" != 0 ] || chown -R postgres .`)
	create.Dir = dir
	if out, err := create.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	g := Group{Fence: new(launch.Fence), Clock: new(tracer.Clock)}
	defer g.Stop()
	test := &labs.Test{
		Servers: []string{fmt.Sprintf("postgres ssl=on ssl_cert_file=%s/crt ssl_key_file=%[1]s/key", dir), "redis cluster-enabled=yes"},
		Setup:   "psql 'postgres://postgres@127.0.0.1/postgres?sslmode=require' -c 'SELECT 1' && redis-cli cluster nodes | grep :6379@",
	}
	if err := g.Start(t.Context(), test, 2*time.Minute); err != nil {
		t.Error(err)
	}
}

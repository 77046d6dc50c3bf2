package servers

import (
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

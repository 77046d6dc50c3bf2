package login

import (
	"testing"

	"github.com/mqlab/mqlab/labs"
)

func TestAddressWithoutVariables(t *testing.T) {
	for _, c := range []struct {
		kind         labs.ProbeKind
		target, want string
	}{
		{labs.ProbePostgres, "127.0.0.1:5433", "postgres://app@127.0.0.1:5433/shop"},
		{labs.ProbePostgres, "/run/postgresql/.s.PGSQL.5433", "postgres://app@/shop?host=/run/postgresql&port=5433"},
		{labs.ProbeMySQL, "/run/mysqld/mysqld.sock", "mysql://app@localhost/shop?socket=/run/mysqld/mysqld.sock"},
	} {
		got := Variables(nil).Complete(t.Context(), c.target, Login{Kind: c.kind, User: "app", Database: "shop"})
		if got.Address != c.want {
			t.Errorf("the address of %s is %s, want %s", c.target, got.Address, c.want)
		}
	}
}

package connect

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/scenario"
)

func TestAddressWithoutVariables(t *testing.T) {
	for _, c := range []struct {
		kind         scenario.ProbeKind
		target, want string
	}{
		{scenario.ProbePostgres, "127.0.0.1:5433", "postgres://app@127.0.0.1:5433/shop"},
		{scenario.ProbePostgres, "/run/postgresql/.s.PGSQL.5433", "postgres://app@/shop?host=/run/postgresql&port=5433"},
		{scenario.ProbeMySQL, "/run/mysqld/mysqld.sock", "mysql://app@localhost/shop?socket=/run/mysqld/mysqld.sock"},
	} {
		got, err := Variables(nil).Find(t.Context(), c.target, Credentials{Kind: c.kind, User: "app", Database: "shop"}, nil)
		if err != nil || got[0].Address != c.want {
			t.Errorf("the ways to %s are %v, %v; want %s", c.target, got, err, c.want)
		}
	}
}

func TestPasswordGoesOnlyToItsServer(t *testing.T) {
	for _, c := range []struct {
		variables, probe string
		sent             bool
	}{
		{"DB_PASSWORD=word", "", true},
		{"dbPW=word", "", true},
		{"SPRING_DATASOURCE_PASSWORD=word", "", true},
		{"PROD_DB_PASSWORD=word", "", false},
		{"PROD_DB_PASSWORD=word PROD_DB_PORT=5433", "", false},
		{"SHOP_DB_PASSWORD=word SHOP_DB_HOST=localhost", "", true},
		{"SHOP_DB_PASSWORD=word SHOP_DB_URL=jdbc:postgresql://localhost:5433/shop", "", true},
		{"DB_PASSWORD=word DB_URL=postgres://localhost/shop", "", false},
		{"DB_PASSWORD=word DB_HOST=127.0.0.2", "", false},
		{"DB_PASSWORD=word DB_HOST=127.0.0.2 DB_HOST=localhost:5433", "", true},
		{"PGPASSWORD=word PGPORT=5432", "", false},
		{"A=postgres://app:word@localhost:5433/shop B=postgres://admin:other@localhost:5433/shop", "", true},
		{"PGPASSWORD=word", "postgres://127.0.0.2:5433/shop", false},
		{"", "postgres://localhost:5433/shop", true},
	} {
		var probes []scenario.Probe
		if c.probe != "" {
			probes = []scenario.Probe{{Kind: scenario.ProbePostgres, Target: c.probe, Password: "word"}}
		}
		l := Credentials{Kind: scenario.ProbePostgres, User: "app", Database: "shop"}
		ways, err := Variables(strings.Fields(c.variables)).Find(t.Context(), "127.0.0.1:5433", l, probes)
		sent := slices.ContainsFunc(ways, func(d Database) bool { return slices.Contains(d.Passwords, "word") })
		if err != nil || sent != c.sent {
			t.Errorf("%+v: the ways are %q, %v", c, ways, err)
		}
	}
}

func TestEncryptedLoginIsNotGuessed(t *testing.T) {
	const shop = "postgres://app@localhost/shop"
	for others, ambiguous := range map[string]bool{
		"B=postgres://app@localhost/test":    true,
		"B=postgres://admin@localhost/shop":  true,
		"DB_NAME=test":                       true,
		"B=postgres://app@localhost/test B=": false,
		"B=postgres://app@127.0.0.2/test":    false,
		"DB_NAME=shop B=" + shop:             false,
	} {
		v := Variables(strings.Fields("A=" + shop + " " + others))
		if _, err := v.Find(t.Context(), "127.0.0.1:5432", Credentials{}, nil); errors.Is(err, ErrAmbiguous) != ambiguous {
			t.Errorf("%s: the error is %v", others, err)
		}
		ways, err := v.Find(t.Context(), "127.0.0.1:5432", Credentials{}, []scenario.Probe{{Kind: scenario.ProbePostgres, Target: shop}})
		if err != nil || slices.ContainsFunc(ways, func(d Database) bool { return !strings.HasSuffix(d.Address, "/shop") }) {
			t.Errorf("%s: with a probe, the ways are %q, %v", others, ways, err)
		}
	}
}

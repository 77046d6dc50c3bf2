package scenario

import (
	"strings"
	"testing"
)

func TestProbeKindsAndTheirPlaces(t *testing.T) {
	for _, c := range []struct {
		text         string
		kind         ProbeKind
		reads, other string
	}{
		{"mysql://app@db/shop: SELECT 1", ProbeMySQL, "db:3306", "db:5432"},
		{"jdbc:mariadb://db:3307/shop: SELECT 1", ProbeMySQL, "db:3307", "db:3306"},
		{"mysql://app@/shop?socket=/run/my.sock: SELECT 1", ProbeMySQL, "/run/my.sock", "db:3306"},
		{"postgresql+psycopg://app@/shop?port=5433: SELECT 1", ProbePostgres, "/run/.s.PGSQL.5433", "db:5432"},
		{"rediss://[::1]/1: KEYS a:*", ProbeRedis, "[::1]:6379", "db:1"},
		{"mongodb://a:27018,b/shop: paid.find({a: 1})", ProbeMongo, "b:27017", "a:27019"},
		{"file: out/*.txt / 100 AS times", ProbeFile, "out/a.txt", "out/a.txt/b"},
		{"file:selection.txt", ProbeFile, "selection.txt", "other.txt"},
		{"dir: out/", ProbeDir, "out/a/b.json", "outbox/b.json"},
		{"file: select id from paid", ProbeSQLite, "file", "paid"},
		{"dir: WITH a AS (SELECT 1) SELECT 1, 2 AS times", ProbeSQLite, "dir", "dir/a"},
	} {
		p, err := ParseProbe(c.text)
		if err != nil || p.Kind != c.kind || !p.Reads(c.reads) || p.Reads(c.other) {
			t.Errorf("%s: %+v, %v; want %s that reads %s and not %s", c.text, p, err, c.kind, c.reads, c.other)
		}
	}
}

func TestRefusedProbes(t *testing.T) {
	for text, want := range map[string]string{
		"cassandra://db/shop: SELECT 1": "no client for cassandra://; use the store's own client, as in 'exec:",
		"sqlite:///a.db: SELECT 1":      "FILE: SELECT",
		"redis://localhost":             "needs a colon, a space and a query",
		"file:":                         "file: PATH",
	} {
		if _, err := ParseProbe(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %q", text, err, want)
		}
	}
	for _, text := range []string{"redis://:pw@db: KEYS *", "mongodb://app:pw@a:1,b/shop: a.find()", "http://a:b@c/"} {
		if !hasPassword(text) {
			t.Errorf("%s has a password", text)
		}
	}
}

func TestACommandNamesTheFilesBelowItsPaths(t *testing.T) {
	for _, c := range []struct {
		probe, file string
		want        bool
	}{
		{"exec: find archive -type f -exec cat {} +", "archive/2026/orders.log", true},
		{"exec: cat archive/*|sort", "archive/orders.log", true},
		{"exec: list --from='/srv/archive'", "/srv/archive/orders.log", true},
		{"exec: cd /srv && cat archive/*", "/srv/archive/orders.log", true},
		{"exec: cd /srv && ls done", "/srv/debug.log", false},
		{"exec: cat archive/done.txt", "archive/debug.log", false},
		{"exec: cd .. && sqlite3 shop.db 'SELECT * FROM paid' | grep .", "debug.log", false},
		{"shop.db: SELECT id FROM archive", "archive/debug.log", false},
	} {
		if got := (&Test{Probe: c.probe}).Names(c.file); got != c.want {
			t.Errorf("%q names %s: %t, want %t", c.probe, c.file, got, c.want)
		}
	}
}

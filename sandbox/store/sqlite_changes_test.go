package store

import (
	"database/sql"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/observe/confine"
)

// randomChange returns a statement that may split, merge, free or reuse pages, or overwrite a long value.
func randomChange(random *rand.Rand) string {
	table, id := []string{"a", "b", "keyed"}[random.IntN(3)], random.IntN(600)
	long := fmt.Sprintf("printf('%%.9000c%d', 'x')", random.IntN(10))
	return []string{
		fmt.Sprintf("INSERT OR REPLACE INTO %s VALUES (%d, %s)", table, id, long),
		fmt.Sprintf("INSERT OR REPLACE INTO %s VALUES (%d, 'short')", table, id),
		fmt.Sprintf("UPDATE %s SET v = %s WHERE id = %d", table, long, id/50*50),
		fmt.Sprintf("DELETE FROM %s WHERE id BETWEEN %d AND %d", table, id, id+random.IntN(200)),
		"DELETE FROM " + table,
		"CREATE TABLE IF NOT EXISTS fresh AS SELECT 1 AS one",
		"UPDATE odd SET id = id + 1",
		"VACUUM",
	}[random.IntN(8)]
}

func TestAddSQLiteFindsWhatAWholeReadFinds(t *testing.T) {
	t.Parallel()
	dir, random := t.TempDir(), rand.New(rand.NewPCG(1, 2))
	saved, live := filepath.Join(dir, "saved.db"), filepath.Join(dir, "live.db")
	runSQL(t, saved, `CREATE TABLE a (id INTEGER PRIMARY KEY, v); CREATE TABLE b (id UNIQUE, v); CREATE TABLE odd (id, _ROWID_); INSERT INTO odd VALUES (1, 'x'); CREATE TABLE keyed (id PRIMARY KEY, v) WITHOUT ROWID;
		WITH n(i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i < 500) INSERT INTO a SELECT i, printf('%.*c0', iif(i % 50, 40, 9000), 'x') FROM n;
		INSERT INTO b SELECT * FROM a; INSERT INTO keyed SELECT * FROM a`)
	var mirrors Mirrors
	defer mirrors.Close()
	for range 40 {
		content, err := os.ReadFile(saved)
		if err == nil {
			err = os.WriteFile(live, content, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
		changes := randomChange(random) + "; " + randomChange(random)
		runSQL(t, live, changes)
		if got, want := byPages(t, &mirrors, saved, live), byWholeReads(t, saved, live); !slices.Equal(got, want) {
			t.Errorf("after %s: got %v, want %v", changes, got, want)
		}
	}
}

func runSQL(t *testing.T, path, statements string) {
	t.Helper()
	db, err := sql.Open("sqlite", path)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close() //nolint:errcheck // the statements have committed
	if _, err := db.ExecContext(t.Context(), statements); err != nil {
		t.Fatal(err)
	}
}

func byPages(t *testing.T, mirrors *Mirrors, saved, live string) []string {
	t.Helper()
	var d Difference
	before, err := mirrors.Fixed(t.Context(), saved, saved)
	if err != nil {
		t.Fatal(err)
	}
	after, err := mirrors.Updated(t.Context(), live, live)
	if err == nil {
		err = d.AddSQLite(t.Context(), live, before, after)
	}
	if err != nil {
		t.Fatal(err)
	}
	return sums(d)
}

func byWholeReads(t *testing.T, paths ...string) []string {
	t.Helper()
	states := map[string][2]Table{}
	for side, path := range paths {
		err := ReadFile(t.Context(), confine.View{}, path, func(name string, table Table, _ error) {
			pair := states[name]
			pair[side] = table
			pair[side].Store = ""
			states[name] = pair
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	var d Difference
	for _, pair := range states {
		d.Add("", pair[0], pair[1])
	}
	return sums(d)
}

func sums(d Difference) (all []string) {
	for _, c := range d.Changes {
		var gone, added uint64
		for _, r := range c.Before.Rows {
			gone += r.sum()
		}
		for _, r := range c.After.Rows {
			added += r.sum()
		}
		all = append(all, fmt.Sprint(c.After.Kind, c.After.Name, len(c.Before.Rows), len(c.After.Rows), gone, added))
	}
	return all
}

//go:build linux

package sandbox

import (
	"fmt"
	"testing"

	"github.com/mqlab/mqlab/scenario"
)

// TestChangesInALargeTable has more rows than mqlab would read whole.
func TestChangesInALargeTable(t *testing.T) {
	const schema = `CREATE TABLE owners (id int PRIMARY KEY); INSERT INTO owners VALUES (1), (2);
		CREATE TABLE teams (id int PRIMARY KEY, owner int REFERENCES owners (id) ON DELETE CASCADE); INSERT INTO teams VALUES (1, 1), (2, 2);
		CREATE TABLE big (id varchar(20) PRIMARY KEY, n int, team int REFERENCES teams (id) ON DELETE CASCADE);
		INSERT INTO big SELECT concat('k', seq), seq, CASE WHEN seq < 4 THEN 2 ELSE 1 END FROM %s`
	for kind, numbers := range map[scenario.ProbeKind]string{scenario.ProbePostgres: "generate_series(1, 210000) seq", scenario.ProbeMySQL: "seq_1_to_210000"} {
		t.Run(string(kind), func(t *testing.T) {
			address := original(t, kind)
			execute(t.Context(), t, address, fmt.Sprintf(schema, numbers))
			w := openWorld(t, configOf(scenario.Test{Probe: address + ": SELECT id FROM owners"}))
			saved := w.save()
			w.expectChanges()
			for change, want := range map[string][]string{
				"INSERT INTO big VALUES ('a', 0, 1)":                                       {"big -0 +1"},
				"UPDATE big SET n = -n WHERE id IN ('k5', 'k100000')":                      {"big -2 +2"},
				"UPDATE big SET id = 'K7' WHERE id = 'k7'":                                 {"big -1 +1"},
				"DELETE FROM big WHERE id = 'k209999'":                                     {"big -1 +0"},
				"DELETE FROM big WHERE id = 'k9'; INSERT INTO big VALUES ('k9', 9, 1)":     nil,
				"BEGIN; DELETE FROM big WHERE id = 'k9'; ROLLBACK":                         nil,
				"DELETE FROM owners WHERE id = 2":                                          {"big -3 +0", "owners -1 +0", "teams -1 +0"},
				"CREATE TABLE b AS SELECT * FROM big WHERE n > 1; TRUNCATE big; " + refill: {"big -1 +0"},
			} {
				t.Log(change)
				w.execute(address, change)
				w.expectChanges(want...)
				must(t, w.Restore(t.Context(), saved))
			}
		})
	}
}

func TestSwappedLargeTables(t *testing.T) {
	address := original(t, scenario.ProbeMySQL)
	execute(t.Context(), t, address, `CREATE TABLE a (id int PRIMARY KEY, v text); CREATE TABLE b LIKE a;
		INSERT INTO a SELECT seq, repeat('x', 500) FROM seq_1_to_10000; INSERT INTO b SELECT seq, repeat('x', 500) FROM seq_1_to_10001`)
	w := openWorld(t, configOf(scenario.Test{Probe: address + ": SELECT count(*) FROM a"}))
	w.save()
	w.execute(address, "RENAME TABLE a TO c, b TO a, c TO b")
	w.expectChanges("a -0 +1", "b -1 +0")
}

const refill = "INSERT INTO big SELECT * FROM b; DROP TABLE b"

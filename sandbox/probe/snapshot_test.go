package probe

import (
	"bytes"
	"os/exec"
	"slices"
	"testing"

	"github.com/mqlab/mqlab/internal/short"
)

// The program moves a unit between two rows on distant pages, and has no busy timeout.
const mover = `import sqlite3, sys
db = sqlite3.connect(sys.argv[1], timeout=0, isolation_level=None)
db.execute("PRAGMA journal_mode=" + sys.argv[2]); db.execute("PRAGMA synchronous=OFF")
db.execute("PRAGMA wal_autocheckpoint=9")
for _ in range(3000):
    db.executescript("BEGIN; UPDATE a SET n = n + 1; UPDATE b SET n = n - 1; COMMIT")`

func TestProbeNeitherLocksNorTears(t *testing.T) {
	short.Skip(t)
	for _, mode := range []string{"DELETE", "PERSIST", "MEMORY", "WAL"} {
		t.Run(mode, func(t *testing.T) {
			file := t.TempDir() + "/a.db"
			const tables = ": CREATE TABLE a AS SELECT 0 AS n; CREATE TABLE b AS SELECT 0 AS n"
			if err := Write(t.Context(), file+tables); err != nil {
				t.Fatal(err)
			}
			var said bytes.Buffer
			program, ended := exec.CommandContext(t.Context(), "python3", "-c", mover, file, mode), make(chan error, 1)
			program.Stderr = &said
			go func() { ended <- program.Run() }()
			for len(ended) == 0 {
				if rows, err := read(t, file+": SELECT a.n + b.n FROM a, b"); !slices.Equal(rows, []string{"0"}) {
					t.Errorf("the sum is %q, %v", rows, err)
					break
				}
			}
			if err := <-ended; err != nil {
				t.Fatalf("the program: %v\n%s", err, &said)
			}
			if rows, err := read(t, file+": SELECT n FROM a"); !slices.Equal(rows, []string{"3000"}) {
				t.Errorf("the last state is %q, %v", rows, err)
			}
		})
	}
}

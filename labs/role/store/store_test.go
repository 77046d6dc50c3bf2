package store

import (
	"bytes"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/gate"
	"github.com/mqlab/mqlab/labs/role/designs"
	"github.com/mqlab/mqlab/scenario"
)

func open(t testing.TB, path string) *Store {
	t.Helper()
	s, err := OpenFile(t.Context(), path, "lab")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() }) //nolint:errcheck // most tests have already closed the store
	return s
}

func order(id string) scenario.Order {
	return scenario.Order{ID: id, CustomerID: "customer-42", Currency: "CNY", Cents: 19900}
}

func TestStoreClaim(t *testing.T) {
	t.Parallel()
	s := open(t, filepath.Join(t.TempDir(), "s.db"))
	ctx := t.Context()
	claim := func(key string) error { return s.InTx(ctx, func(tx designs.Tx) error { return tx.Claim(ctx, key) }) }
	if err := claim("a"); err != nil {
		t.Fatal(err)
	}
	if err := claim("a"); !errors.Is(err, designs.ErrDuplicate) {
		t.Errorf("a second claim: %v, want ErrDuplicate", err)
	}
	if err := claim("b"); err != nil {
		t.Errorf("claim after a duplicate: %v", err)
	}
	for key, want := range map[string]bool{"a": true, "b": true, "c": false} {
		if got, err := s.Claimed(ctx, key); err != nil || got != want {
			t.Errorf("Claimed(%s) = %v, %v; want %v", key, got, err, want)
		}
	}
}

// Nothing but the design prevents a second business row.
func TestStoreRows(t *testing.T) {
	t.Parallel()
	s := open(t, filepath.Join(t.TempDir(), "s.db"))
	ctx := t.Context()
	for _, id := range []string{"m1", "m1", "m2"} {
		if err := s.InTx(ctx, func(tx designs.Tx) error { return tx.Insert(ctx, order("o1"), id) }); err != nil {
			t.Fatal(err)
		}
	}
	rows, err := s.Rows(ctx)
	if err != nil || len(rows) != 3 || rows[0] != (Row{"orders", "m1", order("o1"), Paid}) {
		t.Errorf("rows %v, %v", rows, err)
	}
}

func TestStorePay(t *testing.T) {
	t.Parallel()
	s := open(t, filepath.Join(t.TempDir(), "s.db"))
	ctx := t.Context()
	for range 2 { // Seed is idempotent
		if err := s.Seed(ctx, order("o1")); err != nil {
			t.Fatal(err)
		}
	}
	for i, want := range []int64{1, 0} {
		var got int64
		err := s.InTx(ctx, func(tx designs.Tx) (err error) { got, err = tx.Pay(ctx, order("o1"), fmt.Sprint("m", i)); return err })
		if err != nil || got != want {
			t.Errorf("payment %d changed %d rows, %v; want %d", i+1, got, err, want)
		}
	}
	if rows, err := s.Rows(ctx); err != nil || len(rows) != 1 || rows[0].MessageID != "m0" || rows[0].State != Paid {
		t.Errorf("rows %v, %v", rows, err)
	}
}

func TestStoreRollsBack(t *testing.T) {
	t.Parallel()
	s := open(t, filepath.Join(t.TempDir(), "s.db"))
	ctx := t.Context()
	no := errors.New("no")
	err := s.InTx(ctx, func(tx designs.Tx) error {
		return errors.Join(tx.Claim(ctx, "k"), tx.Insert(ctx, order("o"), "k"), no)
	})
	if !errors.Is(err, no) {
		t.Errorf("InTx: %v, want the function's own error", err)
	}
	empty(t, s)
}

func empty(t *testing.T, s *Store) {
	t.Helper()
	rows, err := s.Rows(t.Context())
	if err != nil || len(rows) != 0 {
		t.Errorf("remaining rows: %v, %v", rows, err)
	}
}

// A process that dies inside the transaction leaves neither rows nor a lock.
func TestStoreAfterADeathInside(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "s.db")
	out, err := command(t, partDier, path).CombinedOutput()
	var exit *exec.ExitError
	if !errors.As(err, &exit) || exit.ExitCode() != gate.ExitHalt {
		t.Fatalf("the process exited with %v, want %d:\n%s", err, gate.ExitHalt, out)
	}
	s := open(t, path)
	empty(t, s)
	if err := s.InTx(t.Context(), func(tx designs.Tx) error { return tx.Claim(t.Context(), "k") }); err != nil {
		t.Errorf("claim after the crash: %v", err)
	}
}

// When processes open a new store and claim the same key concurrently, exactly one wins and
// the others get ErrDuplicate.
func TestStoreRace(t *testing.T) {
	t.Parallel()
	for round := range 3 {
		path := filepath.Join(t.TempDir(), "s.db")
		var cs []*exec.Cmd
		var outs []*bytes.Buffer
		for range 4 {
			c, b := command(t, partClaimer, path), &bytes.Buffer{}
			c.Stdout, c.Stderr = b, b
			if err := c.Start(); err != nil {
				t.Fatal(err)
			}
			cs, outs = append(cs, c), append(outs, b)
		}
		codes := map[int]int{}
		for i, c := range cs {
			c.Wait() //nolint:errcheck // only the exit code matters
			codes[c.ProcessState.ExitCode()]++
			if outs[i].Len() > 0 {
				t.Errorf("round %d: %s", round, outs[i])
			}
		}
		if codes[0] != 1 || codes[10] != 3 {
			t.Errorf("round %d: exit codes %v, want one 0 and three 10", round, codes)
		}
	}
}

func TestStorePath(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"plain", "with space", "100%", "%41", "a?b", "a#b", "a&b=c", "ü", "it's", `quo"te`, "a+b", "?_pragma=x", "back\\slash", "semi;colon"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := filepath.Join(t.TempDir(), name)
			if err := os.Mkdir(dir, 0o755); err != nil {
				t.Fatal(err)
			}
			path := filepath.Join(dir, name+".db")
			s := open(t, path)
			if err := s.Close(); err != nil {
				t.Fatal(err)
			}
			if _, err := os.Stat(path); err != nil {
				t.Errorf("no store at the requested path: %v", err)
			}
			files, err := os.ReadDir(dir)
			if err != nil || len(files) != 1 {
				t.Errorf("the folder holds %v, %v; want a single file", files, err)
			}
		})
	}
}

func TestStorePathThatIsNotThere(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "missing", "s.db")
	if _, err := OpenFile(t.Context(), path, "lab"); err == nil || !strings.Contains(err.Error(), path) {
		t.Errorf("OpenFile: %v, want an error that names %s", err, path)
	}
}

// Every connection uses WAL with synchronous=FULL, so that a commit is durable before the ack.
func TestStorePragmas(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "s.db")
	s := open(t, path)
	for pragma, want := range map[string]string{"journal_mode": "wal", "synchronous": "2", "busy_timeout": fmt.Sprint(busyTimeout)} {
		var got string
		if err := s.db.QueryRowContext(t.Context(), "PRAGMA "+pragma).Scan(&got); err != nil || got != want {
			t.Errorf("%s is %q, %v; want %q", pragma, got, err, want)
		}
	}
	// After a checkpoint the file alone is the evidence.
	if err := s.InTx(t.Context(), func(tx designs.Tx) error { return tx.Claim(t.Context(), "k") }); err != nil {
		t.Fatal(err)
	}
	if err := s.Checkpoint(t.Context()); err != nil {
		t.Fatal(err)
	}
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	alone := filepath.Join(t.TempDir(), "alone.db")
	if err := os.WriteFile(alone, b, 0o600); err != nil {
		t.Fatal(err)
	}
	db, err := sql.Open("sqlite", "file:"+alone)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close() //nolint:errcheck // read-only
	var n int
	if err := db.QueryRowContext(t.Context(), "SELECT count(*) FROM processed_messages").Scan(&n); err != nil || n != 1 {
		t.Errorf("the file alone holds %d markers, %v; want 1", n, err)
	}
}

// BenchmarkClaimAndRow measures the reference design's cost per message: a durable transaction
// with a marker and a business row.
func BenchmarkClaimAndRow(b *testing.B) {
	s := open(b, filepath.Join(b.TempDir(), "s.db"))
	ctx := b.Context()
	n := 0
	for b.Loop() {
		n++
		key := fmt.Sprint(n)
		err := s.InTx(ctx, func(tx designs.Tx) error {
			if err := tx.Claim(ctx, key); err != nil {
				return err
			}
			return tx.Insert(ctx, order(key), key)
		})
		if err != nil {
			b.Fatal(err)
		}
	}
}

// With a unique business key, a second row is a duplicate and its marker is rolled back, even
// after the first marker was archived.
func TestStoreArchive(t *testing.T) {
	t.Parallel()
	s := open(t, filepath.Join(t.TempDir(), "s.db"))
	ctx := t.Context()
	if err := s.Unique(ctx); err != nil {
		t.Fatal(err)
	}
	write := func(tx designs.Tx) error {
		if err := tx.Claim(ctx, "m"); err != nil {
			return err
		}
		return tx.Insert(ctx, order("o"), "m")
	}
	if err := s.InTx(ctx, write); err != nil {
		t.Fatal(err)
	}
	if n, err := s.Archive(ctx); err != nil || n != 1 {
		t.Errorf("archived %d markers, %v", n, err)
	}
	if err := s.InTx(ctx, write); !errors.Is(err, designs.ErrDuplicate) {
		t.Errorf("a second row: %v, want ErrDuplicate", err)
	}
	if rows, err := s.Rows(ctx); err != nil || len(rows) != 1 {
		t.Errorf("remaining rows: %v, %v; want a single order", rows, err)
	}
}

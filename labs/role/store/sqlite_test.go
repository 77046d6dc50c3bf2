package store

import (
	"context"
	"database/sql"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/labs/role/designs"
	"github.com/mqlab/mqlab/scenario"
)

func TestFileThatIsReadOnly(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	path := filepath.Join(dir, "s.db")
	if err := open(t, path).Close(); err != nil {
		t.Fatal(err)
	}
	// Let another user reach the file and write to its folder.
	if err := errors.Join(os.Chmod(path, 0o444), os.Chmod(dir, 0o777), os.Chmod(filepath.Dir(dir), 0o755)); err != nil {
		t.Fatal(err)
	}
	out, err := command(t, partNobody, path).CombinedOutput()
	var exit *exec.ExitError
	if !errors.As(err, &exit) || exit.ExitCode() != scenario.ExitFailed || !strings.Contains(string(out), "readonly") || !strings.Contains(string(out), designs.ErrDatabaseLost.Error()) {
		t.Errorf("the process exited with %v, want an error that ends a consumer:\n%s", err, out)
	}
}

// On a full disk, the commit fails and returns an error.
func TestFileOnAFullDisk(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if out, err := exec.CommandContext(t.Context(), "mount", "-t", "tmpfs", "-o", "size=1m", "none", dir).CombinedOutput(); err != nil {
		t.Skipf("no small file system can be mounted here: %s", out)
	}
	defer exec.CommandContext(context.Background(), "umount", "--lazy", dir).Run() //nolint:errcheck // the folder is temporary
	s := open(t, filepath.Join(dir, "s.db"))
	defer s.Close() //nolint:errcheck // close before unmounting
	ctx, committed := t.Context(), 0
	var err error
	for err == nil && committed < 1<<20 {
		if err = s.InTx(ctx, func(tx designs.Tx) error { return tx.Insert(ctx, order("o"), "m") }); err == nil {
			committed++
		}
	}
	rows, left := s.Rows(ctx)
	if !errors.Is(err, designs.ErrDatabaseLost) || left != nil || len(rows) != committed {
		t.Errorf("after %d commits: %v; %d rows remain, %v", committed, err, len(rows), left)
	}
}

// For a file with an older schema, the error names the missing column.
func TestFileThatIsOlder(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "s.db")
	db, err := sql.Open("sqlite", "file:"+path)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := db.ExecContext(t.Context(), `CREATE TABLE processed_messages (message_id TEXT)`); errors.Join(err, db.Close()) != nil {
		t.Fatal(err)
	}
	err = open(t, path).InTx(t.Context(), func(tx designs.Tx) error { return tx.Claim(t.Context(), "k") })
	if err == nil || !strings.Contains(err.Error(), "processed_messages has no column") {
		t.Errorf("a claim: %v", err)
	}
}

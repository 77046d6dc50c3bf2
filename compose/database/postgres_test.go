package database

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/mqlab/mqlab/internal/short"
)

// Close removes a private server completely, but drops only the run's schemas from a shared
// server.
func TestPostgres(t *testing.T) {
	short.Skip(t)
	if why := Missing("postgres"); why != "" {
		t.Skip(why)
	}
	t.Setenv("TMPDIR", t.TempDir())
	if err := os.Chmod(filepath.Dir(os.TempDir()), 0o755); err != nil { // the server runs as another user
		t.Fatal(err)
	}
	ctx := t.Context()
	own, err := Open(ctx, "postgres", "", "")
	if err != nil {
		t.Fatal(err)
	}
	shared, err := Open(ctx, "postgres", own.Address, "r_1_")
	if err != nil {
		t.Fatal(err)
	}
	if err := query(ctx, own.Address, `CREATE SCHEMA "r_1_a-1"; CREATE TABLE "r_1_a-1".t (n int); CREATE SCHEMA r21_b`); err != nil {
		t.Fatal(err)
	}
	if err := shared.Close(ctx); err != nil {
		t.Error(err)
	}
	if err := query(ctx, own.Address, `SELECT * FROM "r_1_a-1".t`); err == nil || !strings.Contains(err.Error(), "does not exist") {
		t.Errorf("the run's schema: %v", err)
	}
	if err := query(ctx, own.Address, `DROP SCHEMA r21_b`); err != nil {
		t.Errorf("another run's schema: %v", err)
	}
	if err := own.Close(ctx); err != nil {
		t.Error(err)
	}
	if left, err := filepath.Glob(os.TempDir() + "/*/*"); err != nil || len(left) > 0 {
		t.Errorf("leftovers: %q, %v", left, err)
	}
	if _, err := Open(ctx, "postgres", strings.Replace(own.Address, "mqlab@", "mqlab:hush@", 1), ""); err == nil || strings.Contains(err.Error(), "hush") {
		t.Errorf("a server that is gone: %v", err)
	}
}

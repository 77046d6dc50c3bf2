package database

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"syscall"
	"testing"

	"github.com/mqlab/mqlab/internal/short"
)

// Every server after the first starts from a copy, which must hold nothing of an earlier run.
func TestEachPostgresIsEmpty(t *testing.T) {
	short.Skip(t)
	if why := Missing("postgres"); why != "" {
		t.Skip(why)
	}
	for run := 1; run <= 3; run++ {
		d, err := Open(t.Context(), "postgres", "", "")
		if err != nil {
			t.Fatalf("run %d: %v", run, err)
		}
		if err := query(t.Context(), d.Address, `CREATE TABLE payments (n int); CREATE ROLE shop; CHECKPOINT`); err != nil {
			t.Errorf("run %d: %v", run, err)
		}
		if err := d.Close(t.Context()); err != nil {
			t.Errorf("run %d: %v", run, err)
		}
	}
}

func TestInterruptedRunCreatesNoCluster(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	initdb := exec.CommandContext(t.Context(), "touch", "PG_VERSION")
	initdb.Dir, initdb.SysProcAttr = t.TempDir(), &syscall.SysProcAttr{}
	if err := createCluster(ctx, initdb); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want a cancellation", err)
	}
	if files, err := os.ReadDir(initdb.Dir); err != nil || len(files) > 0 {
		t.Errorf("the data folder has %d files: %v", len(files), err)
	}
}

package database

import "testing"

// Every server after the first starts from a copy, which must hold nothing of an earlier run.
func TestEachPostgresIsEmpty(t *testing.T) {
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

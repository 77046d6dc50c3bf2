// Package databasetest gives a test a database of its own.
package databasetest

import (
	"context"
	"testing"

	"github.com/mqlab/mqlab/compose/database"
)

// Open starts a server for one test, which is skipped where none is installed.
func Open(t testing.TB, name string) database.Database {
	t.Helper()
	if why := database.Missing(name); why != "" {
		t.Skip(why)
	}
	d, err := database.Open(t.Context(), name, "", "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { d.Close(context.Background()) }) //nolint:errcheck // a test may have ended it
	return d
}

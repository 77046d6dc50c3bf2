// Package databasetest gives a test a database of its own.
package databasetest

import (
	"context"
	"testing"

	"github.com/mqlab/mqlab/compose/database"
	"github.com/mqlab/mqlab/internal/short"
)

// Open starts a server for the test, or skips the test if the database is not installed.
func Open(t testing.TB, name string) database.Database {
	t.Helper()
	short.Skip(t)
	if why := database.Missing(name); why != "" {
		t.Skip(why)
	}
	d, err := database.Open(t.Context(), name, "", "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { d.Close(context.Background()) }) //nolint:errcheck // the test may have stopped the server
	return d
}

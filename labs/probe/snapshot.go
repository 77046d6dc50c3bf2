package probe

import (
	"context"
	"errors"
	"os"

	"github.com/mqlab/mqlab/labs"
	"github.com/mqlab/mqlab/labs/internal/store/connect"
	"github.com/mqlab/mqlab/labs/internal/store/sqlitecopy"
)

// largestSnapshot bounds the size of a database that is copied, in bytes.
const largestSnapshot = 256 << 20

func readSQLite(ctx context.Context, p labs.Probe) ([]string, error) {
	return onSnapshot(ctx, p, database(connect.SQLite).read)
}

// onSnapshot gives read the database itself only if a copy cannot be made.
func onSnapshot[T any](ctx context.Context, p labs.Probe, read func(context.Context, labs.Probe) (T, error)) (none T, _ error) {
	if info, err := os.Stat(p.Target); err != nil || info.IsDir() || info.Size() > largestSnapshot {
		return read(ctx, p)
	}
	m := sqlitecopy.New(p.Target)
	defer m.Close()
	if err := m.Update(ctx); err == nil {
		p.Target = m.Path()
	} else if !errors.Is(err, sqlitecopy.ErrNoRoom) {
		return none, err
	}
	return read(ctx, p)
}
